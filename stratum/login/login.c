// Checks the user name and password of a miner against the pool's chains, and applies them to its
// channel.
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include "node/base/telemetry/log.h"
#include "node/base/memory.h"
#include "node/coin/address_factory.h"
#include "stratum/admission/admission.h"
#include "stratum/devices/devices.h"
#include "stratum/jobs/jobs.h"
#include "stratum/login/login.h"
#include "stratum/login/option_text.h"

#define OTHER_ADDRESS "Connection in use for another address: open a second connection"
#define OTHER_MODE    "Connection in use with a different solo option: open a second connection"

static const struct chain_params *aux_params(const struct channel *channel)
{
    const struct aux_chain *chain = channel->session->engine->config.aux_chain;
    return chain != nullptr ? &chain->params : nullptr;
}

static const char *aux_key(const struct channel *channel)
{
    const struct aux_chain *chain = channel->session->engine->config.aux_chain;
    return chain != nullptr ? chain->password_key : nullptr;
}

static bool has_address(const struct channel *channel, const struct user_name *name,
                        struct script *payout)
{
    return address_decode(channel->session->engine->config.chain, name->text, name->address_size,
                          payout) == ADDRESS_OK;
}

// An address in the old form (address.h) is accepted only if its script has mined here before,
// because that device may be unattended.
static bool may_be_paid(const struct channel *channel, const struct user_name *name,
                        struct script *payout)
{
    const struct stratum *stratum = channel->session->engine;
    return has_address(channel, name, payout) && !address_factory_matches(payout) &&
           (!address_is_old_form(stratum->config.chain, name->text, name->address_size) ||
            stratum->events.has_mined(stratum->events.context, payout));
}

// A refused login delays only this connection, with a time that doubles. The address is not
// penalised, so corrected miners and all others behind it are served at once. The log repeats the
// reason rarely: a whole farm can have the same typing error.
static void record(struct channel *channel, const struct login_fields *fields, const char *why)
{
    struct stratum *stratum = channel->session->engine;
    const struct user_name *name = &fields->name;
    const char *aux = fields->aux;
    bool is_secret = address_typed_is_secret(name->text, name->address_size);
    struct stratum_refused_device device = device_describe(channel, why);
    snprintf(device.user, sizeof(device.user), "%s", is_secret ? "(a private key)" : name->text);
    snprintf(device.aux_address, sizeof(device.aux_address), "%s",
             address_typed_is_secret(aux, strlen(aux)) ? "(a private key)" : aux);
    bool is_due =
        refused_ring_add(&session_entrance(channel->session)->refused, &device, stratum->now.mono);
    log_event(stratum->env->log, is_due ? session_log_level(channel->session, LOG_WARN) : LOG_DEBUG,
              "stratum", "user name refused", LOG_TEXT("address", channel->session->peer.text),
              LOG_TEXT("user", device.user), LOG_TEXT("why", why));
    turned_away_add(channel, REBUFF_LOGIN);
    if (!session_has_miner(channel->session))
        failover_begin(channel->session, name->text);
}

// Sets the miner's script on the auxiliary chain. Returns false and the reason if it has none and
// did not give it up. Further workers of a connection need not repeat it. A miner that has mined
// here without one is accepted, because that device may be unattended.
static bool read_aux(const struct channel *channel, struct login *login, struct error *why)
{
    const struct chain_params *params = aux_params(channel);
    const char *text = login->fields.aux;
    if (params == nullptr || strcasecmp(text, "none") == 0)
        return true;
    if (text[0] == '\0' && channel->is_authorized) {
        login->payee.aux = channel->payee.aux;
        return true;
    }
    if (text[0] == '\0') {
        error_set(why,
                  "none given; add +%s=ADDRESS to the %s, with an address that begins with "
                  "%s, or %s=none to give these coins up",
                  aux_key(channel), channel->v2 == nullptr ? "password" : "user name",
                  params->address_beginnings, aux_key(channel));
        const struct stratum_events *events = &channel->session->engine->events;
        login->omits_aux = true;
        return events->has_mined_without_aux(events->context, &login->payee.payout);
    }
    if (address_decode(params, text, strlen(text), &login->payee.aux) != ADDRESS_OK) {
        address_typed_explain(params, text, why);
        return false;
    }
    return address_typed_check_aux(params, &login->payee.payout, &login->payee.aux, why);
}

// True if a user name has no address of the auxiliary chain, or that of the channel.
static bool is_own_aux(const struct channel *channel, const char *text)
{
    struct script aux = {};
    if (text[0] == '\0')
        return true;
    address_decode(aux_params(channel), text, strlen(text), &aux);
    return script_equal(&aux, &channel->payee.aux);
}

// The list is allocated on demand, because most miners have none.
static void add_ignored(struct channel *channel, const char *entries)
{
    if (entries[0] == '\0')
        return;
    if (channel->ignored_options == nullptr)
        channel->ignored_options = memory_new(MINER_OPTIONS_IGNORED_SIZE, 1);
    login_fields_add_ignored(channel->ignored_options, entries);
}

const struct user_name *login_find_user(struct channel *channel, const struct line_value *text,
                                        struct user_name *other)
{
    struct login_fields fields;
    struct script payout;
    const struct user_name *user = &channel->user;
    if (!channel->is_authorized)
        return nullptr;
    login_fields_parse_name(text, channel->session->engine->config.aux_chain, &fields);
    *other = fields.name;
    bool is_same_text = other->address_size == user->address_size &&
                        memcmp(other->text, user->text, user->address_size) == 0;
    if (!is_same_text && !has_address(channel, other, &payout))
        return nullptr;
    if ((!is_same_text && !script_equal(&payout, &channel->payee.payout)) ||
        !is_own_aux(channel, fields.aux)) {
        // A proxy logs in once at most, so its shares must keep the owner's alert open.
        record(channel, &fields, OTHER_ADDRESS);
        return nullptr;
    }
    if (fields.options.solo_percent > 0 && channel->solo_percent == 0)
        add_ignored(channel, "(solo of a further worker)");
    // Some firmware omits the worker name in submits.
    return other->worker_at < other->size ? other : user;
}

static void report_ignored(struct channel *channel, const struct login_fields *fields)
{
    struct log *log = channel->session->engine->env->log;
    const char *peer = channel->session->peer.text;
    if (fields->bad_team_in != nullptr)
        log_event(log, session_log_level(channel->session, LOG_INFO), "stratum",
                  "invalid team name ignored", LOG_TEXT("address", peer),
                  LOG_TEXT("user", channel->user.text), LOG_TEXT("where", fields->bad_team_in),
                  LOG_TEXT("rule", TEAM_NAME_RULE));
    else if (fields->ignored[0] != '\0')
        log_event(log, LOG_DEBUG, "stratum", "options ignored", LOG_TEXT("address", peer),
                  LOG_TEXT("user", channel->user.text), LOG_TEXT("options", fields->ignored));
}

static void set_options(struct channel *channel, const struct login_fields *fields)
{
    const struct miner_options *options = &fields->options;
    channel->team = options->team;
    channel->solo_percent = options->solo_percent;
    channel->wishes.fixed = options->fixed;
    channel->wishes.start = options->start;
    if (options->min > 0)
        channel->wishes.min = options->min;
    add_ignored(channel, fields->ignored);
    report_ignored(channel, fields);
}

// The messages repeat nothing of the password: they are logged and shown on public pages.
static void explain_fault(const struct channel *channel, enum login_fields_fault fault,
                          struct error *message)
{
    switch (fault) {
    case LOGIN_FIELDS_OK:
        break;
    case LOGIN_FIELDS_TOO_LONG:
        error_set(message, "Invalid user name or password: shorten it to %d bytes",
                  OPTION_TEXT_MAX);
        break;
    case LOGIN_FIELDS_UNCLEAR_SOLO:
        error_set(message,
                  "Invalid option solo: write solo to mine solo, or a percentage of the time "
                  "from 1 to 100, as in solo=20. To mine for the pool, remove the option. In a "
                  "user name, write +solo");
        break;
    case LOGIN_FIELDS_CUT_SOLO:
        error_set(message, "Invalid option solo: its percentage may be incomplete");
        break;
    case LOGIN_FIELDS_TWO_MODES:
        error_set(message, "Invalid options: they name two modes. Write only one of solo, solo=20 "
                           "and m=pool");
        break;
    case LOGIN_FIELDS_SECOND_ADDRESS:
        error_set(message, "Invalid option: it has an address that would not be paid. Begin the "
                           "user name with the payout address");
        if (aux_key(channel) != nullptr)
            error_append(message, ", write %s=ADDRESS once", aux_key(channel));
        error_append(message, ", and remove other addresses");
        break;
    }
}

// The owner may have typed everything correctly, so each refusal names a likely cut.
static void explain_cut(const struct login_cuts *cuts, struct error *message)
{
    bool is_user = cuts->user.is_likely;
    if (is_user || cuts->password.is_likely)
        error_append(message, ". This device may cut the %s off at %u bytes: shorten it",
                     is_user ? "name" : "password",
                     is_user ? cuts->user.size : cuts->password.size);
}

bool login_read(struct channel *channel, const struct line_value *name,
                const struct line_value *password, struct login *login, struct error *message)
{
    const struct stratum_config *config = &channel->session->engine->config;
    struct login_fields *fields = &login->fields;
    struct error why;
    memset(login, 0, sizeof(*login));
    struct login_cuts cuts = login_cut_find(channel->session->user_agent, name, password);
    login_fields_parse(name, password, (struct login_chains){config->chain, config->aux_chain},
                       cuts, fields);
    if (!may_be_paid(channel, &fields->name, &login->payee.payout)) {
        address_typed_explain(config->chain, fields->name.text, &why);
        explain_cut(&cuts, &why);
        error_set(message, "Invalid user name: %s. Optional worker name: ADDRESS.rig1", why.text);
        record(channel, fields, why.text);
        return false;
    }
    if (fields->fault != LOGIN_FIELDS_OK)
        explain_fault(channel, fields->fault, message);
    else if (!read_aux(channel, login, &why))
        error_set(message, "Invalid %s address: %s", aux_params(channel)->name, why.text);
    else
        return true;
    explain_cut(&cuts, message);
    record(channel, fields, message->text);
    return false;
}

bool login_accept(struct channel *channel, const struct login *login, const struct request_id *id)
{
    if (channel->is_resumed && !payee_equal(&channel->payee, &login->payee))
        channel->is_resumed = false; // the rate of another miner is not useful here
    channel->user = login->fields.name;
    channel->payee = login->payee;
    const struct stratum_peer *peer = &channel->session->peer;
    channel->aux_wish = !login->omits_aux || peer->is_guest ? AUX_STATED
                        : turned_away_is_nearby(peer)       ? AUX_OMITTED_NEARBY
                                                            : AUX_OMITTED;
    if (channel->aux_wish != AUX_STATED && !turned_away_has(channel, REBUFF_NO_WORK))
        log_event(channel->session->engine->env->log, LOG_WARN, "stratum",
                  "miner has no address of the auxiliary chain",
                  LOG_TEXT("address", channel->session->peer.text),
                  LOG_TEXT("user", channel->user.text));
    set_options(channel, &login->fields);
    turned_away_settle(channel, REBUFF_LOGIN);
    device_note_login(channel);
    if (channel->session->is_subscribed && !device_check(channel, id))
        return false;
    channel_set_authorized(channel, true);
    names_add(&channel->users, &channel->user, channel->session->engine->names_seed);
    return true;
}

// Lists the options of a further worker that differ from those of its connection.
static void ignore_further(struct channel *channel, const struct miner_options *wanted)
{
    const struct difficulty_wishes *wishes = &channel->wishes;
    struct miner_options other = {.fixed = wanted->fixed != wishes->fixed ? wanted->fixed : 0,
                                  .start = wanted->start != wishes->start ? wanted->start : 0,
                                  .min = wanted->min != wishes->min ? wanted->min : 0};
    char text[MINER_OPTIONS_TEXT_SIZE];
    if (strcmp(wanted->team.name, channel->team.name) != 0)
        other.team = wanted->team;
    struct buffer out = buffer_init_fixed(text, sizeof(text) - 1);
    miner_options_write(&other, nullptr, &out);
    text[out.size] = '\0';
    if (strcmp(text, "x") != 0)
        add_ignored(channel, text);
}

const char *login_add_worker(struct channel *channel, const struct login *login)
{
    const struct login_fields *fields = &login->fields;
    bool is_other_mode = fields->has_mode && fields->options.solo_percent != channel->solo_percent;
    bool is_other_payee = !payee_equal(&channel->payee, &login->payee);
    if (is_other_payee || is_other_mode) {
        const char *why = is_other_payee ? OTHER_ADDRESS : OTHER_MODE;
        record(channel, fields, why);
        return why;
    }
    add_ignored(channel, fields->ignored);
    ignore_further(channel, &fields->options);
    names_add(&channel->users, &fields->name, channel->session->engine->names_seed);
    return nullptr;
}

void login_begin(struct channel *channel)
{
    struct stratum *stratum = channel->session->engine;
    struct stratum_session_view view;
    channel->is_retry = turned_away_has(channel, REBUFF_NO_WORK);
    views_fill_channel(channel, stratum->now, &view);
    stratum->events.session_authorized(stratum->events.context, &view);
    assign_begin(channel);
}
