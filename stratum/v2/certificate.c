#include "stratum/v2/certificate.h"

#include "node/base/bytes.h"
#include "node/coin/pow/sha256.h"

#define DAY_S       86400
#define LIFETIME_S  (30 * DAY_S)
#define WARNING_S   (30 * DAY_S)
#define TOLERANCE_S 10
#define SIGNED_SIZE (V2_CERTIFICATE_SIZE - CURVE_SIGNATURE_SIZE) // all fields but the signature

void v2_certificate_encode(const struct v2_certificate *certificate,
                           uint8_t bytes[V2_CERTIFICATE_SIZE])
{
    struct buffer buffer = buffer_init_fixed(bytes, V2_CERTIFICATE_SIZE);
    write_u16(&buffer, certificate->version);
    write_u32(&buffer, certificate->valid_from);
    write_u32(&buffer, certificate->valid_until);
    write_bytes(&buffer, certificate->signature, sizeof certificate->signature);
}

void v2_certificate_decode(struct v2_certificate *certificate,
                           const uint8_t bytes[V2_CERTIFICATE_SIZE])
{
    struct reader reader = reader_init(bytes, V2_CERTIFICATE_SIZE);
    certificate->version = read_u16(&reader);
    certificate->valid_from = read_u32(&reader);
    certificate->valid_until = read_u32(&reader);
    read_bytes(&reader, certificate->signature, sizeof certificate->signature);
}

bool v2_certificate_equal(const struct v2_certificate *a, const struct v2_certificate *b)
{
    return a->version == b->version && a->valid_from == b->valid_from &&
           a->valid_until == b->valid_until &&
           memcmp(a->signature, b->signature, sizeof a->signature) == 0;
}

static struct hash256 hash_to_sign(const struct v2_certificate *certificate,
                                   const struct curve_x *key)
{
    uint8_t bytes[V2_CERTIFICATE_SIZE];
    v2_certificate_encode(certificate, bytes);
    struct sha256 sha = sha256_init();
    sha256_update(&sha, bytes, SIGNED_SIZE);
    sha256_update(&sha, key->bytes, sizeof key->bytes);
    struct hash256 hash = sha256_final(&sha);
    return hash;
}

bool v2_certificate_set_period(struct v2_certificate *certificate, struct wall_time now,
                               int64_t lifetime_s)
{
    int64_t from = wall_seconds(now) - DAY_S, until = wall_seconds(now) + lifetime_s;
    certificate->valid_from = (uint32_t)from;
    certificate->valid_until = (uint32_t)until;
    return from >= 0 && until <= UINT32_MAX;
}

bool v2_certificate_sign_period(struct v2_certificate *certificate,
                                const uint8_t authority_secret[CURVE_SECRET_SIZE],
                                const struct curve_x *key, const struct env *env)
{
    uint8_t random[32];
    env_random_bytes(env, random, sizeof random);
    certificate->version = 0;
    struct hash256 hash = hash_to_sign(certificate, key);
    return curve_sign(authority_secret, &hash, random, certificate->signature);
}

bool v2_certificate_sign(struct v2_certificate *certificate,
                         const uint8_t authority_secret[CURVE_SECRET_SIZE],
                         const struct curve_x *key, struct wall_time now, const struct env *env)
{
    // A certificate from a wrong clock is replaced as soon as the clock is set.
    (void)v2_certificate_set_period(certificate, now, LIFETIME_S - DAY_S);
    return v2_certificate_sign_period(certificate, authority_secret, key, env);
}

struct v2_certificate_age v2_certificate_age(const struct v2_certificate *certificate,
                                             struct wall_time now)
{
    int64_t seconds = wall_seconds(now), until = certificate->valid_until;
    int64_t third_s = (until - certificate->valid_from) / 3;
    int64_t warning_s = third_s < WARNING_S ? third_s : WARNING_S;
    if (seconds < certificate->valid_from)
        return (struct v2_certificate_age){.stage = V2_CERTIFICATE_EARLY};
    if (seconds > until)
        return (struct v2_certificate_age){V2_CERTIFICATE_EXPIRED, {1000 * until}};
    if (seconds < until - warning_s)
        return (struct v2_certificate_age){.stage = V2_CERTIFICATE_CURRENT};
    if (seconds >= until - warning_s / 10)
        warning_s /= 10;
    return (struct v2_certificate_age){V2_CERTIFICATE_EXPIRING, {1000 * (until - warning_s)}};
}

bool v2_certificate_is_due(const struct v2_certificate *certificate, struct wall_time now)
{
    int64_t age_s = wall_seconds(now) - certificate->valid_from; // a new one is already a day old
    return age_s < 0 || age_s >= 2 * DAY_S;
}

enum v2_certificate_result v2_certificate_check(const struct v2_certificate *certificate,
                                                const struct curve_x *key,
                                                const struct curve_x *authority,
                                                struct wall_time now)
{
    int64_t seconds = wall_seconds(now);
    if (certificate->version != 0)
        return V2_CERTIFICATE_UNKNOWN_VERSION;
    if (seconds + TOLERANCE_S < certificate->valid_from ||
        seconds - TOLERANCE_S > certificate->valid_until)
        return V2_CERTIFICATE_WRONG_TIME;
    struct hash256 hash = hash_to_sign(certificate, key);
    if (authority != nullptr && !curve_verify(authority, &hash, certificate->signature))
        return V2_CERTIFICATE_WRONG_SIGNATURE;
    return V2_CERTIFICATE_OK;
}

const char *v2_certificate_result_text(enum v2_certificate_result result)
{
    switch (result) {
    case V2_CERTIFICATE_OK:
        return "valid certificate";
    case V2_CERTIFICATE_UNKNOWN_VERSION:
        return "certificate of an unknown version";
    case V2_CERTIFICATE_WRONG_TIME:
        return "certificate not valid at this time: check the clocks of both machines";
    case V2_CERTIFICATE_WRONG_SIGNATURE:
        return "certificate not signed by the key in the URL";
    }
    return "invalid certificate";
}
