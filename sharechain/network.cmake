# Functions for peers and reports: serving, browsing, pruning, starting from a proven chain.
target_sources(shoal_sharechain
  PRIVATE beside.c old.c prune.c root.c serve.c tidy.c trust.c)
