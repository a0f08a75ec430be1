// The program of a daemon: its name and its options, for advice. bchd and btcd do not start with an
// option of Bitcoin Core, so advice must not name one. No other behaviour depends on the program.
#ifndef SHOAL_NODE_IO_DAEMON_PROGRAM_H
#define SHOAL_NODE_IO_DAEMON_PROGRAM_H

#include "node/coin/chain_params.h"

struct daemon_program {
    const char *name;
    bool is_usual; // the chain's daemon_product
    uint16_t port; // of its RPC, by default
    // Each text names options.
    const char *to_serve;      // enable RPC; nullptr: it is always enabled, on all addresses
    const char *listen_advice; // how to open RPC to other machines
    const char *login_advice;
    const char *for_more_calls; // raise the limit of simultaneous calls
    const char *for_cache;
};

// The program that usually listens at this URL.
struct daemon_program program_guess(const struct chain_params *params, const char *url);
// The program with this "subversion" of getnetworkinfo.
struct daemon_program program_identify(const struct chain_params *params, const char *subversion);

#define PROGRAM_VERSION_SIZE 24
// Writes "version" of the usual program's getnetworkinfo as the name of a release.
void program_write_version(const struct chain_params *params, uint32_t version,
                           char out[PROGRAM_VERSION_SIZE]);

#endif
