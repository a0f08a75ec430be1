#include "node/view/miners/certificate.h"
#include "node/mining/miners/handshakes.h"
#include "node/view/state.h"

void view_certificate(const struct view *view, struct view_certificate *certificate)
{
    const struct handshakes_view keys = handshakes_view(view->mining->miners.handshakes);
    *certificate = (struct view_certificate){
        .has_refused_files = keys.has_refused_keys,
        .has_authority_file = keys.place == V2_AUTHORITY_LEFT_OVER,
        .is_offline = keys.certificate != nullptr,
    };
    if (keys.certificate == nullptr)
        return;
    v2_server_key_write(&keys.certificate->server, certificate->server_key);
    certificate->valid_from = keys.certificate->sent.valid_from;
    certificate->valid_until = keys.certificate->sent.valid_until;
    certificate->age = v2_certificate_age(&keys.certificate->sent, view_now(view).wall);
}
