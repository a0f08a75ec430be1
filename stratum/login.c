// Reads and checks what a miner says about itself. Its user name is the payout address, optionally
// followed by a dot and a worker name.
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "node/base/log.h"
#include "node/coin/address_typed.h"
#include "stratum/login.h"

// The address of the auxiliary chain, as written; "" if there is none.
static const char *login_aux(const struct login *login)
{
    return login->wishes.aux[0] != '\0' ? login->wishes.aux : login->options.aux;
}

static const struct chain_params *aux_params(const struct channel *channel)
{
    const struct aux_chain *chain = channel->session->engine->config.aux_chain;
    return chain != NULL ? &chain->params : NULL;
}

static const char *aux_key(const struct channel *channel)
{
    const struct aux_chain *chain = channel->session->engine->config.aux_chain;
    return chain != NULL ? chain->password_key : NULL;
}

static bool has_address(const struct channel *channel, const struct user_name *name,
                        struct script *payout)
{
    return address_decode(channel->session->engine->config.chain, name->text, name->address_size,
                          payout) == ADDRESS_OK;
}

// A refused login delays only this connection, with a time that doubles. The address is not
// penalised, so corrected miners and all others behind it are served at once. The log repeats the
// reason rarely: a whole farm can have the same typing error.
static void record(struct channel *channel, const struct login *login, const char *why)
{
    struct stratum *stratum = channel->session->engine;
    const struct user_name *name = &login->name;
    const char *aux = login_aux(login);
    bool is_secret = address_typed_is_secret(name->text, name->address_size);
    struct stratum_refused_device device = device_describe(channel, why);
    snprintf(device.user, sizeof(device.user), "%s", is_secret ? "(a private key)" : name->text);
    snprintf(device.aux_address, sizeof(device.aux_address), "%s",
             address_typed_is_secret(aux, strlen(aux)) ? "(a private key)" : aux);
    bool is_due = refused_ring_add(&stratum->refused, &device, stratum->now.mono);
    log_event(stratum->env->log, is_due ? LOG_WARN : LOG_DEBUG, "stratum", "user name refused",
              LOG_TEXT("address", channel->session->peer.text), LOG_TEXT("user", device.user),
              LOG_TEXT("why", why));
    if (!session_has_miner(channel->session))
        failover_begin(channel->session, name->text);
}

static struct solo_wish wanted_solo(const struct login *login)
{
    return login->options.solo.is_given ? login->options.solo : login->wishes.solo;
}

// An address with the hash of the payout address was probably converted. It usually wraps a segwit
// script, which anybody can spend on a chain without segwit.
static bool is_converted(const struct payee *payee)
{
    size_t payout_size, aux_size;
    const uint8_t *payout = script_payload(&payee->payout, &payout_size);
    const uint8_t *aux = script_payload(&payee->aux, &aux_size);
    return script_kind(payee->aux.bytes, payee->aux.size) == SCRIPT_P2SH &&
           aux_size == payout_size && memcmp(aux, payout, aux_size) == 0;
}

// Sets the miner's script on the auxiliary chain. Returns false and the reason if it has none and
// did not give it up. Further workers of a connection need not repeat it.
static bool read_aux(const struct channel *channel, struct login *login, char why[ADDRESS_WHY_SIZE])
{
    const struct chain_params *params = aux_params(channel);
    const char *text = login_aux(login);
    if (params == NULL || strcasecmp(text, "none") == 0)
        return true;
    if (text[0] == '\0' && channel->is_authorized) {
        login->payee.aux = channel->payee.aux;
        return true;
    }
    if (text[0] == '\0') {
        snprintf(why, ADDRESS_WHY_SIZE,
                 "none given; add %s=ADDRESS to the password, with an address that begins with "
                 "%s, or %s=none to give these coins up",
                 aux_key(channel), params->address_beginnings, aux_key(channel));
        return channel->session->engine->config.is_aux_optional;
    }
    if (address_decode(params, text, strlen(text), &login->payee.aux) != ADDRESS_OK) {
        address_typed_explain(params, text, why);
        return false;
    }
    if (is_converted(&login->payee))
        snprintf(why, ADDRESS_WHY_SIZE,
                 "it was converted from the payout address, and others could spend its coins; use "
                 "an address of a %s wallet",
                 params->name);
    return !is_converted(&login->payee);
}

// True if a user name has no address of the auxiliary chain, or that of the channel.
static bool is_own_aux(const struct channel *channel, const char *text)
{
    struct script aux = {0};
    if (text[0] == '\0')
        return true;
    address_decode(aux_params(channel), text, strlen(text), &aux);
    return script_equal(&aux, &channel->payee.aux);
}

void login_count_user(struct channel *channel, const struct user_name *name)
{
    names_add(&channel->users, name, channel->session->engine->duplicates_seed);
}

const struct user_name *login_find_user(const struct channel *channel,
                                        const struct line_value *text, struct user_name *other)
{
    struct user_wishes wishes;
    struct script payout;
    const struct user_name *user = &channel->user;
    if (!channel->is_authorized)
        return NULL;
    if (!user_name_parse(text, aux_params(channel), other, &wishes) ||
        !is_own_aux(channel, wishes.aux))
        return NULL;
    bool is_same_text = other->address_size == user->address_size &&
                        memcmp(other->text, user->text, user->address_size) == 0;
    if (!is_same_text &&
        (!has_address(channel, other, &payout) || !script_equal(&payout, &channel->payee.payout)))
        return NULL;
    // Some firmware omits the worker name in submits.
    return other->worker_at < other->size ? other : user;
}

// An invalid team name is ignored; the miner is accepted without a team.
static void set_team(struct channel *channel, const struct user_wishes *wishes,
                     const struct password_options *options)
{
    bool has_option = options->team.name[0] != '\0' || options->has_bad_team;
    channel->team = has_option ? options->team : wishes->team;
    if (!wishes->has_bad_team && !options->has_bad_team)
        return;
    log_event(channel->session->engine->env->log, LOG_INFO, "stratum", "invalid team name ignored",
              LOG_TEXT("address", channel->session->peer.text),
              LOG_TEXT("user", channel->user.text),
              LOG_TEXT("where", options->has_bad_team ? "password" : "user name"),
              LOG_TEXT("rule", TEAM_NAME_RULE));
}

static void set_wishes(struct channel *channel, const struct login *login)
{
    const struct password_options *options = &login->options;
    set_team(channel, &login->wishes, options);
    channel->solo_percent = wanted_solo(login).percent;
    channel->wishes.fixed = options->fixed > 0 ? options->fixed : login->wishes.difficulty;
    channel->wishes.start = options->start;
    if (options->min > 0)
        channel->wishes.min = options->min;
}

bool login_read(struct channel *channel, const struct line_value *name,
                const struct line_value *password, struct login *login,
                char message[LOGIN_MESSAGE_SIZE])
{
    char why[ADDRESS_WHY_SIZE];
    memset(login, 0, sizeof(*login));
    bool is_named = user_name_parse(name, aux_params(channel), &login->name, &login->wishes);
    password_parse(password, aux_key(channel), &login->options);
    if (!is_named || !has_address(channel, &login->name, &login->payee.payout)) {
        address_typed_explain(channel->session->engine->config.chain, login->name.text, why);
        snprintf(message, LOGIN_MESSAGE_SIZE,
                 "Invalid user name: %s. Optional worker name: ADDRESS.rig1", why);
        record(channel, login, why);
        return false;
    }
    if (!read_aux(channel, login, why)) {
        snprintf(message, LOGIN_MESSAGE_SIZE, "Invalid %s address: %s", aux_params(channel)->name,
                 why);
        record(channel, login, message);
        return false;
    }
    if (wanted_solo(login).is_bad) {
        snprintf(message, LOGIN_MESSAGE_SIZE,
                 "Invalid option solo: write solo to mine solo, or a percentage of the time from 1 "
                 "to 100, as in solo=20");
        record(channel, login, message);
        return false;
    }
    return true;
}

bool login_accept(struct channel *channel, const struct login *login, const struct request_id *id)
{
    if (channel->is_resumed && !payee_equal(&channel->payee, &login->payee))
        channel->is_resumed = false; // the rate of another miner is not useful here
    channel->user = login->name;
    channel->payee = login->payee;
    set_wishes(channel, login);
    if (channel->session->is_subscribed && !device_check(channel, id))
        return false;
    channel->is_authorized = true;
    login_count_user(channel, &login->name);
    return true;
}

void login_begin(struct channel *channel)
{
    struct stratum *stratum = channel->session->engine;
    struct stratum_session_view view;
    report_channel(channel, stratum->now, &view);
    stratum->events.session_authorized(stratum->events.context, &view);
    assign_begin(channel);
}
