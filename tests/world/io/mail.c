// mail.h in a world: a mail goes straight to the inbox of its host.
#include "node/io/http/mail.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/io/internal.h"

struct mail_answer mail_send(const struct mail *mail)
{
    if (mail->route.way == CLIENT_WAY_NONE)
        return (struct mail_answer){.text = PROXY_ONION};
    if (mail->route.way == CLIENT_WAY_PROXY && network_reach_proxy(the_world->turning) == nullptr)
        return (struct mail_answer){.text = "the proxy is not usable"};
    return inbox_take_mail(mail);
}
