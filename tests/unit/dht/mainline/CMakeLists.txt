foreach(name bencode krpc mainline mainline_found mainline_lookup mainline_node mainline_saved)
  shoal_test(dht_${name}_test SOURCES ${name}_test.c LINKS mainline_model)
endforeach()
