#include "node/cli/command/block.h"
#include <inttypes.h>
#include <string.h>
#include "node/base/text/typed_number.h"

#define FOUND_MAX 500 // the limit of the document "blocks"

bool command_block_read(const char *text, struct command_block *block)
{
    double height;
    *block = (struct command_block){.height = 0};
    if (strspn(text, "0123456789abcdefABCDEF") == 64 && text[64] == '\0') {
        memcpy(block->hash, text, sizeof(block->hash));
        return true;
    }
    if (!typed_number_read_count(text_span_of(text), &height) || height > UINT32_MAX)
        return false;
    block->height = (int64_t)height;
    return true;
}

// Sets block->hash from the list's block at block->height. Fails if two different blocks have that
// height.
static bool take_from(struct json_value list, struct command_block *block, struct error *error)
{
    for (struct json_value row = json_first(list); json_exists(row); row = json_next(row)) {
        char hash[COMMAND_BLOCK_HASH_SIZE];
        int64_t height;
        if (!json_to_i64(json_get(row, "height"), &height) || height != block->height ||
            !json_to_text(json_get(row, "id"), hash, sizeof(hash)))
            continue;
        if (block->hash[0] != '\0' && strcmp(block->hash, hash) != 0)
            return error_set(error, "several blocks have this height; name one: %s or %s",
                             block->hash, hash);
        memcpy(block->hash, hash, sizeof(hash));
    }
    return true;
}

static bool take_answer(struct node_client *client, struct command_block *block,
                        struct error *error)
{
    struct json *json = node_client_answer(client, error);
    if (json == nullptr)
        return false;
    struct json_value root = json_root(json);
    bool is_good = take_from(json_get(root, "blocks"), block, error) &&
                   take_from(json_get(json_get(root, "aux"), "blocks"), block, error);
    json_free(json);
    return is_good;
}

static bool take_pool_blocks(struct node_client *client, const char *coin,
                             struct command_block *block, struct error *error)
{
    struct json_writer *request = node_client_request(client, "payouts_history");
    json_write_text(request, "coin", coin);
    json_write_i64(request, "from", block->height);
    json_write_u64(request, "limit", 1);
    return take_answer(client, block, error);
}

static bool has_aux_chain(struct node_client *client)
{
    struct error ignored; // the next request fails in the same way
    struct json *status = node_client_get(client, "status", &ignored);
    bool has_aux = status != nullptr &&
                   json_is_text(json_get(json_get(json_root(status), "pool"), "aux_chain"));
    json_free(status);
    return has_aux;
}

bool command_block_resolve(struct command_block *block, struct node_client *client,
                           struct error *error)
{
    if (block->hash[0] != '\0')
        return true;
    if ((has_aux_chain(client) && !take_pool_blocks(client, "aux", block, error)) ||
        !take_pool_blocks(client, "own", block, error))
        return false;
    // Solo blocks and rejected ones are only among those found here.
    json_write_u64(node_client_request(client, "blocks"), "limit", FOUND_MAX);
    if (!take_answer(client, block, error))
        return false;
    return block->hash[0] != '\0' ||
           error_set(error,
                     "no block of this pool has the height %" PRId64
                     ": \"shoal blocks\" lists the newest; an old one may need its hash",
                     block->height);
}
