// The five types of output scripts that shoal pays: P2PKH, P2SH, P2WPKH, P2WSH, P2TR (protocol
// section 2).
#ifndef SHOAL_NODE_COIN_SCRIPT_H
#define SHOAL_NODE_COIN_SCRIPT_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/encoding/codec.h"
#include "node/base/encoding/hash.h"

#define SCRIPT_SIZE_MAX 34

enum script_kind {
    SCRIPT_OTHER,
    SCRIPT_P2PKH,
    SCRIPT_P2SH,
    SCRIPT_P2WPKH,
    SCRIPT_P2WSH,
    SCRIPT_P2TR
};

// A payout script. Unused bytes are zero, so that scripts can be compared with memcmp.
struct script {
    uint8_t size;
    uint8_t bytes[SCRIPT_SIZE_MAX];
};

// The scripts of one miner. aux has size 0 if it receives nothing on the auxiliary chain.
struct payee {
    struct script payout;
    struct script aux;
};

enum script_kind script_kind(const uint8_t *bytes, size_t size);
// False if the bytes are not one of the five types.
bool script_from_bytes(struct script *script, const uint8_t *bytes, size_t size);
// Builds a script from the content of an address: a 20-byte hash, or a witness program of version 0
// or 1 (false if no supported type has that version and size).
struct script script_p2pkh(const uint8_t hash[20]);
struct script script_p2sh(const uint8_t hash[20]);
bool script_witness(unsigned version, const uint8_t *program, size_t size, struct script *script);
// Returns the content of the script's address, a view of its hash or witness program; *size is 0
// for SCRIPT_OTHER.
const uint8_t *script_payload(const struct script *script, size_t *size);
// Compares like memcmp; a prefix comes before a longer script (protocol section 0).
int script_compare(const struct script *a, const struct script *b);
bool script_equal(const struct script *a, const struct script *b);
bool payee_equal(const struct payee *a, const struct payee *b);
// Reads or writes a script in saved state. A script of another type marks the record as damaged.
void codec_script(struct codec *codec, const char *name, struct script *script);
// Like codec_script, but also accepts an empty script.
void codec_script_or_none(struct codec *codec, const char *name, struct script *script);

// Key of a worker for maps (node/base/collections/map.h): its payout script and name. Not for
// stored data. name: at most LIMIT_WORKER_NAME bytes count. "": the key of the payout script alone.
struct hash256 worker_key(const struct script *payout, const char *name);

#endif
