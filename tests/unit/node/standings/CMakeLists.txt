shoal_test(node_standings_test SOURCES standings_test.c standings_naive.c
  LINKS chain_port_fixture shoal_standings m)
shoal_test(node_standings_bounds_test
  SOURCES standings_bounds_test.c LINKS shoal_standings share_maker)
