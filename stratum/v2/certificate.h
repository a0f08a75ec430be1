// Certificate of a Stratum V2 server: the authority key signs the static key of its
// handshakes (noise.h). Miners have the authority key in their settings (url.h). The caller
// passes in the time.
#ifndef SHOAL_STRATUM_V2_CERTIFICATE_H
#define SHOAL_STRATUM_V2_CERTIFICATE_H

#include "node/base/env.h"
#include "node/base/time.h"
#include "node/coin/curve.h"

#define V2_CERTIFICATE_SIZE 74

struct v2_certificate {
    uint16_t version; // always 0
    uint32_t valid_from;
    uint32_t valid_until;
    uint8_t signature[CURVE_SIGNATURE_SIZE];
};

enum v2_certificate_result {
    V2_CERTIFICATE_OK,
    V2_CERTIFICATE_UNKNOWN_VERSION,
    V2_CERTIFICATE_WRONG_TIME, // not yet or no longer valid
    V2_CERTIFICATE_WRONG_SIGNATURE,
};

// Signs a static key. The certificate's 30 days begin a day in the past, because the clocks of
// miners are unreliable. False if the authority's secret is invalid.
bool v2_certificate_sign(struct v2_certificate *certificate,
                         const uint8_t authority_secret[CURVE_SECRET_SIZE],
                         const struct curve_x *key, struct wall_time now, const struct env *env);
// Whether the server should sign a new one: after a day, or if its clock was set back by a day.
bool v2_certificate_is_due(const struct v2_certificate *certificate, struct wall_time now);

// An offline authority calls these two in turn: the first sets the period, and the second signs.
// The period begins a day ago, and ends lifetime_s from now. Setting it fails if a certificate
// cannot express these times.
bool v2_certificate_set_period(struct v2_certificate *certificate, struct wall_time now,
                               int64_t lifetime_s);
bool v2_certificate_sign_period(struct v2_certificate *certificate,
                                const uint8_t authority_secret[CURVE_SECRET_SIZE],
                                const struct curve_x *key, const struct env *env);

struct v2_certificate_age {
    enum {
        V2_CERTIFICATE_EARLY,
        V2_CERTIFICATE_CURRENT,
        V2_CERTIFICATE_EXPIRING, // the last third of its period, at most 30 days
        V2_CERTIFICATE_EXPIRED,
    } stage;
    // The latest occasion to alert the operator: the beginning of the expiring stage, that of its
    // last tenth, or the expiry. 0 before these.
    struct wall_time alerted_at;
};
// For a server that cannot renew its certificate by itself.
struct v2_certificate_age v2_certificate_age(const struct v2_certificate *certificate,
                                             struct wall_time now);

// For clients. Clocks may differ by ten seconds. `authority` is nullptr if the user has set none;
// then the signature is not checked, and any server can impersonate the real one.
enum v2_certificate_result v2_certificate_check(const struct v2_certificate *certificate,
                                                const struct curve_x *key,
                                                const struct curve_x *authority,
                                                struct wall_time now);
const char *v2_certificate_result_text(enum v2_certificate_result result);
bool v2_certificate_equal(const struct v2_certificate *a, const struct v2_certificate *b);
void v2_certificate_encode(const struct v2_certificate *certificate,
                           uint8_t bytes[V2_CERTIFICATE_SIZE]);
void v2_certificate_decode(struct v2_certificate *certificate,
                           const uint8_t bytes[V2_CERTIFICATE_SIZE]);

#endif
