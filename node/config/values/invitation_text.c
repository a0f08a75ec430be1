#include "node/config/values/invitation_text.h"
#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include "node/base/limits.h"
#include "node/base/memory.h"
#include "node/base/secret.h"
#include "node/coin/address.h"
#include "node/coin/bech32.h"
#include "node/config/values/text_file.h"

#define BEGINNING      INVITATION_PREFIX "1"
#define BEGINNING_SIZE (sizeof(BEGINNING) - 1)
#define BEGINNINGS_MAX 16 // at most this many occurrences of BEGINNING are examined in a text
// A run of this many bech32 characters is neither an ordinary word nor part of a path.
#define RUN_MIN 16
// Without the beginning, only a run that is longer than hashes in paths counts as an invitation.
#define HEADLESS_RUN_MIN 56
#define HIDDEN           "***"

// A text without what mail programs insert: its letters and digits in lower case, and a space for
// each character that ends an invitation.
struct squeezed_text {
    char *letters;
    bool *ends_word; // something was removed after this letter
    size_t size;
};

// The size of a blank or of ">" as quoted-printable or a URL writes it; 0 if there is none.
static size_t escape_size(struct text_span text)
{
    static const char *const codes[] = {"20", "09", "0A", "0D", "3E"};
    if (text.size < 3 || (text.at[0] != '=' && text.at[0] != '%'))
        return 0;
    for (size_t i = 0; i < sizeof(codes) / sizeof(codes[0]); i++) {
        if (strncasecmp(text.at + 1, codes[i], 2) == 0)
            return 3;
    }
    return 0;
}

// Line ends, marks of quotations and continued lines, hyphens, and invisible characters.
static bool is_inserted(uint32_t code)
{
    return utf8_is_blank(code) || utf8_is_hidden(code) || code == 0xad ||
           (code >= 0x2010 && code <= 0x2015) ||
           (code < 0x80 && strchr(">|=\\-", (int)code) != nullptr);
}

static struct squeezed_text squeeze(struct text_span text)
{
    struct squeezed_text out = {memory_new(text.size + 1, 1),
                                memory_new(text.size + 1, sizeof(bool)), 0};
    for (size_t size; text.size > 0; text.at += size, text.size -= size) {
        uint32_t code = ' ';
        size = escape_size(text);
        size = size > 0 ? size : utf8_read(text.at, text.size, &code);
        if (size == 0) { // not UTF-8; the checksum shows whether a letter is missing
            code = ' ';
            size = 1;
        }
        bool is_letter = code < 0x80 && isalnum((int)code);
        if (!is_letter && out.size > 0)
            out.ends_word[out.size - 1] = true;
        if (is_letter || !is_inserted(code))
            out.letters[out.size++] = (char)(is_letter ? tolower((int)code) : ' ');
    }
    if (out.size > 0)
        out.ends_word[out.size - 1] = true;
    return out;
}

static void squeezed_clear(struct squeezed_text *text)
{
    memory_free_secret(text->letters, text->size);
    free(text->ends_word);
}

// True if the text has `size_min` characters of the alphabet in a row, in one letter case, and
// these are neither the digits of a hash nor one repeated character.
static bool has_run(struct text_span text, size_t size_min)
{
    size_t run = 0;
    bool has_lower = false, has_upper = false, is_hex = true, is_repeated = true;
    for (size_t i = 0; i < text.size; i++) {
        unsigned char c = (unsigned char)text.at[i];
        if (bech32_value((char)c) < 0 || (has_lower && isupper(c)) || (has_upper && islower(c))) {
            run = 0;
            has_lower = has_upper = false;
            is_hex = is_repeated = true;
            continue;
        }
        has_lower = has_lower || islower(c);
        has_upper = has_upper || isupper(c);
        is_hex = is_hex && isxdigit(c);
        is_repeated = is_repeated && (run == 0 || text.at[i] == text.at[i - 1]);
        if (++run >= size_min && !is_hex && !is_repeated)
            return true;
    }
    return false;
}

// What follows a beginning: an invitation, and perhaps the rest of a sentence.
struct invitation_candidate {
    uint8_t values[INVITATION_VALUES_MAX]; // 0 for letters that the alphabet lacks
    const bool *ends_word;
    size_t count;
    size_t valid_count; // before the first such letter
    bool is_too_long;
};

static void read_candidate(const struct squeezed_text *text, size_t at,
                           struct invitation_candidate *candidate)
{
    *candidate = (struct invitation_candidate){.ends_word = text->ends_word + at};
    for (const char *c = text->letters + at; *c != '\0' && *c != ' '; c++) {
        int value = bech32_value(*c);
        bool is_valid = value >= 0 && candidate->valid_count == candidate->count;
        if (candidate->count == INVITATION_VALUES_MAX) {
            candidate->is_too_long = is_valid;
            return;
        }
        candidate->valid_count += is_valid;
        candidate->values[candidate->count++] = (uint8_t)(value < 0 ? 0 : value);
    }
}

// Distinguishes a wrong character from a missing one. Only with a wrong character do the
// invitation's fields still end where a word of the text ends.
static const char *describe_damage(const struct invitation_candidate *candidate)
{
    if (candidate->is_too_long)
        return "the invitation is too long: it has more than 1,023 characters; ask for a new one";
    for (size_t n = BECH32_CHECKSUM_SIZE + 1; n <= candidate->count; n++) {
        if (!candidate->ends_word[n - 1] ||
            !invitation_has_whole_fields(candidate->values, n - BECH32_CHECKSUM_SIZE))
            continue;
        return candidate->valid_count < n
                   ? "the invitation is mistyped: it has a character b, i, o or 1 after " BEGINNING
                     ", which invitations never have; copy all of it again"
                   : "the invitation is mistyped, or cut short (wrong checksum): copy all of it "
                     "again";
    }
    return "the invitation is cut short, or mistyped with a character missing or added (wrong "
           "checksum): copy all of it again, as one line or in quotes";
}

static enum invitation_result read_at(const struct squeezed_text *text, size_t at,
                                      struct invitation *invitation, struct error *error)
{
    struct invitation_candidate candidate;
    enum invitation_result result = INVITATION_REFUSED;
    read_candidate(text, at, &candidate);
    size_t end = bech32m_find_end(INVITATION_PREFIX, candidate.values, candidate.valid_count);
    // Each invitation that shoal writes begins with the type of the pool, "q".
    bool is_meant = (candidate.valid_count > 0 && text->letters[at] == 'q') ||
                    has_run((struct text_span){text->letters + at, candidate.count}, RUN_MIN);
    if (end > 0 &&
        invitation_decode(candidate.values, end - BECH32_CHECKSUM_SIZE, invitation, error))
        result = INVITATION_OK;
    else if (end == 0 && is_meant)
        error_set(error, "%s", describe_damage(&candidate));
    else if (end == 0)
        result = INVITATION_ABSENT;
    explicit_bzero(&candidate, sizeof(candidate));
    return result;
}

// A text may have the invitation twice, as a link does, or once whole and once cut short.
static enum invitation_result read_all(const struct squeezed_text *text,
                                       struct invitation *invitation, struct error *error)
{
    enum invitation_result best = INVITATION_ABSENT;
    struct invitation next;
    bool is_ambiguous = false;
    const char *at = text->letters;
    for (size_t i = 0; i < BEGINNINGS_MAX && (at = strstr(at, BEGINNING)) != nullptr; i++) {
        at += BEGINNING_SIZE;
        enum invitation_result result = read_at(text, (size_t)(at - text->letters), &next, error);
        if (result == INVITATION_OK && best == INVITATION_OK)
            is_ambiguous = is_ambiguous || !invitation_equal(invitation, &next);
        else if (result == INVITATION_OK)
            *invitation = next;
        if (result != INVITATION_ABSENT && best != INVITATION_OK)
            best = result;
    }
    invitation_clear(&next);
    if (is_ambiguous)
        error_set(error, "the text has two different invitations: use one");
    return is_ambiguous ? INVITATION_REFUSED : best;
}

enum invitation_result invitation_text_read(struct text_span text, struct invitation *invitation,
                                            struct error *error)
{
    struct squeezed_text squeezed = squeeze(text);
    memset(invitation, 0, sizeof(*invitation));
    enum invitation_result result = read_all(&squeezed, invitation, error);
    bool is_headless =
        result == INVITATION_ABSENT &&
        has_run((struct text_span){squeezed.letters, squeezed.size}, HEADLESS_RUN_MIN);
    if (result == INVITATION_ABSENT)
        error_set(error, "%s",
                  is_headless ? "the invitation is mistyped or cut short at its beginning, which "
                                "must be " BEGINNING ": copy all of it again"
                              : "this is not an invitation, which is one long word that begins "
                                "with " BEGINNING);
    squeezed_clear(&squeezed);
    return is_headless ? INVITATION_REFUSED : result;
}

static enum invitation_result read_file(const char *path, struct invitation *invitation,
                                        struct error *error)
{
    static const char pool_key[] = "anchor_header"; // each pool file has it
    struct error ignored;                           // the reader of pool files reports it
    enum invitation_result result = INVITATION_ABSENT;
    struct buffer text = buffer_init(2 * LIMIT_POOL_FILE_SIZE);
    if (text_file_read(path, LIMIT_POOL_FILE_SIZE, &text, &ignored) && text.size > 0 &&
        memmem(text.data, text.size, pool_key, sizeof(pool_key) - 1) == nullptr)
        result = invitation_text_read((struct text_span){(const char *)text.data, text.size},
                                      invitation, error);
    secret_clear(&text);
    return result;
}

enum invitation_result invitation_text_read_value(const char *value, struct invitation *invitation,
                                                  struct error *error)
{
    struct stat status;
    memset(invitation, 0, sizeof(*invitation));
    error_set(error, "this is not an invitation");
    if (stat(value, &status) != 0)
        return invitation_text_read(text_span_of(value), invitation, error);
    // A pipe can be read only once, which is left to the reader of pool files.
    return S_ISREG(status.st_mode) ? read_file(value, invitation, error) : INVITATION_ABSENT;
}

// Payout addresses use the same alphabet, and messages must show them. `prefixed` begins with the
// word before, if a colon joins the two.
static bool must_hide(struct text_span word, struct text_span prefixed)
{
    const char *one = memchr(word.at, '1', word.size < BEGINNING_SIZE ? word.size : BEGINNING_SIZE);
    if (!has_run(word, RUN_MIN))
        return false;
    return word.size >= ADDRESS_SIZE_MAX || strncasecmp(word.at, BEGINNING, BEGINNING_SIZE) == 0 ||
           (one == nullptr && address_find_coin(prefixed.at, prefixed.size) == nullptr);
}

// The word that ends at `end`, with the letters and the colon before it if there are any.
static struct text_span with_prefix(const char *message, const char *word, const char *end)
{
    if (word > message && word[-1] == ':') {
        word--;
        while (word > message && isalpha((unsigned char)word[-1]))
            word--;
    }
    return (struct text_span){word, (size_t)(end - word)};
}

void invitation_text_hide(char *message, size_t capacity)
{
    static const char note[] = "; " HIDDEN " seems to be an invitation or a part of one: it "
                               "belongs in pool, as one line or in quotes";
    char *out = message;
    bool is_changed = false;
    for (const char *at = message; *at != '\0';) {
        struct text_span word = {at, 0};
        while (isalnum((unsigned char)at[word.size]))
            word.size++;
        word.size += word.size == 0;
        at += word.size;
        memmove(out, word.at, word.size);
        word.at = out;
        if (must_hide(word, with_prefix(message, out, out + word.size))) {
            word.size = strlen(HIDDEN);
            memcpy(out, HIDDEN, word.size);
            is_changed = true;
        }
        out += word.size;
    }
    explicit_bzero(out, strlen(out));
    if (is_changed && (size_t)(out - message) + sizeof(note) <= capacity)
        memcpy(out, note, sizeof(note));
}
