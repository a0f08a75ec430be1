#include "node/api/fault_report/fault_report.h"

#include <stdio.h>
#include <sys/utsname.h>
#include <unistd.h>
#include "node/api/fault_report/conversation.h"
#include "node/base/commit.h"
#include "node/base/json/json.h"
#include "node/base/secret.h"
#include "node/config/table.h"
#include "node/io/net/cores.h"
#include "sharechain/pool/built_in.h"

#define WIDTH             100
#define SECTION_SIZE_MAX  12000 // bytes after which a section gets no further row
#define SECTIONS_SIZE_MAX 80000
#define TOKENS_MAX        1000000

// Settings whose values are harmless, and those that are harmless with labels. Any other setting
// appears only with its name.
static const char plain_settings[] =
    " site rendezvous first-node setup upnp daemon-poll aux-daemon-poll aux-required "
    "borrow-templates lend-templates peer-entry peer-proof peer-inbound peer-outbound "
    "stratum-connections stratum-fee "
    "stratum-connections-per-address stratum-difficulty stratum-difficulty-min stratum-public "
    "stratum-shares-per-minute stratum-version-mask upstream-share upstream-after upstream-back "
    "http-plain http-public devices temperature-limit notify-away log-level log-format ";
static const char labelled_settings[] =
    " data seed proxy daemon daemon-cookie aux-daemon aux-daemon-cookie lender peer-listen "
    "peer-public stratum-listen stratum-listen-proxied stratum-listen-customers stratum-address "
    "upstream-url http-listen ";

#define DAEMON "url version state is_active height tip answered_ms_ago failures error warning"
#define WORK   "has_work template_height template_age_ms confirmed_ms_ago warning notice"
#define CHECK  "state program reason payouts is_solo"
#define LOAN   "state source text daemon_height wanted_height sync_percent lender lenders_left"

// The members of documents that the report may include. For an object, it lists the counts above
// zero. Ids, times and amounts of shares and blocks must never be listed: they are public, and name
// the owner.
static const struct fault_section {
    const char *title, *path, *members;
} sections[] = {
    {"The node gives no report", "unreached",
     "configuration_error failed_start reason is_starting waits_for_setup"},
    {"Verdict", "status.verdict", "code severity title text"},
    {"Problems", "status.alerts", "code severity title text"},
    {"Pool", "pool", "is_public version"},
    {"Node", "status",
     "uptime_s pool.name pool.chain pool.aux_chain store.health store.problem store.pending_bytes "
     "upgrade.state "
     "upgrade.problem proxy.is_up proxy.problem notifications.failing"},
    {"Work", "status",
     "choice.code choice.source choice.aux_source choice.jobs choice.reason job.is_stale "
     "job.is_solo "
     "job.outputs efficiency.useful_part efficiency.late_part credit.credited_part credit.strikes "
     "found.rejected_blocks found.rejected_solo_blocks found.lost_blocks found.lost_solo_blocks"},
    {"Full nodes", "daemons.daemons", DAEMON},
    {"Templates", "status.daemons", WORK},
    {"Self-check", "status.self_check", CHECK},
    {"Borrowed templates", "status.borrowing", LOAN},
    {"Auxiliary full nodes", "daemons.aux_daemons", DAEMON},
    {"Auxiliary templates", "status.aux_daemons", WORK},
    {"Auxiliary self-check", "status.aux_self_check", CHECK},
    {"Auxiliary borrowed templates", "status.aux_borrowing", LOAN},
    {"Fall-back", "status.upstream",
     "is_away reason problem warning miners shares_sent shares_lost"},
    {"Fall-back pools", "status.upstream.pools",
     "url is_in_use shares_accepted shares_rejected difficulty problem"},
    {"Network and share-chain", "status",
     "network.peers network.inbound network.sync network.is_first network.problem tip.height"},
    {"Search for peers", "dht",
     "is_joined is_private seeds nodes_ipv4 nodes_ipv6 own.is_reachable own.is_on_internet "
     "own.router rendezvous.state requests"},
    {"Peers", "peers.peers", "way address node_id is_open round_trip_ms height score"},
    {"Miners", "status.stratum",
     "is_paused pause_reason sessions sessions_authorized sessions_of_guests connections "
     "connections_refused bans shares closes"},
    {"Kinds of connected devices", "kinds",
     "device protocol connections user_agent shares coinbase_good coinbase_bad presumed_limit "
     "limit_verdict"},
    {"Refused devices", "miners.refused",
     "device user_agent peer user aux_address cause coinbase_size coinbase_max coinbase_good "
     "is_diverted is_solo reason"},
    {"Workers, problems first (up to 20)", "workers.workers",
     "address name device state connections solo_percent fall_back_percent shares"},
    {"Latest warnings", "warnings",
     "minutes_ago occurrences event chain daemon pool peer address user device user_agent key "
     "limit "
     "reason why problem error what"},
};

static struct json_value find_member(struct json_value value, const char *path, char name[64])
{
    for (size_t size; (size = strcspn(path, ". ")) > 0; path += size + (path[size] == '.')) {
        snprintf(name, 64, "%.*s", (int)size, path);
        value = json_get(value, name);
    }
    return value;
}

// The time since the node's start or a fault would lead to its peer address and its payout address,
// because the heights date the report. Returns a coarse form, or nullptr for any other member.
static const char *coarse_age(const char *name, uint64_t age)
{
    bool is_ms =
        labels_is_listed(" answered_ms_ago confirmed_ms_ago template_age_ms ", text_span_of(name));
    if (!is_ms && !labels_is_listed(" uptime_s minutes_ago ", text_span_of(name)))
        return nullptr;
    uint64_t minutes = age / (is_ms ? 60000 : strcmp(name, "uptime_s") == 0 ? 60 : 1);
    if (is_ms && minutes == 0) // the usual state of a healthy full node
        return "under a minute";
    return minutes < 60 ? "under an hour" : minutes < 1440 ? "hours" : "days";
}

static void write_value(struct labels *labels, const char *name, struct json_value value)
{
    char text[2 * ERROR_TEXT_SIZE];
    uint64_t count;
    size_t begin = labels->out->size;
    struct text_span raw = json_raw(value);
    const char *age = json_to_u64(value, &count) ? coarse_age(name, count) : nullptr;
    if (age != nullptr)
        write_text(labels->out, age);
    else if (json_is_number(value) || json_to_bool(value, &(bool){}) || strcmp(name, "code") == 0)
        write_bytes(labels->out, raw.at, raw.size);
    else if (json_to_text(value, text, sizeof(text)))
        labels_write_member(labels, name, text);
    for (struct json_value v = json_first(value); json_is_object(value) && json_exists(v);
         v = json_next(v)) {
        raw = json_name(v);
        if (json_to_u64(v, &count) && count > 0)
            write_format(labels->out, "%s%.*s %zu", labels->out->size > begin ? ", " : "",
                         (int)raw.size, raw.at, (size_t)count);
    }
}

// Leaves out empty members, and begins a new line with one that does not fit.
static void write_row(struct labels *labels, const char *members, struct json_value row)
{
    struct buffer *out = labels->out;
    size_t begin = out->size, line = begin;
    for (const char *path = members; *path != '\0'; path += strspn(path, " ")) {
        char name[64];
        size_t size = strcspn(path, " "), at = out->size;
        write_format(out, "%s%.*s: ", at == begin ? "- " : " | ", (int)size, path);
        size_t value_at = out->size;
        write_value(labels, name, find_member(row, path, name));
        if (out->size == value_at)
            out->size = at;
        if (out->size > at && at > begin && out->size - line > WIDTH) {
            out->data[at] = '\n'; // in place of " |"
            out->data[at + 1] = ' ';
            line = at;
        }
        path += size;
    }
    write_u8(out, '\n');
}

static void write_section(struct labels *labels, const struct fault_section *section,
                          struct json_value facts)
{
    char name[64];
    struct buffer *out = labels->out;
    struct json_value value = find_member(facts, section->path, name);
    size_t begin = out->size, left = json_is_array(value) ? json_size(value) : 1;
    if (!json_is_present(value))
        return;
    write_format(out, "\n## %s\n%s", section->title, left == 0 ? "None.\n" : "");
    struct json_value row = json_is_array(value) ? json_first(value) : value;
    for (; left > 0 && out->size - begin < SECTION_SIZE_MAX && out->size < SECTIONS_SIZE_MAX;
         left--) {
        write_row(labels, section->members, row);
        row = json_next(row);
    }
    if (left > 0)
        write_format(out, "(%zu more)\n", left);
}

// An error text can repeat a value, or a part such as the password of a URL.
static void hide_setting(struct labels *labels, const struct config_row *row, const char *value)
{
    const char *ends = row->kind == CONFIG_TEXT ? "{}." : ",;:@/?=&";
    if (!config_row_is_list(row))
        labels_hide(labels, text_span_of(value));
    for (size_t size; row->kind != CONFIG_PATH && *value != '\0';
         value += size + (value[size] != '\0')) {
        size = strcspn(value, ends);
        labels_hide(labels, plain_text_trim((struct text_span){value, size}));
    }
}

static void write_setting(struct labels *labels, const struct config_row *row, const char *value)
{
    struct text_span name = text_span_of(row->name);
    struct pool pool;
    write_format(labels->out, "%s = ", row->name);
    if (labels_is_listed(plain_settings, name) ||
        (row->kind == CONFIG_POOL_VALUE && pool_built_in_find(value, &pool))) {
        write_format(labels->out, "%s\n", value);
        return;
    }
    hide_setting(labels, row, value);
    for (size_t size; labels_is_listed(labelled_settings, name) && *value != '\0';) {
        size = config_row_is_list(row) ? strcspn(value, ",") : strlen(value);
        labels_write_value(labels, (struct text_span){value, size});
        value += size + strspn(value + size, ", ");
        write_text(labels->out, *value != '\0' ? ", " : "");
    }
    write_text(labels->out, *value != '\0' ? "(left out)\n" : "\n");
}

static void write_head(struct labels *labels, const struct config *config)
{
    struct utsname system = {};
    const struct config_row *row;
    (void)uname(&system);
    write_format(
        labels->out,
        "# shoal fault report\nThis file has no secrets. Labels such as <name-0> replace names, "
        "addresses and unknown words.\nIts counters can still identify a node that has just "
        "started, or one in a small pool.\n\nshoal %s, commit %s\n%s %.*s on %s, "
        "%zu processors, %ld MB of memory\n\n## Settings that differ from the defaults\n",
        SHOAL_VERSION, commit_id, system.sysname, (int)strspn(system.release, "0123456789."),
        system.release, system.machine, net_cores_granted(""),
        sysconf(_SC_PHYS_PAGES) / (1048576 / sysconf(_SC_PAGESIZE)));
    for (size_t i = 0; (row = config_row(i)) != nullptr; i++) {
        struct buffer value = buffer_init(sizeof(*config));
        if (row->kind == CONFIG_PATH) // in the form in which error messages quote it
            config_row_write(row, config, &value);
        else
            config_row_write_whole(row, config, &value);
        write_u8(&value, '\0');
        const char *text = (const char *)value.data;
        if (config->given[i] != CONFIG_LAYER_DEFAULT && strcmp(text, row->default_text) != 0)
            write_setting(labels, row, text);
        secret_clear(&value);
    }
}

void fault_report_write(const struct config *config, const struct buffer *facts,
                        const struct recording *recording, struct now now, struct buffer *out)
{
    struct labels labels = {.out = out};
    struct json *json = json_parse((const char *)facts->data, facts->size, TOKENS_MAX);
    // Write the report twice. The first pass collects the names to hide, because a sentence can
    // contain a word that only a later section identifies as a name.
    for (int pass = 0; pass < 2; pass++) {
        buffer_reset(out);
        write_head(&labels, config);
        for (size_t i = 0; json != nullptr && i < sizeof(sections) / sizeof(sections[0]); i++)
            write_section(&labels, &sections[i], json_root(json));
    }
    write_text(out, "\n## Stratum messages\n");
    conversation_write(recording, now, &labels, out);
    json_free(json);
    labels_clear(&labels);
}
