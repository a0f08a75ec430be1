# The database. In layer 3, only store_lmdb*.c uses LMDB, files and a thread.
shoal_library(shoal_store
  SOURCES sorted_map.c store.c store_lmdb.c store_lmdb_copy.c store_lmdb_disk.c store_lmdb_env.c
    store_lmdb_file.c store_lmdb_folder.c store_lmdb_page.c store_lmdb_pass.c store_lmdb_reader.c
    store_lmdb_record.c store_lmdb_scan.c store_lmdb_snapshot.c store_lmdb_thread.c
    store_lmdb_tree.c store_lmdb_writer.c store_memory.c
  LINKS shoal_base PkgConfig::LMDB Threads::Threads)
