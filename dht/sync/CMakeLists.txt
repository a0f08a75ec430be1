# Catching up, and what waiting objects lack.
shoal_library(shoal_sync
  SOURCES sync.c sync_add.c sync_batch.c sync_choice.c sync_claim.c sync_fetch.c sync_lack.c
    sync_lead.c sync_loose.c sync_prove.c sync_request.c sync_stats.c
  LINKS shoal_gossip)
