# The network: engines without I/O, which network*.c joins behind one interface.

# The pkg-config file of version 6.0.1 (Debian 13) names a wrong path.
find_library(MSGPACK_LIBRARY NAMES msgpack-c msgpackc REQUIRED)

add_subdirectory(transport)
add_subdirectory(kademlia)
add_subdirectory(mainline)
add_subdirectory(peers)
add_subdirectory(gossip)
add_subdirectory(sync)
shoal_library(shoal_dht
  SOURCES network.c network_address.c network_dht.c network_messages.c
    network_peers.c network_punch.c network_rendezvous.c network_streams.c
    network_switch.c network_views.c
  LINKS shoal_transport shoal_kademlia shoal_mainline shoal_peers shoal_gossip shoal_sync)
