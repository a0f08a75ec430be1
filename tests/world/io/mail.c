// mail.h in a world: a mail goes straight to the inbox of its host.
#include "node/io/http/mail.h"
#include "tests/world/actors/inbox.h"

bool mail_send(const struct mail *mail, char answer[MAIL_ANSWER_SIZE], int *status)
{
    return inbox_take_mail(mail, answer, status);
}
