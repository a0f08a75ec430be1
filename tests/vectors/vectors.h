// Runs the test vectors for protocol.md against the product's code. main.c finds
// the files, vectors.c reads and compares fields, and there is one file x_case.c per kind of case.
//
// A runner reads its inputs with vector_read_*, compares results with vector_check_*, and lists the
// keys that it uses with vector_known_keys. A case passes if the runner completes and nothing was
// reported.
#ifndef SHOAL_TESTS_VECTORS_VECTORS_H
#define SHOAL_TESTS_VECTORS_VECTORS_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/env.h"
#include "node/base/encoding/hash.h"
#include "node/base/json/json.h"
#include "node/base/encoding/u256.h"
#include "node/coin/coinbase.h"
#include "node/coin/header.h"
#include "node/coin/script.h"
#include "node/coin/share_types.h"
#include "sharechain/pool/pool.h"
#include "sharechain/rules/share.h"

enum case_outcome { CASE_PASSED, CASE_FAILED };

struct vector_report; // counts and prints the differences of the current case

struct vector_case {
    const char *file;         // path, for messages
    const char *name;         // of the case
    struct json_value inputs; // the case object itself
    struct json_value expect; // its `expect`: an object or (headers) an array
    const struct env *env;    // seeded randomness, silent log
    struct vector_report *report;
};

typedef enum case_outcome vector_runner(const struct vector_case *c);

vector_runner vector_address_case;
vector_runner vector_aux_block_case;
vector_runner vector_aux_case;
vector_runner vector_aux_payout_case;
vector_runner vector_body_case;
vector_runner vector_chain_case;
vector_runner vector_coin_line_case;
vector_runner vector_coin_retarget_case;
vector_runner vector_coinbase_case;
vector_runner vector_compact_case;
vector_runner vector_grain_case;
vector_runner vector_headers_case;
vector_runner vector_parent_case;
vector_runner vector_payout_case;
vector_runner vector_pool_file_case;
vector_runner vector_pool_keys_case;
vector_runner vector_pool_text_case;
vector_runner vector_retarget_case;
vector_runner vector_share_case;
vector_runner vector_skeleton_encode_case;
vector_runner vector_skeleton_follow_case;
vector_runner vector_skeleton_read_case;
vector_runner vector_subsidy_case;
vector_runner vector_varint_case;

// Reports one difference, so that the case fails. got and expected are texts.
void vector_mismatch(const struct vector_case *c, const char *field, const char *got,
                     const char *expected);
// Reports a case that does not have the form of its kind, so that it fails.
void vector_malformed(const struct vector_case *c, const char *field, const char *why);
// Sets a prefix (printf) for the field names of later reports, as in "links[3].", for lists. ""
// clears it.
void vector_where(const struct vector_case *c, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
// True if this case has no reports so far.
bool vector_is_clean(const struct vector_case *c);
// The result of a runner: CASE_PASSED if the case has no reports.
enum case_outcome vector_outcome(const struct vector_case *c);

// Read the input `name` of an object. If it is absent or has another form, they report it and
// return false.
bool vector_read_hex(const struct vector_case *c, struct json_value object, const char *name,
                     void *out, size_t size); // exactly size bytes
bool vector_read_hash(const struct vector_case *c, struct json_value object, const char *name,
                      struct hash256 *out);
bool vector_read_blob(const struct vector_case *c, struct json_value object, const char *name,
                      struct buffer *out); // appends hex of any length
bool vector_read_u64(const struct vector_case *c, struct json_value object, const char *name,
                     uint64_t *out); // an integer or a decimal string
bool vector_read_u32(const struct vector_case *c, struct json_value object, const char *name,
                     uint32_t *out);
bool vector_read_i64(const struct vector_case *c, struct json_value object, const char *name,
                     int64_t *out); // a JSON integer
bool vector_read_u256(const struct vector_case *c, struct json_value object, const char *name,
                      struct u256 *out); // an integer or a decimal string
bool vector_read_target(const struct vector_case *c, struct json_value object, const char *name,
                        struct u256 *out); // 64 hex digits, most significant first
bool vector_read_bits(const struct vector_case *c, struct json_value object, const char *name,
                      uint32_t *out); // 8 hex digits as usually written
bool vector_read_script(const struct vector_case *c, struct json_value object, const char *name,
                        struct script *out);
// A script that may be empty or of a kind that the pool does not pay.
bool vector_read_any_script(const struct vector_case *c, struct json_value object, const char *name,
                            struct script *out);
bool vector_read_branch(const struct vector_case *c, struct json_value object, const char *name,
                        struct merkle_branch *out);
// The parameters of the chain that the case's `chain` names.
bool vector_read_chain(const struct vector_case *c, const struct chain_params **params);
// Version and auxiliary chain of the object `pool`, which decide the form of shares; version 1 if
// there is none. Other keys may be missing.
bool vector_read_form(const struct vector_case *c, struct pool *out);
// The object `pool` of a case. Its pool_id is compared if present.
bool vector_read_pool(const struct vector_case *c, struct pool *out);

// Like vector_read_*, for a value without a name, as in arrays. These report nothing.
bool vector_value_blob(struct json_value value, struct buffer *out);
bool vector_value_u64(struct json_value value, uint64_t *out);
bool vector_value_u256(struct json_value value, struct u256 *out);
bool vector_value_bits(struct json_value value, uint32_t *out);
// Reads "script:number". The script may be any bytes, because sorting is also tested with scripts
// that cannot be paid.
bool vector_value_pair(struct json_value value, struct script *script, struct u256 *number);

// Compare a result with the key `name` of an object in `expect`. An absent key is skipped. A
// present one that differs or has another form is reported.
void vector_check_hex(const struct vector_case *c, struct json_value object, const char *name,
                      const void *got, size_t size);
void vector_check_hash(const struct vector_case *c, struct json_value object, const char *name,
                       const struct hash256 *got);
void vector_check_u64(const struct vector_case *c, struct json_value object, const char *name,
                      uint64_t got);
void vector_check_i64(const struct vector_case *c, struct json_value object, const char *name,
                      int64_t got);
void vector_check_u256(const struct vector_case *c, struct json_value object, const char *name,
                       const struct u256 *got);
void vector_check_target(const struct vector_case *c, struct json_value object, const char *name,
                         const struct u256 *got);
void vector_check_bits(const struct vector_case *c, struct json_value object, const char *name,
                       uint32_t got);
void vector_check_bool(const struct vector_case *c, struct json_value object, const char *name,
                       bool got);
void vector_check_text(const struct vector_case *c, struct json_value object, const char *name,
                       const char *got);

const char *verdict_text(enum verdict verdict); // "unknown", "valid", "invalid"

// Reports every key of the object that is not in `names` (joined by single spaces, "link_bits x"),
// and a missing or empty object. This ensures that everything in `expect` is checked.
void vector_known_keys(const struct vector_case *c, struct json_value object, const char *names);
// For kinds whose `expect` may be a refusal (`refuse` or `invalid`): reports it if code and vector
// disagree. Returns true if both accept, so that there is a result to compare.
bool vector_agrees_to_accept(const struct vector_case *c, bool accepted);

// Computes payout_sha256 of a list of coinbase outputs: one SHA256 over the u64 amount and varbytes
// script of each output.
void vector_outputs_sha256(const struct coinbase_output *outputs, size_t count,
                           struct hash256 *hash);

// Appends a coinbase built from the inputs of coinbase.json: height, extranonce, outputs or
// outputs_recipe, witness_commitment, and in version 2 also flags and aux. `info` supplies the
// commitment, and in version 1 aux. If an input is missing, reports it and returns false.
bool vector_build_coinbase(const struct vector_case *c, struct json_value inputs,
                           const struct share_info *info, struct buffer *coinbase);
// share_info of a case, for a pool of this form.
bool vector_read_info(const struct vector_case *c, const struct pool *pool,
                      struct share_info *info);
bool vector_read_aux_work(const struct vector_case *c, struct json_value value,
                          struct aux_work *aux);
// Script i of a recipe: 0014 and the first 20 bytes of SHA256(salt followed by i in decimal).
void vector_recipe_script(const char *salt, uint64_t i, struct script *script);

struct vector_totals {
    size_t passed;
    size_t failed;
};
// Runs every case of a file's text. A text that is not an array of cases counts as one failure.
void vector_run_text(const char *file, const char *text, size_t size, const struct env *env,
                     struct vector_totals *totals);

#endif
