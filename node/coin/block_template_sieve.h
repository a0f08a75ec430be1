// Bounds the memory that an answer to getblocktemplate takes while it arrives. On a chain with
// sorted transactions, a daemon can send hundreds of megabytes. The node cannot hold such a list
// of transactions, but needs the members that follow it for an empty block.
//
// The sieve copies JSON text, and replaces an overlong member of the result by {"count":N,"fee":F}:
// the number of its objects and the sum of their fees. "fee" is missing unless each object has one.
// It does not check the text. Used by node/io/daemon; block_template_parse reads the output.
#ifndef SHOAL_NODE_COIN_BLOCK_TEMPLATE_SIEVE_H
#define SHOAL_NODE_COIN_BLOCK_TEMPLATE_SIEVE_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/limits.h"

// Both leave room for the other members of the answer.
#define SIEVE_TOKENS_MAX (LIMIT_RPC_TOKENS - 10000)
#define SIEVE_REPLY_SIZE (LIMIT_TEMPLATE_TEXT_SIZE + 1000000)

// Zeroed before the first byte of an answer.
struct template_sieve {
    int64_t depth; // nesting depth of brackets
    bool is_in_text, is_escaped;
    // State of the array or object in the result that is being copied:
    size_t offset; // where it begins in the body
    uint64_t count, tokens;
    uint64_t fees_count, fees_sats;
    bool is_dropped;
    // The beginning of the current "name":value in one of its objects, without white space.
    char pair[24];
    size_t pair_size;
};

// Appends the next part of the answer to `body`. A member is overlong if it would take the body
// beyond LIMIT_TEMPLATE_TEXT_SIZE, or has more than SIEVE_TOKENS_MAX tokens.
void template_sieve_write(struct template_sieve *sieve, const char *text, size_t size,
                          struct buffer *body);

#endif
