# Rendezvous in BitTorrent's mainline DHT.
shoal_library(shoal_mainline
  SOURCES bencode.c krpc.c mainline.c found.c lookup.c node.c
    saved.c
  LINKS shoal_transport)
