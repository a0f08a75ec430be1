// The certificate of Stratum V2 that an offline authority has signed, and the state of the key
// files.
#ifndef SHOAL_NODE_VIEW_MINERS_CERTIFICATE_H
#define SHOAL_NODE_VIEW_MINERS_CERTIFICATE_H

#include "node/view/view.h"
#include "stratum/v2/certificate_text.h"

struct view_certificate {
    bool has_refused_files;  // the last reload found the key files unusable
    bool has_authority_file; // authority.key exists beside the certificate
    bool is_offline; // false: the node signs its own certificates; the members below are empty
    char server_key[V2_SERVER_KEY_TEXT_SIZE];
    int64_t valid_from, valid_until; // seconds since 1970
    struct v2_certificate_age age;
};
void view_certificate(const struct view *view, struct view_certificate *certificate);

#endif
