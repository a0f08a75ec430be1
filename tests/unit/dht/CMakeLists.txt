add_subdirectory(transport)
add_subdirectory(kademlia)
add_subdirectory(mainline)
add_subdirectory(peers)
add_subdirectory(gossip)
add_subdirectory(sync)
add_subdirectory(loans)
foreach(name network network_address network_clock network_flood network_hostile network_join
    network_knock network_mend network_punch network_relay network_seeds network_twin network_switch
    network_outside network_upload)
  string(REPLACE network_ "" file ${name})
  shoal_test(dht_${name}_test SOURCES network/${file}_test.c LINKS network_toynet)
endforeach()
shoal_test(dht_network_rendezvous_test SOURCES network/rendezvous_test.c
  LINKS network_toynet mainline_model)
target_link_libraries(dht_network_mend_test PRIVATE crypto_model)
target_link_libraries(dht_network_seeds_test PRIVATE crypto_model)
target_link_libraries(dht_network_upload_test PRIVATE crypto_model)
target_link_libraries(dht_network_knock_test PRIVATE crypto_model)
