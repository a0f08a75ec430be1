// Whether the engine serves miners. Other files of the engine read this state; only service.c
// writes it.
//
//   state     entered by                    connected miners                new miners
//   SERVING   own work (stratum_set_work)   get jobs                        are admitted
//   HOLDING   stratum_hold                  stay; other feeds serve them    are admitted
//   PAUSED    the start, stratum_pause      are closed                      are refused
//             stratum_send_away             are closed, most of them after  are refused
//                                           client.reconnect
//   STOPPED   stratum_drain                 as for stratum_send_away        are refused
//
// STOPPED is final; each other state can follow any. A hand-over records only whether the state is
// SERVING. Otherwise the new process begins PAUSED, but keeps the sessions that it was given.
#ifndef SHOAL_STRATUM_SERVICE_H
#define SHOAL_STRATUM_SERVICE_H

#include "stratum/stratum.h"

enum service_state { SERVICE_SERVING, SERVICE_HOLDING, SERVICE_PAUSED, SERVICE_STOPPED };

// Closes all sessions, some in each tick. Sessions that connect after the closing began stay open.
struct closing {
    uint64_t id_end; // sessions with lower ids are closed
    enum stratum_close reason;
};

struct service {
    enum service_state state;
    const char *reason;     // why there is no own work; nullptr while SERVING
    struct closing closing; // continues in any state
    struct mono_time admitting_since, serving_since; // valid only while admitting or serving
};

void service_init(struct service *service);
// The node has own work.
void service_resume(struct service *service, struct mono_time now);
// The node has no own work, but keeps its miners.
void service_hold(struct service *service, const char *reason, struct mono_time now);
bool service_admits_miners(const struct service *service);
// True if no feed has work, and miners are refused or wait for it.
bool service_lacks_work(const struct stratum *stratum);
// The visitor of WALK_CLOSE.
size_t service_close_some(struct stratum *stratum, struct channel *const *channels, size_t count);

#endif
