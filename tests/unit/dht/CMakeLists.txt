add_subdirectory(transport)
add_subdirectory(kademlia)
add_subdirectory(mainline)
add_subdirectory(peers)
add_subdirectory(gossip)
add_subdirectory(sync)
foreach(name network network_clock network_flood network_hostile network_join network_mend
    network_punch network_upload)
  shoal_test(dht_${name}_test SOURCES ${name}_test.c ${network_world} LINKS shoal_dht)
endforeach()
shoal_test(dht_network_rendezvous_test SOURCES network_rendezvous_test.c ${network_world}
  LINKS shoal_dht mainline_model)
target_link_libraries(dht_network_mend_test PRIVATE crypto_model)
target_link_libraries(dht_network_upload_test PRIVATE crypto_model)
