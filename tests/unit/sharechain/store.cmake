shoal_test(sorted_map_test SOURCES sorted_map_test.c LINKS shoal_store)
shoal_test(store_test SOURCES store_test.c LINKS shoal_store)
shoal_test(store_lmdb_test SOURCES store_lmdb_test.c LINKS shoal_store PkgConfig::LMDB)
shoal_test(store_damage_test SOURCES store_damage_test.c store_sample.c
  LINKS shoal_store PkgConfig::LMDB)
shoal_test(store_chore_test SOURCES store_chore_test.c store_sample.c
  LINKS shoal_store PkgConfig::LMDB)
shoal_test(store_fault_test SOURCES store_fault_test.c LINKS shoal_store)
shoal_test(store_hang_test SOURCES store_hang_test.c LINKS shoal_store)
shoal_test(store_successor_test SOURCES store_successor_test.c LINKS shoal_store)
shoal_test(store_snapshot_test SOURCES store_snapshot_test.c LINKS shoal_store)
shoal_test(store_copy_test SOURCES store_copy_test.c LINKS shoal_store)
