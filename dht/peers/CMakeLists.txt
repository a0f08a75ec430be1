# Choosing, limiting and banning peers.
shoal_library(shoal_peers
  SOURCES peers.c bans.c book.c drop.c inbound.c
    outbound.c public.c saved.c
  LINKS shoal_transport)
