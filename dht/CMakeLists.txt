# The network: engines without I/O, which network/ joins behind one interface.

add_subdirectory(transport)
add_subdirectory(kademlia)
add_subdirectory(mainline)
add_subdirectory(peers)
add_subdirectory(gossip)
add_subdirectory(sync)
add_subdirectory(loans)
file(GLOB sources CONFIGURE_DEPENDS network/*.c)
shoal_library(shoal_dht SOURCES ${sources}
  LINKS shoal_transport shoal_kademlia shoal_mainline shoal_peers shoal_gossip shoal_sync
    shoal_loans)
