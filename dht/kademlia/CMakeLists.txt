# Finding nodes, over datagrams.
shoal_library(shoal_kademlia
  SOURCES datagram.c dht.c dht_clock.c dht_fill.c dht_knock.c dht_query.c dht_search.c dht_serve.c
    dht_upkeep.c lookup.c message.c record_store.c routing_list.c routing_table.c rtt.c token.c
  LINKS shoal_transport)
