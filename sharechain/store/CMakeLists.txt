# The database. Among the engines, only lmdb*.c uses LMDB, files and threads.
shoal_library(shoal_store
  SOURCES lmdb.c lmdb_checksum.c lmdb_committer.c lmdb_copy.c lmdb_damage.c lmdb_fetched.c
    lmdb_file.c lmdb_format.c lmdb_library.c lmdb_lock.c lmdb_pass.c lmdb_read_ahead.c lmdb_reader.c
    lmdb_report.c lmdb_rescue.c lmdb_snapshot.c lmdb_thread.c lmdb_view.c lmdb_writer.c record.c
    sorted_map.c store.c
  LINKS shoal_base PkgConfig::LMDB Threads::Threads)
