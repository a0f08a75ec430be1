add_library(chain_port_fixture STATIC chain_port_fixture.c chain_port_sync.c)
target_link_libraries(chain_port_fixture
  PUBLIC shoal_chain_port shoal_sync share_maker PkgConfig::CMOCKA)
shoal_test(node_chain_port_test SOURCES chain_port_test.c LINKS chain_port_fixture)
shoal_test(node_chain_port_block_test SOURCES chain_port_block_test.c LINKS chain_port_fixture)
shoal_test(node_hostile_peer_test SOURCES hostile_peer_test.c
  ${CMAKE_SOURCE_DIR}/tests/support/heap.c ${network_world} LINKS chain_port_fixture shoal_dht)
target_link_options(node_hostile_peer_test PRIVATE ${HEAP_LINK_OPTIONS})
