// The key `lender`: the nodes whose block templates the owner trusts. A lender is named by its node
// id, the hash of its public signing key, because each connection proves that id. No connection
// proves the key of a seed line, which any node could copy into its own record.
#include <string.h>
#include <strings.h>
#include "node/base/encoding/hash.h"
#include "node/base/encoding/hex.h"
#include "node/base/encoding/plain_text.h"
#include "node/config/check.h"
#include "node/config/values/invitation_text.h"

#define SHORT_ID_SIZE 12 // hex digits in the list of peers

// These words are copied with an id, from a file, a command or the output of `shoal dht`.
static bool is_label(struct text_span word)
{
    static const char *const labels[] = {"lender",  "--lender", "node", "id",
                                         "node_id", "seed",     "line", ""};
    size_t size = word.size - (word.at[word.size - 1] == ':');
    for (size_t i = 0; i < sizeof(labels) / sizeof(labels[0]); i++) {
        if (strlen(labels[i]) == size && strncasecmp(word.at, labels[i], size) == 0)
            return true;
    }
    return false;
}

// An id may come with the marks of a sentence or a chat, or with an address, as in ID@HOST:PORT.
static bool read_id(struct text_span word, struct hash256 *id)
{
    const char *at = memchr(word.at, '@', word.size);
    const char *begin = word.at, *end = at != nullptr ? at : word.at + word.size;
    while (begin < end && strchr("<[(`", *begin) != nullptr)
        begin++;
    while (end > begin && strchr(">])`.", end[-1]) != nullptr)
        end--;
    return hex_decode(begin, (size_t)(end - begin), id->bytes, sizeof(id->bytes));
}

static bool add_id(const struct hash256 *id, struct config_list *lenders, struct error *wrong)
{
    char item[CONFIG_TEXT_SIZE] = "";
    hash_to_hex(id, item);
    for (size_t i = 0; i < lenders->count; i++) {
        if (strcmp(lenders->items[i], item) == 0)
            return true;
    }
    if (lenders->count == CONFIG_LIST_MAX)
        return error_set(wrong, "is one of more than %d items", CONFIG_LIST_MAX);
    memcpy(lenders->items[lenders->count++], item, sizeof(item));
    return true;
}

static bool add_maker(struct text_span text, struct config_list *lenders, struct error *wrong)
{
    struct invitation invitation;
    struct error refusal;
    struct hash256 id;
    enum invitation_result result = invitation_text_read(text, &invitation, &refusal);
    bool has_maker = result == INVITATION_OK && hash_from_hex(&id, invitation.maker);
    invitation_clear(&invitation);
    if (has_maker)
        return add_id(&id, lenders, wrong);
    if (result == INVITATION_OK)
        return error_set(wrong, "is an invitation of an earlier release, without a node id");
    if (result == INVITATION_REFUSED)
        return error_set(wrong, "cannot be read: %s", refusal.text);
    return error_set(
        wrong, "%s",
        memchr(text.at, '.', text.size) != nullptr || memchr(text.at, ':', text.size) != nullptr
            ? "is an address or a seed line, which does not contain the node id"
            : "has a word that is not a whole node id of 64 hex digits, nor an invitation");
}

// True if the text is one invitation, perhaps wrapped or inside a mail, and has nothing like an id.
// Among other words, hex digits may or may not be meant as a lender.
static bool is_one_invitation(const char *text)
{
    struct invitation invitation;
    struct error ignored;
    bool is_one = invitation_text_read(text_span_of(text), &invitation, &ignored) == INVITATION_OK;
    invitation_clear(&invitation);
    for (struct text_span word; is_one && (word = plain_text_next_word(&text)).size > 0;)
        is_one = word.size < SHORT_ID_SIZE || strspn(word.at, "0123456789abcdefABCDEF") < word.size;
    return is_one;
}

bool config_read_lenders(const char *text, struct config_list *lenders, struct error *wrong)
{
    if (is_one_invitation(text))
        return add_maker(text_span_of(text), lenders, wrong);
    bool needs_id = false;
    for (struct text_span word; (word = plain_text_next_word(&text)).size > 0;) {
        struct hash256 id;
        needs_id = is_label(word);
        if (needs_id)
            continue;
        bool is_id = read_id(word, &id);
        if (!(is_id ? add_id(&id, lenders, wrong) : add_maker(word, lenders, wrong)))
            return false;
    }
    return !needs_id || error_set(wrong, "ends without a node id");
}
