// Submits that wait for a worker thread to compute a slow hash. Each holds its job, so a share is
// checked and credited even if the miner has disconnected. Any share can be a block, so none is
// refused because of a high rate. Instead, reading from a miner pauses while it has its maximum of
// pending hashes.
#ifndef SHOAL_STRATUM_SHARES_HASHING_H
#define SHOAL_STRATUM_SHARES_HASHING_H

#include "stratum/shares/submit.h"

void hashing_free(struct stratum *stratum);
// True if the session may have one more pending hash. Its next line is not read before that.
bool hashing_has_room(const struct session *session);
bool hashing_has_header(const struct hashing *hashing, const uint8_t header[HEADER_SIZE]);
// Takes ownership of the submit's job. Returns false if too many hashes are pending.
bool hashing_request(struct channel *channel, const struct submit *submit);
// Finishes the submit of this token, and continues to read from the sessions that have room now.
void hashing_answer(struct stratum *stratum, uint64_t token, const struct hash256 *hash);
// Call it after reading has paused or continued, and when the session closes.
void hashing_update_waiting(struct session *session);

#endif
