// A client of Stratum V2 for the fuzzer of sessions. It asserts that each message of the server can
// be read and makes sense after the earlier ones.
#ifndef SHOAL_TESTS_FUZZ_V2_CLIENT_H
#define SHOAL_TESTS_FUZZ_V2_CLIENT_H

#include "stratum/v2/message.h"

#define V2_CLIENT_CHANNELS_MAX 32

struct v2_client_channel {
    uint32_t id;
    uint32_t group;
    bool is_standard;
    bool is_closing; // the client has closed it, but the server may not have read that yet
    bool has_block;  // received SetNewPrevHash
    size_t rolled_size;
    uint32_t job;
    uint32_t job_time; // 0: waits for SetNewPrevHash
    uint32_t shares;   // sent
    uint32_t answered;
    uint32_t last_answered;
};

struct v2_client {
    uint64_t session; // 0: not connected
    size_t hello_left;
    struct v2_frame_cipher cipher;
    struct v2_frame_reader reader;
    struct v2_client_channel channels[V2_CLIENT_CHANNELS_MAX];
    size_t channels_count;
};

// The keys that all clients of the fuzzer use.
extern const struct v2_noise_keys v2_client_keys;

void v2_client_open(struct v2_client *client, uint64_t session);
void v2_client_close(struct v2_client *client);
void v2_client_receive(struct v2_client *client, const uint8_t *bytes, size_t size);
// The client has closed this channel or group. The server may still send to it if `is_late`.
void v2_client_forget(struct v2_client *client, uint32_t id, bool is_late);

#endif
