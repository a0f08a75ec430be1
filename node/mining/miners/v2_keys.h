// The files of the data directory with which a node proves its identity in Stratum V2. Miners have
// the authority's public key in their settings, so it must never change by accident.
//
//   authority.key  miners-v2.key  miners-v2.cert
//   no             no             no              a first start, which creates authority.key
//   yes            any            no              the node signs its own certificates
//   any            yes            yes             the authority key is offline, and is not read
//   any other combination                         refused
//
// Both key files have a secret in base58check, as `authority_secret_key` in the configuration of
// SRI's pool. All functions block on the disk.
#ifndef SHOAL_NODE_MINING_MINERS_V2_KEYS_H
#define SHOAL_NODE_MINING_MINERS_V2_KEYS_H

#include "node/base/bytes.h"
#include "node/base/env.h"
#include "node/base/error.h"
#include "node/io/private_file.h"
#include "stratum/v2/certificate_text.h"

#define AUTHORITY_FILE_NAME      "authority.key"
#define V2_SERVER_KEY_FILE_NAME  "miners-v2.key"
#define V2_CERTIFICATE_FILE_NAME "miners-v2.cert"

enum v2_authority {
    V2_AUTHORITY_ON_NODE,
    V2_AUTHORITY_OFFLINE,
    V2_AUTHORITY_LEFT_OVER, // as offline, but authority.key is still in the data directory
};

// Contains a secret, which the owner wipes.
struct v2_keys {
    enum v2_authority place;
    uint8_t secret[CURVE_SECRET_SIZE];       // authority key if it is on the node; else server key
    struct v2_whole_certificate certificate; // on the node: only `authority` is set
};

// Reads the keys. PRIVATE_FILE_MISSING if there is none of the three files. Fails if one is
// damaged, lacks its counterpart, or is a secret that others can read (`log`: see
// private_file_read). An expired or not yet valid certificate is accepted.
enum private_file v2_keys_read(const char *data, struct log *log, struct v2_keys *keys,
                               struct error *error);
// As v2_keys_read, for the start of a node: without any file, creates an authority key. If that
// cannot be written, logs it and succeeds: miners are served all the same.
bool v2_keys_open(const char *data, const struct env *env, struct v2_keys *keys,
                  struct error *error);
// False if v2_keys_read fails, so that a node would not start.
bool v2_keys_are_usable(const char *data);

// The public server key. Creates the key if there is none.
bool v2_keys_request(const char *data, const struct env *env, struct curve_x *server,
                     struct error *error);
// Reads the public key from the certificate, else from authority.key. False if neither is intact.
bool v2_keys_find_authority(const char *data, struct curve_x *authority);
// Saves a certificate. Fails and changes nothing unless it is for this server key and valid now.
bool v2_keys_install(const char *data, const struct v2_whole_certificate *certificate,
                     struct wall_time now, struct error *error);

// Reads the certificate in any file, and checks its signature.
bool v2_keys_read_certificate(const char *path, struct v2_whole_certificate *certificate,
                              struct error *error);
// False with cause and remedy if miners would refuse the certificate at this time.
bool v2_keys_check_time(const struct v2_certificate *certificate, struct wall_time now,
                        struct error *error);
// Parses the content of a key file. *wrong has a reason only if that is not valid text.
bool v2_keys_decode_secret(const struct buffer *bytes, uint8_t secret[CURVE_SECRET_SIZE],
                           struct error *wrong);
// Makes a secret, which the caller gets even if the key file cannot be written.
bool v2_keys_create_secret(const char *path, const struct env *env,
                           uint8_t secret[CURVE_SECRET_SIZE], struct error *error);

#endif
