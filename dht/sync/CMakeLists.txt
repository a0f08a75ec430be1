# Catching up, and what waiting objects lack.
shoal_library(shoal_sync
  SOURCES sync.c add.c batch.c choice.c claim.c fetch.c lack.c
    lead.c loose.c prove.c request.c stats.c
  LINKS shoal_gossip)
