// The blocks of a devchain on disk, in one append-only file, DIR/blocks.dat. A block is written
// before it is connected, so a crash loses at most the block being written; the next start removes
// its incomplete record. A wrong record that is followed by others is reported and never repaired.
//
// Layout: "shoal devchain\n" and the 80-byte genesis header, then for each block: u32 size, the
// first 4 bytes of the SHA256d of the block, the block.
#ifndef SHOAL_TESTNET_DEVCHAIN_STORE_H
#define SHOAL_TESTNET_DEVCHAIN_STORE_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/error.h"
#include "node/coin/header.h"

struct block_file;

struct store_report {
    uint64_t blocks;   // blocks read
    uint64_t cut_size; // bytes of an incomplete record that were removed
};

// Receives each block in the order of storage. False: the block does not belong to this chain.
typedef bool store_block(void *context, const uint8_t *bytes, size_t size);

struct store_options {
    const char *directory;  // created if missing
    const uint8_t *genesis; // HEADER_SIZE bytes
    store_block *each;
    void *context;
};

#define STORE_PATH_SIZE 4096
// Opens or creates the file, locks it and reads all blocks. nullptr on failure with a message in
// `error`. The options are borrowed until this returns.
struct block_file *block_file_open(const struct store_options *options, struct store_report *report,
                                   struct error *error);
void block_file_close(struct block_file *store);
// False (errno set) if the block could not be written; the file is then unchanged.
bool block_file_append(struct block_file *store, const uint8_t *bytes, size_t size);

#endif
