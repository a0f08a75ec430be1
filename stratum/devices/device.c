// Keeps the pool's work from devices that cannot process a coinbase as large as the present one, by
// the table of miner_kind.c or by a verdict of screening.c. They get the fall-back pool, or
// solo jobs while none serves them, and are listed with a remedy that the firmware offers. They get
// the pool's work while the coinbase is small enough.
#include <stdio.h>
#include <string.h>
#include "node/base/error.h"
#include "node/base/telemetry/log.h"
#include "node/coin/address.h"
#include "stratum/admission/admission.h"
#include "stratum/devices/devices.h"
#include "stratum/feeds/feeds.h"
#include "stratum/shares/advice.h"
#include "stratum/shares/rolling.h"
#include "stratum/v2/session.h"

#define V2_COINBASE_MAX 65000  // its messages have 16-bit lengths
#define REPEAT_MS       600000 // before the same refusal is logged again
#define RELIST_MS       60000  // between updates of an unfit device's list entry
// An unfit device returns once the coinbase has fitted it for this long. A single fitting job is
// not enough, because an empty job is shorter.
#define RECALL_MS 120000

static const struct token_limit log_limit = {.count = 1, .per_ms = 60000, .burst = 20};

struct stratum_refused_device device_describe(const struct channel *channel, const char *reason)
{
    const struct aux_chain *aux = channel->session->engine->config.aux_chain;
    struct stratum_refused_device device = {.time = channel->session->engine->now.wall,
                                            .kind = channel->session->kind->name,
                                            .is_guest = channel->session->peer.is_guest,
                                            .is_nearby =
                                                turned_away_is_nearby(&channel->session->peer)};
    static_assert(sizeof(device.aux_address) >= ADDRESS_SIZE_MAX, "has room for an address");
    if (aux != nullptr)
        address_encode(&aux->params, &channel->payee.aux, device.aux_address);
    snprintf(device.address, sizeof(device.address), "%s", channel->session->peer.text);
    snprintf(device.user, sizeof(device.user), "%s", channel->user.text);
    snprintf(device.user_agent, sizeof(device.user_agent), "%s", channel->session->user_agent);
    snprintf(device.reason, sizeof(device.reason), "%s", reason);
    return device;
}

static struct refused_entry *find(struct refused_ring *ring,
                                  const struct stratum_refused_device *device);

// A device that keeps reconnecting, or stays at the fall-back pool, is reported once.
static void record(const struct channel *channel, const struct stratum_refused_device *device)
{
    struct stratum *stratum = channel->session->engine;
    turned_away_settle(channel, REBUFF_INVALID_SHARE); // this report explains its invalid shares
    struct refused_ring *ring = &session_entrance(channel->session)->refused;
    bool is_due = refused_ring_add(ring, device, stratum->now.mono);
    find(ring, device)->is_of_login = false;
    if (is_due)
        stratum->events.device_refused(stratum->events.context, device);
}

static bool is_trusted(const struct channel *channel)
{
    const struct stratum_config *config = &channel->session->engine->config;
    for (size_t i = 0; i < config->devices_trusted_count; i++) {
        if (miner_kind_is_overridden(config->devices_trusted[i], channel->session->user_agent,
                                     channel->session->kind->coinbase_basis == MINER_PRESUMED))
            return true;
    }
    return false;
}

static bool has_large_messages(const struct session *session)
{
    return session->kind->message_max_later > 0 && session->v2->requires_rolling;
}

// The largest coinbase with which a job fits into a message of the firmware.
static uint32_t message_room(const struct channel *channel, const struct workbase *work)
{
    const struct session *session = channel->session;
    uint32_t sent = miner_kind_message_room(session->kind, has_large_messages(session),
                                            work != nullptr ? work->branch.count : 0);
    return sent + channel->extranonce.fixed + channel->extranonce.rolled;
}

uint32_t device_lower_limit(uint32_t a, uint32_t b)
{
    return a == 0 || (b != 0 && b < a) ? b : a;
}

static uint32_t limit_in(const struct channel *channel, const struct workbase *work, bool presumes)
{
    const struct miner_kind *kind = channel->session->kind;
    if (channel->is_standard)
        return 0;
    uint32_t most = miner_kind_coinbase_max(kind, channel->is_early);
    if (kind->message_max > 0)
        most = device_lower_limit(most, message_room(channel, work));
    if (kind->coinbase_basis == MINER_PRESUMED && !presumes && !channel->is_diverted)
        most = 0;
    return channel->session->v2 != nullptr ? device_lower_limit(most, V2_COINBASE_MAX) : most;
}

// A presumed limit applies here only to the node's own work. For another pool's work, the code that
// opened the feed decides (struct stratum_needs).
static uint32_t coinbase_max_in(const struct channel *channel, const struct workbase *work)
{
    return limit_in(channel, work, work == nullptr || work->received == nullptr);
}

uint32_t device_coinbase_max(const struct channel *channel)
{
    return limit_in(channel, channel->feed->work, true);
}

uint32_t device_coinbase_allowed(const struct channel *channel, bool presumes)
{
    return device_lower_limit(
        is_trusted(channel) ? 0 : limit_in(channel, channel->feed->work, presumes),
        screening_coinbase_max(channel));
}

static bool is_within(const struct channel *channel, const struct workbase *work, uint32_t most)
{
    return most == 0 || work == nullptr || workbase_coinbase_size(work, channel->is_early) <= most;
}

static bool fits_table(const struct channel *channel, const struct workbase *work)
{
    return is_within(channel, work, coinbase_max_in(channel, work));
}

static bool fits_verdict(const struct channel *channel, const struct workbase *work)
{
    return is_within(channel, work, screening_coinbase_max(channel));
}

bool device_fits_work(const struct channel *channel, const struct workbase *work)
{
    return (fits_table(channel, work) || is_trusted(channel)) && fits_verdict(channel, work);
}

bool device_fits(const struct channel *channel)
{
    return device_fits_work(channel, channel->feed->work);
}

// What the owner of a device can do about a coinbase that is too large for it.
static const char *find_remedy(const struct channel *channel, size_t size)
{
    const struct session *session = channel->session;
    // The same firmware with the other protocol.
    const struct miner_kind *other = miner_kind_find(session->user_agent, session->v2 == nullptr);
    if (session->v2 == nullptr && other->is_v2 && !other->is_extended_only)
        return "Use Stratum V2 with a standard channel (from firmware 2.14)";
    if (session->v2 == nullptr)
        return "Use other firmware, or a pool with fewer outputs";
    if (!session->kind->is_extended_only)
        return "Choose a standard channel in its settings";
    if (session->kind->message_max_later > 0 && !has_large_messages(session))
        return "Update its firmware, or restart it if you have done so";
    if (size <= miner_kind_coinbase_max(other, channel->is_early))
        return "Use Stratum V1";
    return "Use a pool with fewer outputs";
}

static void report(const struct channel *channel, struct stratum_refused_device device,
                   const char *limit)
{
    struct stratum *stratum = channel->session->engine;
    if (refused_ring_add(&session_entrance(channel->session)->refused, &device, stratum->now.mono))
        log_event(stratum->env->log, session_log_level(channel->session, LOG_WARN), "stratum",
                  "channel refused", LOG_TEXT("address", channel->session->peer.text),
                  LOG_TEXT("why", device.reason), LOG_TEXT("limit", limit));
}

void device_report(const struct channel *channel, const char *reason)
{
    report(channel, device_describe(channel, reason), "");
}

void device_report_refusal(const struct channel *channel, enum stratum_refusal refusal)
{
    report(channel, device_describe(channel, stratum_refusal_text(refusal)),
           stratum_refusal_limit(refusal));
}

void device_refuse(struct channel *channel, const struct request_id *id, const char *reason,
                   const char *code)
{
    struct session *session = channel->session;
    if (session->channels_count == 0) { // else the dialect ends the channel
        channel_set_authorized(channel, false);
        session->close_reason = STRATUM_CLOSE_DEVICE_REFUSED;
        failover_begin(session, channel->user.size > 0 ? channel->user.text : session->peer.text);
    }
    session->dialect->refused(channel, id, reason, code);
}

bool device_is_presumed(const struct miner_kind *kind, uint32_t most)
{
    return kind->coinbase_basis == MINER_PRESUMED && most != 0 && most != V2_COINBASE_MAX;
}

static void set_limit(struct stratum_refused_device *device, const struct miner_kind *kind,
                      size_t size, uint32_t most)
{
    device->coinbase_size = (uint32_t)size;
    device->coinbase_max = most;
    device->is_presumed = device_is_presumed(kind, most);
}

void device_report_foreign_coinbase(const struct channel *channel, size_t size, const char *reason)
{
    struct stratum_refused_device device = device_describe(channel, reason);
    uint32_t most = device_coinbase_allowed(channel, true);
    if (most != screening_coinbase_max(channel))
        set_limit(&device, channel->session->kind, size, most);
    report(channel, device, "");
}

static void explain_table(const struct channel *channel, const struct workbase *work,
                          struct stratum_refused_device *device, struct error *text)
{
    const struct miner_kind *kind = channel->session->kind;
    set_limit(device, kind, workbase_coinbase_size(work, channel->is_early),
              coinbase_max_in(channel, work));
    error_append(text, "the coinbase has %u bytes, %s ", device->coinbase_size, kind->name);
    if (device->is_presumed)
        error_append(text, "is presumed to accept at most %u", device->coinbase_max);
    else
        error_append(text, "accepts at most %u and would %s", device->coinbase_max,
                     kind->drops_long_jobs ? "ignore all jobs" : "send invalid shares");
}

static void explain_verdict(const struct channel *channel, const struct screening_verdict *verdict,
                            struct stratum_refused_device *device, struct error *text)
{
    static const char *const symptoms[STRATUM_SYMPTOMS_COUNT] = {
        [STRATUM_SYMPTOM_NONE] = "fails",
        [STRATUM_SYMPTOM_SPOILS] = "sends invalid shares",
        [STRATUM_SYMPTOM_SILENT] = "sends no shares",
        [STRATUM_SYMPTOM_DISCONNECTS] = "disconnects"};
    device->coinbase_size = verdict->size;
    device->coinbase_good = channel->screening.proven;
    device->symptom = verdict->symptom;
    error_append(text, "it %s with a coinbase of %u bytes", symptoms[verdict->symptom],
                 verdict->size);
    if (verdict->lacks_control)
        error_append(text, ", which its firmware probably truncates");
    if (device->coinbase_good > 0)
        error_append(text, ", but works with %u bytes", device->coinbase_good);
}

static void set_reason(struct stratum_refused_device *device, const struct error *text)
{
    snprintf(device->reason, sizeof(device->reason), "%.*s", (int)sizeof(device->reason) - 1,
             text->text);
}

static struct stratum_refused_device describe_unfit(const struct channel *channel,
                                                    const struct workbase *work)
{
    struct stratum_refused_device device = device_describe(channel, "");
    struct error text;
    bool is_own = work->feed == channel->session->engine->own;
    device.is_solo = channel->is_outgrown;
    device.is_diverted = is_own && channel->is_diverted && !device.is_solo;
    if (device.is_solo)
        error_set(&text, "Device mines solo: ");
    else if (device.is_diverted)
        error_set(&text, "Device moved to the fall-back pool: ");
    else
        error_set(&text, "Device refused by pool %s: ", channel->session->engine->config.pool_name);
    if (fits_verdict(channel, work))
        explain_table(channel, work, &device, &text);
    else
        explain_verdict(channel, &channel->screening.verdict, &device, &text);
    error_append(&text, ". %s", find_remedy(channel, device.coinbase_size));
    if (is_own)
        error_append(&text, ", or choose solo mining: add +solo to the %s",
                     channel->session->v2 != nullptr ? "user name" : "password");
    set_reason(&device, &text);
    return device;
}

void device_report_namesake(const struct channel *channel, const struct screening_verdict *verdict)
{
    struct stratum_refused_device device = device_describe(channel, "");
    struct error text = error_make("A device with this name cannot mine here: ");
    explain_verdict(channel, verdict, &device, &text);
    error_append(&text, ". Give each device its own worker name to find it");
    set_reason(&device, &text);
    record(channel, &device);
}

// Only the node's own work counts, so that a split does not repeat the log line.
static void note_override(struct channel *channel, const struct workbase *work)
{
    const struct session *session = channel->session;
    bool was_overridden = channel->is_device_overridden;
    if (work == nullptr || work->feed != session->engine->own)
        return;
    channel->is_device_overridden =
        (was_overridden || !fits_table(channel, work)) && is_trusted(channel);
    if (was_overridden || !channel->is_device_overridden)
        return;
    struct stratum_refused_device device = describe_unfit(channel, work);
    log_event(session->engine->env->log, session_log_level(session, LOG_WARN), "stratum",
              "device accepted despite its coinbase limit", LOG_TEXT("address", session->peer.text),
              LOG_TEXT("user_agent", session->user_agent), LOG_TEXT("why", device.reason));
}

// Keeps a diverted or outgrown device in the list. Returns true if it can have the pool's work
// again.
static bool review_unfit(struct channel *channel)
{
    const struct stratum *stratum = channel->session->engine;
    const struct workbase *work = stratum->own->work;
    int64_t now_ms = stratum->now.mono.ms;
    if (work == nullptr)
        return false;
    if (device_fits_work(channel, work))
        return now_ms - channel->unfit_at.ms >= RECALL_MS ||
               (is_trusted(channel) && screening_coinbase_max(channel) == 0);
    if (now_ms / RELIST_MS != channel->unfit_at.ms / RELIST_MS) {
        struct stratum_refused_device device = describe_unfit(channel, work);
        record(channel, &device);
    }
    channel->unfit_at.ms = now_ms;
    return false;
}

bool device_check(struct channel *channel, const struct request_id *id)
{
    const struct stratum *stratum = channel->session->engine;
    const struct workbase *work = channel->feed->work;
    bool is_own = channel->feed == stratum->own;
    channel->is_outgrown &= is_own;
    if (!channel->is_mining) {
        screening_begin(channel);
    } else if ((channel->is_diverted || channel->is_outgrown) && review_unfit(channel)) {
        channel->screening.has_worked = false;
        split_recall(channel);
        return false;
    }
    if (channel->solo_percent == 100 && is_own) {
        if (!channel->is_mining)
            device_note_working(channel); // solo is a remedy that its refusal names
        return true;
    }
    if (device_fits_work(channel, work)) {
        note_override(channel, work);
        return true;
    }
    bool is_diverted = is_own && split_divert(channel);
    // Solo mining begins with the first job, so that its message follows the answer to the login.
    if (channel->is_outgrown || (is_own && !is_diverted && !channel->is_mining))
        return true;
    channel->is_outgrown = is_own && !is_diverted;
    struct stratum_refused_device device = describe_unfit(channel, work);
    channel->unfit_at = stratum->now.mono;
    record(channel, &device);
    if (channel->is_outgrown)
        channel->session->dialect->message(channel->session, device.reason);
    if (!is_own)
        device_refuse(channel, id, device.reason, "coinbase-too-long");
    return channel->is_outgrown || (is_diverted && !channel->is_mining);
}

// NiceHash leaves a pool without a message if jobs are below its minimum difficulty, and reconnects
// later. The reason appears in the list of refused miners.
void device_report_too_easy(struct channel *channel, double difficulty)
{
    struct stratum *stratum = channel->session->engine;
    double minimum = channel->difficulty_min;
    if (channel->is_too_easy)
        return;
    channel->is_too_easy = true;
    bool is_of_kind = minimum <= channel->session->kind->difficulty_min;
    struct error error = error_make(
        "Difficulty too low: jobs of pool %s have at most %.10g, the minimum of %s is %.10g",
        stratum->config.pool_name, difficulty,
        is_of_kind ? channel->session->kind->name : "this miner", minimum);
    // A minimum is granted before the job is known, so the miner that asked needs a correction.
    if (channel->wishes.min > difficulty || channel->wishes.fixed > difficulty)
        channel->session->dialect->message(channel->session, error.text);
    struct stratum_refused_device device = device_describe(channel, error.text);
    if (is_of_kind &&
        !refused_ring_add(&session_entrance(channel->session)->refused, &device, stratum->now.mono))
        return;
    log_event(stratum->env->log, session_log_level(channel->session, LOG_WARN), "stratum",
              "jobs are below the miner's minimum difficulty",
              LOG_TEXT("address", channel->session->peer.text),
              LOG_TEXT("user", channel->user.text),
              LOG_TEXT("device", channel->session->kind->name), LOG_NUMBER("minimum", minimum),
              LOG_NUMBER("difficulty", difficulty), LOG_TEXT("why", error.text));
}

bool device_lacks_rolling(const struct channel *channel)
{
    const struct session *session = channel->session;
    return session->kind->may_be_proxy && rolling_known(session) == 0 &&
           !session->engine->algorithm->is_slow;
}

void device_refuse_broken(struct channel *channel, const struct job *control)
{
    struct error error = error_make(
        "Device refused by pool %s: all its shares are invalid, even with a coinbase of only "
        "%zu bytes. Check its mining algorithm and its hardware%s",
        channel->session->engine->config.pool_name, job_coinbase_size(control),
        device_lacks_rolling(channel) ? ". " ADVICE_ROLLING : "");
    device_report(channel, error.text);
    device_refuse(channel, nullptr, error.text, "all-shares-invalid");
}

void stratum_each_refused(const struct stratum *stratum, stratum_refused_visitor *visitor,
                          void *context)
{
    const struct refused_ring *rings[] = {&stratum->entrance.refused,
                                          &stratum->guests.entrance.refused};
    size_t left = STRATUM_REFUSED_MAX;
    for (size_t n = 0; n < 2; n++) {
        const struct refused_ring *ring = rings[n];
        for (size_t i = 0; i < ring->order.count && left > 0; i++) {
            const struct refused_entry *entry =
                &ring->entries[ring_from_newest(&ring->order, i, STRATUM_REFUSED_MAX)];
            if (entry->is_settled)
                continue;
            visitor(context, &entry->device);
            left--;
        }
    }
}

// Returns the length of an address without its port.
static size_t host_size(const char *address)
{
    size_t ipv6 = strcspn(address, "]");
    return address[ipv6] == ']' ? ipv6 : strcspn(address, ":");
}

static bool is_same_host(const char *a, const char *b)
{
    return host_size(a) == host_size(b) && memcmp(a, b, host_size(a)) == 0;
}

// Returns the length of a user name without its worker name.
static size_t owner_size(const char *user)
{
    return strcspn(user, "._@");
}

// A miner that reconnects every minute, or a whole farm, must not displace other entries.
static struct refused_entry *find(struct refused_ring *ring,
                                  const struct stratum_refused_device *device)
{
    size_t owner = owner_size(device->user);
    for (size_t i = 0; i < ring->order.count; i++) {
        const struct stratum_refused_device *a = &ring->entries[i].device;
        if (is_same_host(a->address, device->address) && owner_size(a->user) == owner &&
            memcmp(a->user, device->user, owner) == 0 &&
            strcmp(a->aux_address, device->aux_address) == 0 &&
            strcmp(a->user_agent, device->user_agent) == 0 && strcmp(a->kind, device->kind) == 0)
            return &ring->entries[i];
    }
    return nullptr;
}

// A limit from the firmware table applies to all workers of an entry, so any of them can settle the
// entry. A screening verdict concerns one worker, so the user name must match.
void device_note_working(const struct channel *channel)
{
    struct refused_ring *ring = &session_entrance(channel->session)->refused;
    if (ring->order.count == 0)
        return;
    struct stratum_refused_device device = device_describe(channel, "");
    struct refused_entry *entry = find(ring, &device);
    if (entry != nullptr && entry->device.coinbase_size > 0 &&
        (entry->device.symptom == STRATUM_SYMPTOM_NONE ||
         strcmp(entry->device.user, device.user) == 0))
        entry->is_settled = true;
}

// A corrected login has another name, so host and user agent identify the miner, as for its alert.
// A miner with the wrong protocol has sent no user agent, so its host must do. Another such miner
// is listed again at its next attempt.
void device_note_login(const struct channel *channel)
{
    const struct session *session = channel->session;
    struct refused_ring *ring = &session_entrance(channel->session)->refused;
    for (size_t i = 0; i < ring->order.count && !channel->is_authorized; i++) {
        struct refused_entry *entry = &ring->entries[i];
        const char *agent = entry->device.user_agent;
        entry->is_settled |= entry->is_of_login &&
                             is_same_host(entry->device.address, session->peer.text) &&
                             (agent[0] == '\0' || strcmp(agent, session->user_agent) == 0);
    }
}

static struct refused_entry *from_newest(struct refused_ring *ring, size_t age)
{
    return &ring->entries[ring_from_newest(&ring->order, age, STRATUM_REFUSED_MAX)];
}

static bool is_open_nearby(const struct refused_entry *entry, struct mono_time now)
{
    return entry->device.is_nearby && !entry->is_settled &&
           now.ms - entry->device.refused_at.ms < STRATUM_UNSERVED_MS;
}

// Prepares a full ring so that the next push drops the oldest entry that is not a current refusal
// of a nearby miner, if there is one. Strangers must not displace the entries that explain why the
// owner's miners cannot mine.
static void spare_nearby(struct refused_ring *ring, struct mono_time now)
{
    size_t age = ring->order.count;
    while (age > 0 && is_open_nearby(from_newest(ring, age - 1), now))
        age--;
    for (; age > 0 && age < ring->order.count; age++)
        *from_newest(ring, age - 1) = *from_newest(ring, age);
}

static struct refused_entry *add(struct refused_ring *ring, struct mono_time now)
{
    if (ring->order.count == STRATUM_REFUSED_MAX)
        spare_nearby(ring, now);
    struct refused_entry *entry = &ring->entries[ring_push(&ring->order, STRATUM_REFUSED_MAX)];
    entry->logged_at.ms = now.ms - REPEAT_MS;
    return entry;
}

bool refused_ring_add(struct refused_ring *ring, const struct stratum_refused_device *device,
                      struct mono_time now)
{
    struct refused_entry *entry = find(ring, device);
    // Workers with the same problem are listed under their common name.
    bool is_shared =
        entry != nullptr && !entry->is_settled && strcmp(entry->device.user, device->user) != 0;
    if (entry == nullptr)
        entry = add(ring, now);
    else if (entry->device.symptom != device->symptom || entry->device.is_solo != device->is_solo)
        entry->logged_at.ms = now.ms - REPEAT_MS;
    entry->device = *device;
    entry->device.refused_at = now;
    entry->is_of_login = true;
    entry->is_settled = false;
    if (is_shared)
        entry->device.user[owner_size(device->user)] = '\0';
    if (now.ms - entry->logged_at.ms < REPEAT_MS ||
        !token_bucket_take(&ring->log_lines, &log_limit, 1, now))
        return false;
    entry->logged_at = now;
    return true;
}
