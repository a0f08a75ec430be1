#include "node/mining/upstream/credentials.h"
#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include "node/coin/address.h"
#include "node/coin/cashaddr.h"

static void write_options(const struct miner_options *options, const struct aux_chain *chain,
                          char text[MINER_OPTIONS_TEXT_SIZE])
{
    struct buffer out = buffer_init_fixed(text, MINER_OPTIONS_TEXT_SIZE - 1);
    miner_options_write(options, chain, &out);
    text[out.size] = '\0';
}

void credentials_read_miner(struct credentials_miner *out, const struct stratum_session_view *miner,
                            const struct aux_chain *chain)
{
    char address[ADDRESS_SIZE_MAX + 1];
    // Of the difficulties, other pools know only d=. yiimp would take md= and sd= for it.
    const struct miner_options passed = {.aux = miner->options.aux,
                                         .solo_percent = miner->options.solo_percent,
                                         .team = miner->options.team,
                                         .fixed = miner->options.fixed};
    bool has_address = chain != nullptr && passed.aux.size > 0 &&
                       address_encode(&chain->params, &passed.aux, address);
    size_t size = strlen(miner->user) - strlen(miner->worker);
    size -= size > 0 && miner->worker[0] != '\0' ? 1 : 0; // the dot
    snprintf(out->address, sizeof(out->address), "%.*s", (int)size, miner->user);
    snprintf(out->worker, sizeof(out->worker), "%s", miner->worker);
    snprintf(out->aux_address, sizeof(out->aux_address), "%s", has_address ? address : "");
    const struct miner_options payees = {.aux = passed.aux, .solo_percent = passed.solo_percent};
    write_options(&passed, chain, out->options[PASSED_ALL]);
    write_options(&payees, has_address ? chain : nullptr, out->options[PASSED_PAYEES]);
    write_options(&payees, nullptr, out->options[PASSED_SOLO]);
}

// The value of the placeholder with which the pattern begins; nullptr if it begins with none.
static const char *find_value(const char *pattern, const struct credentials_miner *miner)
{
    const struct {
        const char *name, *value;
    } values[] = {{UPSTREAM_ADDRESS, miner->address},
                  {UPSTREAM_WORKER, miner->worker},
                  {UPSTREAM_AUX_ADDRESS, miner->aux_address},
                  {UPSTREAM_OPTIONS, miner->options[PASSED_ALL]}};
    for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++) {
        if (strncmp(pattern, values[i].name, strlen(values[i].name)) == 0)
            return values[i].value;
    }
    return nullptr;
}

// Without a value, a separator before the placeholder is removed, too: "{address}.{worker}" becomes
// "bc1q...". "doge={doge}" becomes "doge=none".
static void expand(const char *pattern, const struct credentials_miner *miner, char *text,
                   size_t capacity)
{
    struct buffer out = buffer_init_fixed(text, capacity - 1);
    for (; *pattern != '\0' && !out.failed; pattern++) {
        const char *value = find_value(pattern, miner);
        if (value == nullptr) {
            write_u8(&out, (uint8_t)*pattern);
            continue;
        }
        bool is_missing = value[0] == '\0' && out.size > 0;
        if (is_missing && text[out.size - 1] == '=')
            value = "none";
        else if (is_missing && strchr("._-+/,", text[out.size - 1]) != nullptr)
            out.size--;
        write_text(&out, value);
        pattern = strchr(pattern, '}');
    }
    text[out.size] = '\0';
}

void credentials_write(const struct credentials *patterns, const struct credentials_miner *miner,
                       struct credentials *login)
{
    bool has_password = patterns != nullptr && patterns->password[0] != '\0';
    expand(patterns != nullptr ? patterns->user : UPSTREAM_ADDRESS "." UPSTREAM_WORKER, miner,
           login->user, sizeof(login->user));
    expand(has_password ? patterns->password : UPSTREAM_OPTIONS, miner, login->password,
           sizeof(login->password));
    if (login->password[0] == '\0') // Some pools refuse an empty password.
        snprintf(login->password, sizeof(login->password), "x");
}

bool credentials_respell(const struct chain_params *chain, struct credentials *login)
{
    char address[ADDRESS_SIZE_MAX], user[sizeof(login->user)];
    struct script script;
    size_t size = 0;
    while (isalnum((unsigned char)login->user[size]) || login->user[size] == ':')
        size++;
    if (chain->cashaddr_prefix == nullptr ||
        address_decode(chain, login->user, size, &script) != ADDRESS_OK ||
        !address_encode(chain, &script, address))
        return false;
    bool has_prefix = cashaddr_prefix_size(login->user, size) > 0;
    size_t skipped = has_prefix ? cashaddr_prefix_size(address, strlen(address)) : 0;
    if (snprintf(user, sizeof(user), "%s%s", address + skipped, login->user + size) >=
        (int)sizeof(user))
        return false;
    memcpy(login->user, user, strlen(user) + 1);
    return true;
}

bool credentials_pay_miner(const struct credentials *patterns)
{
    return strncmp(patterns->user, UPSTREAM_ADDRESS, strlen(UPSTREAM_ADDRESS)) == 0;
}

bool credentials_next_address(const struct chain_params *chain, const char **text,
                              struct text_span *word, struct script *script)
{
    while (**text != '\0') {
        *word = (struct text_span){*text, 0};
        while (isalnum((unsigned char)word->at[word->size]))
            word->size++;
        *text += word->size > 0 ? word->size : 1;
        if (address_decode(chain, word->at, word->size, script) == ADDRESS_OK)
            return true;
    }
    return false;
}

// is_prefix: a value follows the name without a separator.
static void hide_name(const char *name, size_t size, bool is_prefix, char *words)
{
    for (char *at = words; *at != '\0'; at++) {
        if ((at == words || !isalnum((unsigned char)at[-1])) && strncasecmp(at, name, size) == 0 &&
            (is_prefix || !isalnum((unsigned char)at[size])))
            memset(at, '*', size);
    }
}

// A pool may quote only a part of the user name, such as an address without its prefix.
void credentials_hide_account(const struct credentials *patterns, char *words)
{
    for (const char *at = patterns->user; *at != '\0';) {
        size_t size = 0;
        while (isalnum((unsigned char)at[size]))
            size++;
        if (size > 0)
            hide_name(at, size, at[size] == '{', words);
        else
            size = *at == '{' ? strcspn(at, "}") : 1;
        at += size;
    }
}
