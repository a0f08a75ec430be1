#include "node/config/lender_keys.h"
#include <assert.h>
#include <string.h>
#include <strings.h>
#include "node/base/hex.h"
#include "node/base/plain_text.h"
#include "node/config/invitation_text.h"

// These words are copied with a key, from a file, a command or the output of `shoal dht`.
static bool is_label(struct text_span word)
{
    static const char *const labels[] = {"lender", "--lender", "seed", "--seed",
                                         "line",   "node",     "key"};
    size_t size = word.size - (word.at[word.size - 1] == ':');
    for (size_t i = 0; i < sizeof(labels) / sizeof(labels[0]); i++) {
        if (strlen(labels[i]) == size && strncasecmp(word.at, labels[i], size) == 0)
            return true;
    }
    return false;
}

static bool add_key(struct text_span word, struct config_list *lenders, struct error *wrong)
{
    uint8_t key[LENDER_KEY_SIZE];
    char item[CONFIG_TEXT_SIZE] = "";
    const char *slash = memrchr(word.at, '/', word.size);
    const char *digits = slash == NULL ? word.at : slash + 1;
    if (!hex_decode(digits, (size_t)(word.at + word.size - digits), key, sizeof(key))) {
        bool is_address = slash == NULL && (memchr(word.at, ':', word.size) != NULL ||
                                            memchr(word.at, '.', word.size) != NULL);
        return error_set(wrong, "%s",
                         is_address ? "has an address without a node key"
                                    : "has a word that is not a node key of 64 hex digits");
    }
    hex_encode(key, sizeof(key), item);
    for (size_t i = 0; i < lenders->count; i++) {
        if (strcmp(lenders->items[i], item) == 0)
            return true;
    }
    if (lenders->count == CONFIG_LIST_MAX)
        return error_set(wrong, "is one of more than %d items", CONFIG_LIST_MAX);
    memcpy(lenders->items[lenders->count++], item, sizeof(item));
    return true;
}

static bool add_words(const char *text, struct config_list *lenders, struct error *wrong)
{
    bool needs_key = false;
    for (struct text_span word; (word = plain_text_next_word(&text)).size > 0;) {
        needs_key = is_label(word);
        if (!needs_key && !add_key(word, lenders, wrong))
            return false;
    }
    return !needs_key || error_set(wrong, "ends without a node key");
}

bool lender_keys_read(const char *text, struct config_list *lenders, struct error *wrong)
{
    struct invitation invitation;
    struct error refusal;
    bool is_read;
    enum invitation_result result = invitation_text_read(text_span_of(text), &invitation, &refusal);
    if (result == INVITATION_ABSENT)
        is_read = add_words(text, lenders, wrong);
    else if (result == INVITATION_REFUSED)
        is_read = error_set(wrong, "cannot be read: %s", refusal.text);
    else if (invitation.maker[0] == '\0')
        is_read = error_set(wrong, "is an invitation of an earlier release, without a node key");
    else
        is_read = add_key(text_span_of(invitation.maker), lenders, wrong);
    invitation_clear(&invitation);
    return is_read;
}

size_t lender_keys_decode(const struct config *config,
                          uint8_t keys[CONFIG_LIST_MAX][LENDER_KEY_SIZE])
{
    for (size_t i = 0; i < config->lender.count; i++) {
        const char *item = config->lender.items[i];
        bool is_hex = hex_decode(item, strlen(item), keys[i], LENDER_KEY_SIZE);
        assert(is_hex);
    }
    return config->lender.count;
}
