# The network: engines without I/O, which network*.c joins behind one interface.

add_subdirectory(transport)
add_subdirectory(kademlia)
add_subdirectory(mainline)
add_subdirectory(peers)
add_subdirectory(gossip)
add_subdirectory(sync)
add_subdirectory(loans)
shoal_library(shoal_dht
  SOURCES network.c network_address.c network_answers.c network_dht.c network_knock.c
    network_loans.c network_messages.c network_peers.c network_punch.c network_rendezvous.c
    network_seeds.c network_streams.c network_switch.c network_twin.c network_views.c
  LINKS shoal_transport shoal_kademlia shoal_mainline shoal_peers shoal_gossip shoal_sync
    shoal_loans)
