// User name and password of a miner at a fall-back pool, from the patterns of the configuration
// (upstream-user, upstream-password). No I/O.
#ifndef SHOAL_NODE_MINING_UPSTREAM_CREDENTIALS_H
#define SHOAL_NODE_MINING_UPSTREAM_CREDENTIALS_H

#include "node/base/encoding/plain_text.h"
#include "node/config/config.h"
#include "stratum/stratum.h"

#define CREDENTIALS_PART_SIZE 128

// Which of a miner's options a pool gets. A refused login is tried again with fewer.
enum passed_options {
    PASSED_ALL,    // those that other pools know, such as d=
    PASSED_PAYEES, // the address on the auxiliary chain, and solo
    PASSED_SOLO,
    PASSED_COUNT
};

// The values of the placeholders; each may be "".
struct credentials_miner {
    char address[CREDENTIALS_PART_SIZE];
    char worker[CREDENTIALS_PART_SIZE];
    char aux_address[CREDENTIALS_PART_SIZE];
    char options[PASSED_COUNT][MINER_OPTIONS_TEXT_SIZE];
};

struct credentials {
    char user[256];
    char password[512];
};

// `chain` is the auxiliary chain of the pool; nullptr: no merged mining.
void credentials_read_miner(struct credentials_miner *out, const struct stratum_session_view *miner,
                            const struct aux_chain *chain);
// Replaces the placeholders, and cuts a result that is too long. An empty password pattern stands
// for the miner's options. For a guest, or at another node of this pool, pass nullptr for
// `patterns`: the user name is then "{address}.{worker}", and the password has the options.
void credentials_write(const struct credentials *patterns, const struct credentials_miner *miner,
                       struct credentials *login);
// If the user name begins with a CashAddr, removes its prefix or adds the missing one. The payee
// stays the same. Returns false if it has changed nothing.
bool credentials_respell(const struct chain_params *chain, struct credentials *login);
// True if the pool pays the miner's own address, and no account. In "account.{address}", the
// address is only the name of a worker.
bool credentials_pay_miner(const struct credentials *patterns);
// Finds the next word of the text that is an address of this chain, and moves `text` behind it.
// False if there is none.
bool credentials_next_address(const struct chain_params *chain, const char **text,
                              struct text_span *word, struct script *script);
// Replaces the configured account with asterisks in a pool's message, which visitors can read.
void credentials_hide_account(const struct credentials *patterns, char *words);

#endif
