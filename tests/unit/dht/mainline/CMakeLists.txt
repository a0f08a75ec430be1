foreach(name bencode krpc mainline mainline_found mainline_lookup mainline_node mainline_saved)
  string(REPLACE mainline_ "" file ${name})
  shoal_test(dht_${name}_test SOURCES ${file}_test.c LINKS mainline_model)
endforeach()
