// These functions check whether a device can process the coinbase, and list the refused devices.
#ifndef SHOAL_STRATUM_DEVICES_DEVICES_H
#define SHOAL_STRATUM_DEVICES_DEVICES_H

#include "stratum/engine.h"

// Returns an entry for the list of refused miners.
struct stratum_refused_device device_describe(const struct channel *channel, const char *reason);
// Lists and logs a miner that is refused for another reason than the size of the coinbase.
void device_report(const struct channel *channel, const char *reason);
// Lists and logs a channel that exceeds a limit. The log names the setting that raises it.
void device_report_refusal(const struct channel *channel, enum stratum_refusal refusal);
// Lists and logs a miner that cannot process another pool's coinbase. If the limit comes from the
// table of firmware, the entry has both the size and the limit.
void device_report_foreign_coinbase(const struct channel *channel, size_t size, const char *reason);
// Ends the channel so that its miner fails over. The parameters are those of `refused` in struct
// dialect.
void device_refuse(struct channel *channel, const struct request_id *id, const char *reason,
                   const char *code);
// Returns true if the firmware can process the current coinbase of the channel's feed. The
// operator's trust overrides the table of firmware, but not a limit learned from the device's
// shares.
bool device_fits(const struct channel *channel);
bool device_fits_work(const struct channel *channel, const struct workbase *work);
// Call it at the login and before each job. A device that does not fit the node's work gets the
// fall-back pool or solo jobs. One that does not fit another pool's is refused; a request with this
// id is then answered with the reason. Returns false if the login has failed, or the job must not
// be sent.
bool device_check(struct channel *channel, const struct request_id *id);
// Returns true if the miner may be a proxy whose shares are invalid for lack of their version bits.
bool device_lacks_rolling(const struct channel *channel);
// Refuses a device whose shares are all invalid, even on this short job.
void device_refuse_broken(struct channel *channel, const struct job *control);
// Lists a verdict that may concern another device with the same name, and leaves this one mining.
void device_report_namesake(const struct channel *channel, const struct screening_verdict *verdict);
// Takes the device off the list of refused miners. Call it for a valid share on a job of the pool.
void device_note_working(const struct channel *channel);
// Takes its refused logins off that list. Call it for a login that is accepted.
void device_note_login(const struct channel *channel);
// Returns the size of the largest coinbase that the device accepts, or 0 if no limit is known.
uint32_t device_coinbase_max(const struct channel *channel);
// Returns true if `most`, a result of device_coinbase_max, is a limit that is only presumed.
bool device_is_presumed(const struct miner_kind *kind, uint32_t most);
// Returns the limit after applying the operator's trust and what the device's shares have shown.
// Unless `presumes` is set, a presumed limit counts only for a diverted miner.
uint32_t device_coinbase_allowed(const struct channel *channel, bool presumes);
uint32_t device_lower_limit(uint32_t a, uint32_t b); // A limit of 0 means none.
// Reports that jobs of this difficulty are below the miner's minimum.
void device_report_too_easy(struct channel *channel, double difficulty);

// Adds a refused miner. Returns true if it should be logged: it is new, has another symptom, has
// begun or ended solo mining, or was last logged ten minutes ago. The log gets at most 20 lines at
// once, and then one per minute.
bool refused_ring_add(struct refused_ring *ring, const struct stratum_refused_device *device,
                      struct mono_time now);

#endif
