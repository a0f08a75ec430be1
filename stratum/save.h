// Saves the state of the engine, so that another process continues with it (node/mining/upgrade):
// works, jobs, sessions, difficulties, bans and totals. Answers and hashes that wait must have been
// sent before. The monotonic clock is that of the machine, so all times stay valid.
//
// Connections of Stratum V1 continue. Those of V2 end: their clients open new channels.
#ifndef SHOAL_STRATUM_SAVE_H
#define SHOAL_STRATUM_SAVE_H

#include "node/base/codec.h"
#include "stratum/stratum.h"

struct stratum_saver {
    void *context;
    // Writes the named record of the owner of a work.
    void (*save_owner)(void *context, void *owner, struct codec *codec);
    // True if the connection of this session is passed on. Others are kept as lost: their miners
    // can resume.
    bool (*is_passed_on)(void *context, uint64_t session);
};
// Writes a named record. The engine stays as it is.
void stratum_save(struct stratum *stratum, const struct stratum_saver *saver, struct codec *codec);

struct stratum_restorer {
    void *context;
    // Creates the owner of a work. NULL if that is impossible: jobs of this work are dropped.
    void *(*restore_owner)(void *context, struct codec *codec);
};
// Continues in a new engine, before its first work. Sessions keep their ids. Reports no events
// except work_released. Returns false if the state is damaged; free the engine then.
bool stratum_restore(struct stratum *stratum, const struct stratum_restorer *restorer,
                     struct codec *codec, struct now now);

#endif
