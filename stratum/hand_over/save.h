// Saves the state of the engine, so that another process continues with it (node/mining/upgrade):
// works, jobs, sessions, difficulties, bans and totals. Answers and hashes that wait must have been
// sent before. The monotonic clock is that of the machine, so all times stay valid.
//
// The state has the keys of connections with Stratum V2, so it must never reach a disk. Only one of
// the two engines may send afterwards, or they would use a nonce twice.
#ifndef SHOAL_STRATUM_HAND_OVER_SAVE_H
#define SHOAL_STRATUM_HAND_OVER_SAVE_H

#include "node/base/encoding/codec.h"
#include "stratum/stratum.h"

struct stratum_saver {
    void *context;
    // Writes the named record of the owner of a work.
    void (*save_owner)(void *context, void *owner, struct codec *codec);
    // True if the connection of this session is passed on. Other sessions are saved as lost: their
    // miners can resume.
    bool (*is_passed_on)(void *context, uint64_t session);
};
// Writes a named record. The engine stays as it is.
void stratum_save(struct stratum *stratum, const struct stratum_saver *saver, struct codec *codec);

struct stratum_restorer {
    void *context;
    // Creates the owner of a work. nullptr if that is impossible: jobs of this work are dropped.
    void *(*restore_owner)(void *context, struct codec *codec);
};
// Continues in a new engine, before its first work. Sessions keep their ids. Reports no events
// except work_released. Returns false if the state is damaged; free the engine then.
bool stratum_restore(struct stratum *stratum, const struct stratum_restorer *restorer,
                     struct codec *codec, struct now now);

// What the transport needs to continue the connection of a restored session.
struct stratum_restored {
    struct ip ip;
    bool is_guest;
    bool has_accepted_share;
    bool must_log_in_again; // this process might refuse its login, or report it
    bool may_begin_tls;     // no protocol has begun; a frame of Stratum V2 can look like TLS
};
struct stratum_restored stratum_find_restored(const struct stratum *stratum, uint64_t id);
// Sets is_neighbor of a restored session's peer, which is not saved.
void stratum_restore_neighbor(struct stratum *stratum, uint64_t id);

#endif
