// Any bytes as user name and password, separated by a line end: what pages show is safe text, an
// appended "solo" is never lost, and the canonical text reads back as the same options.
#include <assert.h>
#include <string.h>
#include "node/base/json/json.h"
#include "stratum/login/fields.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static struct line_value text_of(const void *text, size_t size)
{
    return (struct line_value){.kind = LINE_TEXT, .text = text, .size = (uint32_t)size};
}

static void check_shown(const char *text)
{
    assert(json_text_is_plain(text, strlen(text)));
    assert(strpbrk(text, "<>&'") == nullptr);
}

static void check_canonical(const struct miner_options *options)
{
    char text[MINER_OPTIONS_TEXT_SIZE];
    struct login_fields again;
    struct buffer out = buffer_init_fixed(text, sizeof(text));
    miner_options_write(options, nullptr, &out);
    struct line_value user = text_of("a", 1), password = text_of(text, out.size);
    login_fields_parse(&user, &password, (struct login_chains){.aux = nullptr},
                       (struct login_cuts){}, &again);
    assert(again.fault == LOGIN_FIELDS_OK && again.ignored[0] == '\0');
    assert(again.options.solo_percent == options->solo_percent);
    assert(strcmp(again.options.team.name, options->team.name) == 0);
    assert(again.options.fixed == options->fixed && again.options.start == options->start &&
           again.options.min == options->min);
}

static void check_solo(const struct line_value *field, const struct aux_chain *aux)
{
    struct login_fields read;
    char bytes[2048];
    struct buffer text = buffer_init_fixed(bytes, sizeof(bytes));
    write_u8(&text, 'a');
    write_bytes(&text, field->text, field->size < 2000 ? field->size : 2000);
    write_text(&text, ",solo");
    struct line_value value = text_of(bytes, text.size), user = text_of("a", 1);
    login_fields_parse(&value, nullptr, (struct login_chains){.aux = aux}, (struct login_cuts){},
                       &read);
    assert(read.fault != LOGIN_FIELDS_OK || read.options.solo_percent > 0);
    login_fields_parse(&user, &value, (struct login_chains){.aux = aux}, (struct login_cuts){},
                       &read);
    assert(read.fault != LOGIN_FIELDS_OK || read.options.solo_percent > 0);
}

// A suspected cut may refuse a login, but never admits a bad one or changes who is paid.
static void check_cut(const struct line_value *user, const struct line_value *password,
                      const struct aux_chain *aux, const struct login_fields *whole)
{
    const struct login_cut likely = {.size = 1, .is_likely = true};
    struct login_fields cut;
    login_fields_parse(user, password, (struct login_chains){.aux = aux},
                       (struct login_cuts){likely, likely}, &cut);
    check_shown(cut.ignored);
    if (cut.fault != LOGIN_FIELDS_OK)
        return;
    assert(whole->fault == LOGIN_FIELDS_OK);
    assert(strstr(cut.ignored, "(user name may be cut off)") != nullptr);
    assert(strcmp(cut.name.text, whole->name.text) == 0 && strcmp(cut.aux, whole->aux) == 0);
    assert(cut.options.solo_percent == whole->options.solo_percent);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size == 0)
        return 0;
    const uint8_t *end = memchr(data, '\n', size);
    size_t first = end != nullptr ? (size_t)(end - data) : size;
    struct line_value user = text_of(data, first), password = text_of(data + first, size - first);
    const struct aux_chain *chains[] = {nullptr, aux_chain_by_name("dogecoin")};
    for (size_t i = 0; i < 2; i++) {
        struct login_fields login, share;
        login_fields_parse(&user, &password, (struct login_chains){.aux = chains[i]},
                           (struct login_cuts){}, &login);
        login_fields_parse_name(&user, chains[i], &share);
        assert(strcmp(login.name.text, share.name.text) == 0);
        check_shown(login.name.text);
        check_shown(login.ignored);
        if (login.fault == LOGIN_FIELDS_OK)
            check_canonical(&login.options);
        check_solo(&user, chains[i]);
        check_cut(&user, &password, chains[i], &login);
    }
    return 0;
}
