foreach(name gossip gossip_block gossip_mesh gossip_seen gossip_uplink gossip_want peer_message
    serve)
  string(REPLACE gossip_ "" file ${name})
  shoal_test(dht_${name}_test SOURCES ${file}_test.c LINKS shoal_gossip)
endforeach()
target_link_libraries(dht_gossip_mesh_test PRIVATE flights)
