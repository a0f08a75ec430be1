#include "stratum/login/fields.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>
#include "node/coin/address_typed.h"
#include "node/coin/cashaddr.h"
#include "stratum/login/option_guess.h"
#include "stratum/login/option_text.h"

#define SOLO_PREFIX    "solo:"
#define SHOWN_SIZE_MAX 24 // of a key, value or word in the list of ignored options
#define ENTRY_SIZE     (2 * SHOWN_SIZE_MAX + 2)
#define NOWHERE        SIZE_MAX

enum key { KEY_UNKNOWN, KEY_FIXED, KEY_START, KEY_MIN, KEY_TEAM, KEY_SOLO, KEY_MODE, KEY_AUX };

// What one field, the user name or the password, says about the mode.
struct mode {
    bool is_solo, is_pool;
    uint8_t percent; // 0: none given
};

struct parser {
    const struct chain_params *chain; // as in struct login_chains
    const struct aux_chain *aux;
    struct login_fields *out;
    // Of the field that is being read.
    bool is_password;
    struct login_cut cut;
    struct mode mode;
    bool has_cut_solo;
    bool has_option;     // The field has an option or "x", so a password is more than a secret.
    bool has_secret;     // a word of the password that is not understood
    bool follows_secret; // such a word is the previous item, as in "p@ss" and "abc+123"
};

static bool has_entry(const char *list, const char *entry, size_t size)
{
    for (const char *at = list; *at != '\0'; at += strspn(at, ", ")) {
        size_t other = strcspn(at, ",");
        if (other == size && memcmp(at, entry, size) == 0)
            return true;
        at += other;
    }
    return false;
}

void login_fields_add_ignored(char list[MINER_OPTIONS_IGNORED_SIZE], const char *entries)
{
    static const char more[] = "...";
    for (const char *at = entries; *at != '\0'; at += strspn(at, ", ")) {
        size_t size = strcspn(at, ","), used = strlen(list);
        bool fits = used + size + 2 * strlen(", ") + sizeof(more) <= MINER_OPTIONS_IGNORED_SIZE;
        if (!has_entry(list, at, size) && !has_entry(list, more, strlen(more)))
            snprintf(list + used, MINER_OPTIONS_IGNORED_SIZE - used, "%s%.*s", used > 0 ? ", " : "",
                     (int)(fits ? size : strlen(more)), fits ? at : more);
        at += size;
    }
}

// Lists a word, or a key with its value.
static void list_ignored(struct parser *parser, struct text_span word,
                         const struct text_span *value)
{
    char entry[ENTRY_SIZE + USER_NAME_SLACK];
    struct buffer out = buffer_init_fixed(entry, sizeof(entry) - 1);
    user_name_write_safe(word, SHOWN_SIZE_MAX, &out);
    if (value != nullptr) {
        write_u8(&out, '=');
        user_name_write_safe(value->size <= SHOWN_SIZE_MAX ? *value : text_span_of("..."),
                             SHOWN_SIZE_MAX, &out);
    }
    entry[out.size] = '\0';
    login_fields_add_ignored(parser->out->ignored, entry);
}

static void list_replaced(struct parser *parser, const char *key, double number)
{
    char entry[ENTRY_SIZE];
    snprintf(entry, sizeof(entry), "%s=%.10g", key, number);
    login_fields_add_ignored(parser->out->ignored, entry);
}

static void fail(struct parser *parser, enum login_fields_fault fault)
{
    if (parser->out->fault == LOGIN_FIELDS_OK)
        parser->out->fault = fault;
}

// Refuses text without effect if it may have been meant to change who is paid.
static void check_unused(struct parser *parser, struct text_span text)
{
    if (option_guess_has_address(text))
        fail(parser, LOGIN_FIELDS_SECOND_ADDRESS);
    else if (option_guess_has_solo(text))
        fail(parser, LOGIN_FIELDS_UNCLEAR_SOLO);
}

static enum key key_of(const struct aux_chain *aux, const struct option_item *item)
{
    static const struct {
        const char *word;
        enum key key;
    } keys[] = {{"d", KEY_FIXED},   {"diff", KEY_FIXED}, {"sd", KEY_START}, {"md", KEY_MIN},
                {"team", KEY_TEAM}, {"solo", KEY_SOLO},  {"m", KEY_MODE},   {"mode", KEY_MODE}};
    if (item->sign == '\0')
        return option_text_is(item->key, "solo") ? KEY_SOLO : KEY_UNKNOWN;
    for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++) {
        if (option_text_is(item->key, keys[i].word))
            return keys[i].key;
    }
    return aux != nullptr && option_text_is(item->key, aux->password_key) ? KEY_AUX : KEY_UNKNOWN;
}

// True for "key=value". Base64 also has '=', at its end.
static bool is_pair(const struct option_item *item)
{
    return item->sign == '=' && item->key.size > 0 && item->key.size <= SHOWN_SIZE_MAX &&
           item->value.size > 0 && item->value.at[0] != '=';
}

// True for "@reef", but not for the end of an e-mail address.
static bool is_team(const struct option_item *item)
{
    struct team team;
    return item->has_at && team_from_text(item->body.at, item->body.size, &team) &&
           !option_guess_is_domain(item->suffix);
}

static bool is_address(struct text_span text, struct address_typed *address)
{
    address_typed_read(nullptr, text.at, text.size, address);
    return option_guess_has_address(text_span_of(address->text));
}

// True for the address of the user name, in any of its forms.
static bool is_payout(const struct parser *parser, const struct address_typed *address)
{
    const struct user_name *name = &parser->out->name;
    struct script payout, other;
    if (address->size > 0 && address->size == name->address_size &&
        strncasecmp(address->text, name->text, address->size) == 0)
        return true;
    const struct chain_params *coin = address_find_coin(name->text, name->address_size);
    return coin != nullptr &&
           address_decode(coin, name->text, name->address_size, &payout) == ADDRESS_OK &&
           address_decode(coin, address->text, address->size, &other) == ADDRESS_OK &&
           script_equal(&payout, &other);
}

static void check_remainder(struct parser *parser, struct text_span text,
                            const struct address_typed *address)
{
    check_unused(parser,
                 (struct text_span){text.at + address->remainder, text.size - address->remainder});
}

// The readers of values return false if the value is invalid.

static bool read_difficulty(struct parser *parser, const char *key, struct text_span value,
                            double *difficulty)
{
    struct line_value text = {.kind = LINE_TEXT, .text = value.at, .size = (uint32_t)value.size};
    double number;
    if (!line_to_double(&text, &number) || !difficulty_is_sane(number))
        return false;
    if (*difficulty > 0 && *difficulty != number)
        list_replaced(parser, key, *difficulty);
    *difficulty = number;
    return true;
}

static bool read_team(struct parser *parser, struct text_span value)
{
    struct team *team = &parser->out->options.team, before = *team;
    struct text_span replaced = text_span_of(before.name);
    bool is_valid = team_from_text(value.at, value.size, team);
    if (replaced.size > 0 && strcmp(before.name, team->name) != 0)
        list_ignored(parser, text_span_of("team"), &replaced);
    if (!is_valid)
        parser->out->bad_team_in = parser->is_password ? "password" : "user name";
    return is_valid && !option_guess_has_solo(value);
}

// "solo", "solo=20", "solo=20%", or "solo:" with the payout address.
static bool read_solo(struct parser *parser, const struct option_item *item)
{
    struct text_span value = item->value;
    struct address_typed address;
    unsigned percent = 0;
    size_t digits = 0;
    parser->mode.is_solo = true;
    if (item->sign == '\0' || (is_address(value, &address) && is_payout(parser, &address)))
        return true;
    while (digits < value.size && digits < 4 && value.at[digits] >= '0' && value.at[digits] <= '9')
        percent = 10 * percent + (unsigned)(value.at[digits++] - '0');
    size_t end = digits + (digits < value.size && value.at[digits] == '%' ? 1 : 0);
    if (percent < 1 || percent > 100 || end != value.size)
        return false;
    if (parser->mode.percent != 0 && parser->mode.percent != percent)
        fail(parser, LOGIN_FIELDS_TWO_MODES);
    parser->mode.percent = (uint8_t)percent;
    return true;
}

// Other pools choose among their payout schemes by "m=". Here, every scheme that shares rewards
// means mining for the pool.
static bool read_mode(struct parser *parser, struct text_span value)
{
    static const char *const shared[] = {"pool", "shared", "pplns", "prop", "pps", "fpps"};
    bool is_solo = option_text_is(value, "solo"), is_pool = false;
    for (size_t i = 0; i < sizeof(shared) / sizeof(shared[0]); i++)
        is_pool |= option_text_is(value, shared[i]);
    parser->mode.is_solo |= is_solo;
    parser->mode.is_pool |= is_pool;
    if (!is_solo && !is_pool)
        fail(parser, LOGIN_FIELDS_UNCLEAR_SOLO);
    return true;
}

static bool read_aux(struct parser *parser, struct text_span value)
{
    char *aux = parser->out->aux;
    struct address_typed address;
    address_typed_read(&parser->aux->params, value.at, value.size, &address);
    check_remainder(parser, value, &address);
    if (address.size == 0)
        return false;
    bool is_same = strcasecmp(aux, "none") == 0 ? strcasecmp(address.text, "none") == 0
                                                : strcmp(address.text, aux) == 0;
    if (aux[0] == '\0')
        memcpy(aux, address.text, sizeof(address.text));
    else if (!is_same)
        fail(parser, LOGIN_FIELDS_SECOND_ADDRESS);
    return true;
}

// An address needs no key if it is the payout address again, or one of the auxiliary chain.
static bool read_address(struct parser *parser, struct text_span text)
{
    struct address_typed address;
    struct script script;
    if (!is_address(text, &address))
        return false;
    if (is_payout(parser, &address)) {
        check_remainder(parser, text, &address);
        return true;
    }
    return parser->aux != nullptr &&
           address_decode(&parser->aux->params, address.text, address.size, &script) ==
               ADDRESS_OK &&
           read_aux(parser, text);
}

// True for a password such as "@dmin123". It may be a secret, and team names are public for good.
static bool is_whole_password(const struct parser *parser, const struct option_item *item)
{
    return parser->is_password && item->begin == 0 && item->whole.at[item->whole.size] == '\0';
}

// "@reef", "+1024" or an address.
static bool read_word(struct parser *parser, const struct option_item *item)
{
    if (read_address(parser, item->body))
        return true;
    if (parser->follows_secret)
        return false;
    if (item->has_at && is_whole_password(parser, item)) {
        login_fields_add_ignored(parser->out->ignored, "(@ in the password: write team=)");
        return false;
    }
    if (item->has_at)
        return is_team(item) && read_team(parser, item->body);
    return item->has_plus && read_difficulty(parser, "d", item->body, &parser->out->options.fixed);
}

static bool read_item(struct parser *parser, const struct option_item *item)
{
    struct miner_options *options = &parser->out->options;
    switch (key_of(parser->aux, item)) {
    case KEY_FIXED:
        return read_difficulty(parser, "d", item->value, &options->fixed);
    case KEY_START:
        return read_difficulty(parser, "sd", item->value, &options->start);
    case KEY_MIN:
        return read_difficulty(parser, "md", item->value, &options->min);
    case KEY_TEAM:
        return read_team(parser, item->value);
    case KEY_SOLO:
        return read_solo(parser, item);
    case KEY_MODE:
        return read_mode(parser, item->value);
    case KEY_AUX:
        return read_aux(parser, item->value);
    case KEY_UNKNOWN:
        break;
    }
    return read_word(parser, item);
}

// What people enter because a field must not be empty, and the end of "solo=20 %".
static bool is_filler(struct text_span word)
{
    static const char *const fillers[] = {"", "x", "123", "password", "anything", "%"};
    for (size_t i = 0; i < sizeof(fillers) / sizeof(fillers[0]); i++) {
        if (option_text_is(word, fillers[i]))
            return true;
    }
    return false;
}

// Handles an item without effect. Returns true if it is a word that may be part of a secret.
static bool ignore_item(struct parser *parser, const struct option_item *item)
{
    struct text_span hidden = text_span_of("...");
    check_unused(parser, item->body);
    if (option_guess_is_near_solo(item->key) && !parser->follows_secret)
        fail(parser, LOGIN_FIELDS_UNCLEAR_SOLO);
    if (key_of(parser->aux, item) != KEY_UNKNOWN) {
        list_ignored(parser, item->key, &item->value);
    } else if (is_pair(item)) {
        list_ignored(parser, item->key, &hidden);
    } else if (parser->is_password) {
        parser->has_secret |= !is_filler(item->body);
        return !option_text_is(item->body, "x");
    } else if (item->has_at) {
        parser->out->bad_team_in = "user name";
        list_ignored(parser, text_span_of("team"), &item->whole);
    } else if (!is_filler(item->body)) {
        list_ignored(parser, item->body.size <= SHOWN_SIZE_MAX ? item->body : hidden, nullptr);
    }
    return false;
}

// Applies the mode of a field to that of the fields before.
static void set_mode(struct parser *parser)
{
    struct login_fields *out = parser->out;
    struct mode mode = parser->mode;
    uint8_t before = out->options.solo_percent;
    uint8_t percent = !mode.is_solo ? 0 : mode.percent > 0 ? mode.percent : 100;
    if (!mode.is_solo && !mode.is_pool)
        return;
    if ((mode.is_solo && mode.is_pool) || (out->has_mode && (before > 0) != mode.is_solo))
        fail(parser, LOGIN_FIELDS_TWO_MODES);
    if (before > 0 && before != percent)
        list_replaced(parser, "solo", before);
    out->has_mode = true;
    out->options.solo_percent = percent;
}

// True if a cut may have shortened the item itself. "d=1." can be the beginning of "d=1.5".
static bool is_at_cut(const struct parser *parser, const struct option_text *text,
                      const struct option_item *item)
{
    return parser->cut.is_likely && item->end == text->size && item->suffix.size <= 1;
}

// True for "so", "solo" and "solo=2", which can all be the beginning of "solo=20".
static bool is_open_solo(const struct parser *parser, const struct option_item *item)
{
    if (item->suffix.size > 0)
        return false;
    if (item->sign == '\0')
        return item->key.size >= 2 && strncasecmp(item->key.at, "solo", item->key.size) == 0;
    return key_of(parser->aux, item) == KEY_SOLO && parser->mode.percent <= 10 &&
           item->value.size == strspn(item->value.at, "0123456789");
}

// Reads an item that the firmware may have truncated. A team or difficulty that may be incomplete
// is ignored: a wrong team would be public for good, and "d=1" cut from "d=1024" would flood the
// node. Neither changes the payee, so the login succeeds. A truncated address fails its checksum.
static bool read_cut_item(struct parser *parser, const struct option_item *item)
{
    const struct login_fields before = *parser->out;
    const struct miner_options *old = &before.options, *read = &parser->out->options;
    bool is_valid = read_item(parser, item);
    bool is_open_team = strcmp(read->team.name, old->team.name) != 0 && item->suffix.size == 0 &&
                        strlen(read->team.name) < sizeof(read->team.name) - 1;
    parser->has_cut_solo = is_open_solo(parser, item);
    if (is_valid && (is_open_team || read->fixed != old->fixed || read->start != old->start ||
                     read->min != old->min)) {
        *parser->out = before;
        list_ignored(parser, item->body, nullptr);
    }
    return is_valid;
}

static void read_options(struct parser *parser, const struct option_text *text, size_t begin)
{
    struct option_item item = {.end = begin};
    bool is_secret = false;
    while (option_text_next(text, &item)) {
        parser->follows_secret = is_secret && !item.has_comma && (item.has_at || item.has_plus);
        bool is_valid = is_at_cut(parser, text, &item) ? read_cut_item(parser, &item)
                                                       : read_item(parser, &item);
        is_secret = !is_valid && ignore_item(parser, &item);
        parser->has_option |= !is_secret;
        // In a user name, the suffix is part of the worker name, unless a dot was typed for a
        // comma.
        if (parser->is_password) {
            check_unused(parser, item.suffix);
            parser->has_secret |= memchr(item.suffix.at, '=', item.suffix.size) != nullptr;
        } else if (option_text_is(item.suffix, ".solo") && !parser->mode.is_solo) {
            fail(parser, LOGIN_FIELDS_UNCLEAR_SOLO);
        }
    }
    if (parser->has_secret && parser->has_option)
        login_fields_add_ignored(parser->out->ignored, "(a word of the password)");
    set_mode(parser);
}

// True if an item after a space, comma or '@' cannot be part of a worker name.
static bool is_option(const struct aux_chain *aux, const struct option_item *item)
{
    if (key_of(aux, item) != KEY_UNKNOWN || is_pair(item) || option_guess_has_address(item->body))
        return true;
    return ((item->has_comma || item->has_at) && option_guess_has_solo(item->body)) ||
           (item->has_comma && option_guess_is_near_solo(item->key));
}

// The parts of a user name, as offsets.
struct name_parts {
    size_t begin;   // of the address
    size_t comma;   // of the separators before a second address; NOWHERE if there is none
    size_t second;  // of that address
    size_t options; // the end of the text if there are none
    size_t at_sign; // of a last item "@text" that is no team; NOWHERE if there is none
};

// True if this item is in the place of the second address of "ADDRESS,ADDRESS.rig".
static bool is_second_address(const struct option_text *text, const struct name_parts *parts,
                              const struct aux_chain *aux, const struct option_item *item)
{
    struct address_typed address;
    if (aux == nullptr || !item->has_comma || item->has_plus || item->has_at ||
        parts->comma != NOWHERE)
        return false;
    address_typed_read(nullptr, text->plain + parts->begin, item->begin - parts->begin, &address);
    if (address.separator != '\0')
        return false;
    if (key_of(aux, item) != KEY_UNKNOWN)
        return false;
    return item->sign != '=' ? item->body.size > SHOWN_SIZE_MAX || !is_option(aux, item)
                             : !is_pair(item);
}

// True if the text is the prefix of a CashAddr with its colon, and nothing more.
static bool is_prefix(struct text_span text)
{
    return text.size > 0 && text.at[text.size - 1] == ':' &&
           address_find_coin(text.at, text.size) != nullptr;
}

// Options begin at a '+' or at the first item that is an option. Worker names can contain the other
// separators: "rack 1,left", "me@example.com".
static struct name_parts find_parts(const struct option_text *text, const struct aux_chain *aux)
{
    bool has_prefix = strncasecmp(text->plain, SOLO_PREFIX, strlen(SOLO_PREFIX)) == 0;
    struct name_parts parts = {
        .begin = has_prefix ? strlen(SOLO_PREFIX) : 0, .comma = NOWHERE, .at_sign = NOWHERE};
    struct option_item item = {.end = parts.begin};
    size_t team = NOWHERE;  // the previous item, if it is a team
    size_t first = NOWHERE; // where options begin if a later item is one
    bool is_found = false;
    (void)option_text_next(text, &item);
    if (is_prefix(item.whole)) // "bitcoincash: q..."
        (void)option_text_next(text, &item);
    while (option_text_next(text, &item) && !item.has_plus) {
        if (is_second_address(text, &parts, aux, &item)) {
            parts.comma = item.begin;
            parts.second = (size_t)(item.body.at - text->plain);
            continue;
        }
        is_found = is_option(aux, &item) || (team != NOWHERE && item.has_comma);
        if (is_found)
            break;
        if (first == NOWHERE && (item.has_comma || is_team(&item)))
            first = item.begin;
        team = is_team(&item) ? item.begin : NOWHERE;
        if (item.has_at)
            parts.at_sign = option_guess_is_domain(item.suffix) ? NOWHERE : item.begin;
    }
    if (is_found)
        parts.options = first != NOWHERE ? first : item.begin;
    else
        parts.options = team != NOWHERE ? team : item.has_plus ? item.begin : text->size;
    parts.at_sign = parts.at_sign < parts.options ? parts.at_sign : NOWHERE;
    return parts;
}

static void write_typed(const struct option_text *text, size_t begin, size_t end,
                        struct buffer *out)
{
    struct text_span typed = option_text_typed(text, begin, end);
    write_bytes(out, typed.at, typed.size);
}

// Joins the name before the options with what proxies have appended to them. `joined` has the size
// of a typed text. Returns the worker name in it.
static struct text_span read_name(struct parser *parser, const struct option_text *text,
                                  const struct name_parts *parts, char *joined)
{
    struct option_item item = {.end = parts->options};
    struct buffer out = buffer_init_fixed(joined, sizeof(text->typed));
    if (parts->comma != NOWHERE) {
        write_typed(text, parts->begin, parts->comma, &out);
        write_u8(&out, ',');
    }
    write_typed(text, parts->comma != NOWHERE ? parts->second : parts->begin, parts->options, &out);
    while (option_text_next(text, &item)) {
        if (item.suffix.size > 1 && (!item.has_at || !option_guess_is_domain(item.suffix)))
            write_typed(text, item.end - item.suffix.size, item.end, &out);
    }
    return user_name_read((struct text_span){joined, out.size},
                          (struct login_chains){parser->chain, parser->aux}, &parser->out->name,
                          parser->out->aux);
}

// A worker that is named solo mines for the pool, and its page says so. A name that looks like an
// option after a wrong separator is refused: "ADDRESS.m=solo", "ADDRESS.rig:solo".
static void check_worker(struct parser *parser, struct text_span worker)
{
    bool has_sign = false;
    struct text_span prefix = {worker.at, cashaddr_prefix_size(worker.at, worker.size)};
    for (size_t i = is_prefix(prefix) ? prefix.size : 0; i < worker.size; i++)
        has_sign |= worker.at[i] != '\0' && strchr("=:/#&|?", worker.at[i]) != nullptr;
    if (option_guess_has_address(worker)) {
        if (has_sign)
            fail(parser, LOGIN_FIELDS_SECOND_ADDRESS);
        else if (parser->out->aux[0] == '\0')
            login_fields_add_ignored(parser->out->ignored, "(an address as worker name)");
    } else if (option_guess_has_solo(worker) && !parser->out->has_mode) {
        if (has_sign)
            fail(parser, LOGIN_FIELDS_UNCLEAR_SOLO);
        login_fields_add_ignored(parser->out->ignored, "(solo as worker name)");
    }
}

// True for "ADDRESS.Han Solo", where only the miner knows whether the word belongs to the name.
static bool has_spaced_solo(const struct option_text *text, const struct aux_chain *aux)
{
    struct option_item item = {.end = find_parts(text, aux).options};
    return option_text_next(text, &item) && !item.has_plus && !item.has_comma && !item.has_at &&
           option_text_is(item.key, "solo") && (item.sign == '\0' || item.sign == ' ');
}

// Returns the worker name as typed, in `joined`.
static struct text_span read_user(struct parser *parser, const struct option_text *text,
                                  char *joined)
{
    memset(parser->out, 0, sizeof(*parser->out));
    struct name_parts parts = find_parts(text, parser->aux);
    struct text_span worker = read_name(parser, text, &parts, joined);
    if (parts.at_sign != NOWHERE) {
        struct option_item item = {.end = parts.at_sign};
        (void)option_text_next(text, &item);
        struct text_span team = {item.whole.at,
                                 (size_t)(text->plain + parts.options - item.whole.at)};
        parser->out->bad_team_in = "user name";
        list_ignored(parser, text_span_of("team"), &team);
    }
    parser->mode.is_solo = parts.begin > 0;
    read_options(parser, text, parts.options);
    return worker;
}

void login_fields_parse_name(const struct line_value *user, const struct aux_chain *aux,
                             struct login_fields *fields)
{
    struct option_text text;
    char joined[sizeof(text.typed)];
    option_text_read(user, &text);
    read_user(&(struct parser){.aux = aux, .out = fields}, &text, joined);
}

// Whole options may be missing after a cut. This entry comes first, so that a full list has it.
// The size of a password that is only a secret stays private.
static void list_cut(const struct parser *parser)
{
    char list[MINER_OPTIONS_IGNORED_SIZE];
    bool is_likely_name = parser->cut.is_likely && !parser->is_password;
    if (parser->cut.size == 0 || (!parser->has_option && !is_likely_name))
        return;
    snprintf(list, sizeof(list), "(%s may be cut off)",
             parser->is_password ? "password" : "user name");
    login_fields_add_ignored(list, parser->out->ignored);
    memcpy(parser->out->ignored, list, strlen(list) + 1);
}

void login_fields_parse(const struct line_value *user, const struct line_value *password,
                        struct login_chains chains, struct login_cuts cuts,
                        struct login_fields *fields)
{
    const struct aux_chain *aux = chains.aux;
    static const struct line_value absent = {.kind = LINE_ABSENT};
    struct option_text name, text;
    char joined[sizeof(name.typed)];
    struct parser parser = {.chain = chains.own, .aux = aux, .out = fields, .cut = cuts.user};
    option_text_read(user, &name);
    option_text_read(password != nullptr ? password : &absent, &text);
    struct text_span worker = read_user(&parser, &name, joined);
    bool has_cut_solo = parser.has_cut_solo;
    list_cut(&parser);
    parser = (struct parser){.aux = aux, .out = fields, .is_password = true, .cut = cuts.password};
    if (strcmp(name.plain, text.plain) != 0) // some owners fill both fields alike
        read_options(&parser, &text, 0);
    list_cut(&parser);
    if (parser.has_cut_solo || (has_cut_solo && !parser.mode.is_solo)) // the password has priority
        fail(&parser, LOGIN_FIELDS_CUT_SOLO);
    check_worker(&parser, worker);
    if (worker.size > 0 && !parser.mode.is_solo && has_spaced_solo(&name, aux))
        fail(&parser, LOGIN_FIELDS_UNCLEAR_SOLO);
    if (name.is_cut || text.is_cut)
        fail(&parser, LOGIN_FIELDS_TOO_LONG);
}
