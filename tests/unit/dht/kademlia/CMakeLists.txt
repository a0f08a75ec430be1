foreach(name datagram lookup message record_store routing_list routing_table rtt token)
  shoal_test(dht_${name}_test SOURCES ${name}_test.c LINKS shoal_kademlia)
endforeach()
foreach(name dht dht_knock dht_mend)
  shoal_test(${name}_test
    SOURCES ${name}_test.c ${CMAKE_SOURCE_DIR}/tests/support/dht_toynet.c
      ${CMAKE_SOURCE_DIR}/tests/support/flights.c
    LINKS shoal_kademlia crypto_model)
endforeach()
