# Hostile peers and clients; the benches use them, too.
shoal_program(bad_peer
  SOURCES ${CMAKE_SOURCE_DIR}/tests/support/bad_peer.c
    ${CMAKE_SOURCE_DIR}/tests/support/bad_peer_member.c
  LINKS shoal_dht testnet_common)
shoal_program(unread_clients
  SOURCES ${CMAKE_SOURCE_DIR}/tests/support/unread_clients.c
  LINKS testnet_common)
add_dependencies(bad_peer unread_clients)
