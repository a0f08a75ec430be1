// The system calls of a store that can fail or wait. The linker passes them through fake_system.c,
// so that a test sets their results and need not wait for time-outs.
#ifndef SHOAL_TESTS_UNIT_SHARECHAIN_STORE_FAKE_SYSTEM_H
#define SHOAL_TESTS_UNIT_SHARECHAIN_STORE_FAKE_SYSTEM_H

#include <semaphore.h>
#include <stdatomic.h>
#include "sharechain/store/lmdb_view.h"

struct fake_system {
    atomic_bool hangs_in_sync, hangs_in_read; // the next such call blocks until `released`
    sem_t hanging, released;
    atomic_int sync_error, rename_error, lock_error, read_error;
    atomic_int syncs_until_error; // one sync fails; 0: none
    atomic_int truncate_error, statvfs_error;
    atomic_int probe_error; // errno of writes that probe for free space; -1: they write nothing
    atomic_int adopt_error; // of opening store.new for the readers
    atomic_long reads_until_error; // selects the one read that gets read_error; 0: the next
    atomic_int link_error;
    atomic_int good_renames; // number of renames that succeed before rename_error applies
    // Reads of bytes bad_from to bad_end of the file bad_inode fail with EIO. Reads below
    // `cached_end` still succeed if they use the kernel's cache.
    _Atomic uint64_t bad_inode, bad_from, bad_end, cached_end;
    atomic_uint bad_reads;
    atomic_bool is_small, has_no_size, has_no_cache;
    unsigned threads_until_failure; // 0: none fails
    _Atomic uint64_t skipped_us;
    atomic_uint directory_syncs, timed_locks;
    atomic_uint idle_waits;         // of the store's threads
    struct lmdb_view *read_in_sync; // a view whose shares each sync reads
};

// The one instance, for all threads.
struct fake_system *fake_system(void);
// Lets all calls succeed again.
void fake_system_reset(void);
// Returns a flag: while it is true, timed waits of the calling thread expire at once.
bool *fake_system_is_impatient(void);
// Returns a flag with the same effect on the thread's next timed wait only.
bool *fake_system_skips_one_wait(void);
// Reads all shares of a view, as for `read_in_sync`.
bool fake_system_read_shares(struct lmdb_view *view);

#endif
