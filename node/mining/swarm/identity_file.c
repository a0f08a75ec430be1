#include "node/mining/swarm/identity_file.h"
#include <sodium.h>
#include "node/base/secret.h"
#include "node/io/private_file.h"

enum identity_file identity_file_read(const char *path, struct log *log, unsigned puzzle_bits,
                                      struct identity *identity, struct error *error)
{
    struct error reason;
    enum identity_file result = IDENTITY_FILE_FAILED;
    enum identity_result decoded;
    // Larger than a valid file, so that a file with extra bytes is detected.
    struct buffer bytes = buffer_init(2 * IDENTITY_KEY_FILE_SIZE);
    switch (private_file_read(path, "this node's keys", log, &bytes, &reason)) {
    case PRIVATE_FILE_MISSING:
        result = IDENTITY_FILE_MISSING;
        break;
    case PRIVATE_FILE_READ:
        decoded = identity_decode(bytes.data, bytes.size, puzzle_bits, identity);
        if (decoded == IDENTITY_OK)
            result = IDENTITY_FILE_READ;
        else if (identity_decode(bytes.data, bytes.size, 0, identity) == IDENTITY_OK)
            result = IDENTITY_FILE_UNSOLVED;
        else
            error_set(error,
                      "identity: \"%.300s\": %s; restore a copy, or delete the file: the node then "
                      "creates a new identity, and all credits stay valid",
                      path, identity_result_text(decoded));
        break;
    case PRIVATE_FILE_FAILED:
        error_set(error, "identity: %s", reason.text);
        break;
    }
    secret_clear(&bytes);
    return result;
}

bool identity_file_write(const char *path, const struct identity *identity, struct error *error)
{
    struct error reason;
    uint8_t bytes[IDENTITY_KEY_FILE_SIZE];
    identity_encode(identity, bytes);
    bool is_written = private_file_write(path, bytes, sizeof(bytes), &reason);
    sodium_memzero(bytes, sizeof(bytes));
    return is_written || error_set(error, "identity: %s", reason.text);
}
