foreach(name peers peers_bans peers_book peers_inbound peers_outbound peers_public peers_saved)
  string(REPLACE peers_ "" file ${name})
  shoal_test(dht_${name}_test SOURCES ${file}_test.c LINKS shoal_peers)
endforeach()
