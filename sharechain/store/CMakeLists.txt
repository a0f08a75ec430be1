# The database. Among the engines, only lmdb*.c uses LMDB, files and threads.
shoal_library(shoal_store
  SOURCES lmdb.c lmdb_copy.c lmdb_disk.c lmdb_env.c lmdb_file.c lmdb_folder.c lmdb_kept.c
    lmdb_page.c lmdb_pass.c lmdb_reader.c lmdb_record.c lmdb_scan.c lmdb_snapshot.c lmdb_thread.c
    lmdb_tree.c lmdb_writer.c memory.c record.c sorted_map.c store.c
  LINKS shoal_base PkgConfig::LMDB Threads::Threads)
