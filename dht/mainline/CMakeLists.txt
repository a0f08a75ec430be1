# Rendezvous in BitTorrent's mainline DHT.
shoal_library(shoal_mainline
  SOURCES bencode.c krpc.c mainline.c mainline_found.c mainline_lookup.c mainline_node.c
    mainline_saved.c
  LINKS shoal_transport)
