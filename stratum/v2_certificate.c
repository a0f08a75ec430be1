#include "stratum/v2_certificate.h"

#include "node/base/bytes.h"
#include "node/coin/pow/sha256.h"

#define DAY_S       86400
#define LIFETIME_S  (30 * DAY_S)
#define TOLERANCE_S 10
#define SIGNED_SIZE (V2_CERTIFICATE_SIZE - CURVE_SIGNATURE_SIZE) // all fields but the signature

void v2_certificate_encode(const struct v2_certificate *certificate,
                           uint8_t bytes[V2_CERTIFICATE_SIZE])
{
    struct buffer buffer;
    buffer_init_fixed(&buffer, bytes, V2_CERTIFICATE_SIZE);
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

static struct hash256 hash_to_sign(const struct v2_certificate *certificate,
                                   const struct curve_x *key)
{
    struct hash256 hash;
    struct sha256 sha;
    uint8_t bytes[V2_CERTIFICATE_SIZE];
    v2_certificate_encode(certificate, bytes);
    sha256_init(&sha);
    sha256_update(&sha, bytes, SIGNED_SIZE);
    sha256_update(&sha, key->bytes, sizeof key->bytes);
    sha256_final(&sha, &hash);
    return hash;
}

bool v2_certificate_sign(struct v2_certificate *certificate,
                         const uint8_t authority_secret[CURVE_SECRET_SIZE],
                         const struct curve_x *key, struct wall_time now, const struct env *env)
{
    uint8_t random[32];
    env_random_bytes(env, random, sizeof random);
    certificate->version = 0;
    certificate->valid_from = (uint32_t)(wall_seconds(now) - DAY_S);
    certificate->valid_until = certificate->valid_from + LIFETIME_S;
    struct hash256 hash = hash_to_sign(certificate, key);
    return curve_sign(authority_secret, &hash, random, certificate->signature);
}

bool v2_certificate_is_due(const struct v2_certificate *certificate, struct wall_time now)
{
    int64_t age_s = wall_seconds(now) - certificate->valid_from; // a day when it was signed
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
    if (authority != NULL && !curve_verify(authority, &hash, certificate->signature))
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
