// The facts that the page of the first start begins with: the configuration so far, the daemons on
// this machine, and free ports. Collecting them blocks the calling thread.
//
// Daemons are looked for on this machine's loopback address and at the configured URLs only; no
// network is scanned.
#ifndef SHOAL_NODE_SETUP_SURVEY_H
#define SHOAL_NODE_SETUP_SURVEY_H

#include "node/api/settings/settings.h"

// Writes members of the answer of /setup/find. `config` has the address of the page as http_listen.
// `pool` is the configured one, or nullptr.
void setup_survey_write(struct json_writer *writer, const struct config *config,
                        const struct pool *pool, struct wall_time now);
// These write members that other answers of the setup have, too.
void setup_survey_write_daemon(struct json_writer *writer, const char *name,
                               const struct trial_daemon *found);
void setup_survey_write_pool(struct json_writer *writer, const struct pool *pool,
                             bool has_rendezvous);

#endif
