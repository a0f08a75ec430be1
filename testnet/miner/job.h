// A job from the pool, and headers built from it. Sizes are checked before anything is stored,
// because the pool is not trusted.
#ifndef SHOAL_TESTNET_MINER_JOB_H
#define SHOAL_TESTNET_MINER_JOB_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/encoding/hash.h"
#include "node/base/json/json.h"
#include "node/coin/header.h"
#include "node/coin/pow/sha256.h"

#define JOB_ID_MAX          128
#define JOB_COINBASE_MAX    65536 // bytes of each half
#define JOB_BRANCHES_MAX    32
#define JOB_EXTRANONCE1_MAX 32
#define JOB_EXTRANONCE2_MAX 16

struct device_job {
    char id[JOB_ID_MAX + 1]; // empty: no job. A decimal number in Stratum V2
    struct hash256 prev;
    uint8_t *coinbase1;
    size_t coinbase1_size;
    uint8_t *coinbase2;
    size_t coinbase2_size;
    struct hash256 branches[JOB_BRANCHES_MAX];
    size_t branches_count;
    bool has_root; // a standard channel of Stratum V2: there is no coinbase
    struct hash256 root;
    uint32_t version;
    bool has_fixed_version; // no version rolling, whatever was negotiated
    uint32_t bits;
    uint32_t time;
    bool is_clean; // earlier jobs are outdated
};

struct extranonce {
    uint8_t first[JOB_EXTRANONCE1_MAX]; // sent by the pool
    size_t first_size;
    size_t second_size; // size of the miner's part; 0 for standard channels of Stratum V2
};

// Reads the parameters of mining.notify; additional ones are ignored. False if one is invalid:
// *what is then its name, and *job is empty. Otherwise free it with device_job_clear.
bool device_job_read(struct device_job *job, struct json_value params, const char **what);
void device_job_clear(struct device_job *job);
// Builds the header for a miner's part of the extranonce (extranonce->second_size bytes) and a
// version, with the time of the job and nonce 0.
void device_job_header(const struct device_job *job, const struct extranonce *extranonce,
                       const uint8_t *second, uint32_t version, uint8_t header[HEADER_SIZE]);

#endif
