shoal_test(sorted_map_test SOURCES sorted_map_test.c LINKS shoal_store)
shoal_test(store_test SOURCES store_test.c LINKS shoal_store)
shoal_test(store_lmdb_test SOURCES lmdb_test.c LINKS shoal_store PkgConfig::LMDB)
shoal_test(store_damage_test SOURCES damage_test.c sample.c
  LINKS shoal_store PkgConfig::LMDB)
shoal_test(store_chore_test SOURCES chore_test.c sample.c
  LINKS shoal_store PkgConfig::LMDB)
shoal_test(store_fault_test SOURCES fault_test.c LINKS shoal_store)
shoal_test(store_hang_test SOURCES hang_test.c LINKS shoal_store)
shoal_test(store_successor_test SOURCES successor_test.c LINKS shoal_store)
shoal_test(store_snapshot_test SOURCES snapshot_test.c LINKS shoal_store)
shoal_test(store_copy_test SOURCES copy_test.c LINKS shoal_store)
shoal_test(store_record_test SOURCES record_test.c LINKS shoal_store)
