// How long a test waits for the disk of a store.
#ifndef SHOAL_TESTS_SUPPORT_SETTLE_H
#define SHOAL_TESTS_SUPPORT_SETTLE_H

// This only ends a test that hangs. Under ThreadSanitizer on a busy machine, a large commit takes
// minutes.
#define SETTLE_MS 600000

#endif
