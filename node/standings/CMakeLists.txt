# Addresses and teams, counted link by link.
shoal_library(shoal_standings
  SOURCES standings.c standings_count.c standings_rank.c standings_save.c standings_store.c
  LINKS shoal_sharechain)
