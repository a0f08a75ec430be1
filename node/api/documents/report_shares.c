// The documents "shares" and "share": the stored shares, newest first, and one share in full.
#include <stdio.h>
#include <string.h>
#include "node/base/team.h"
#include "node/coin/address_typed.h"
#include "node/coin/pow/target.h"
#include "node/api/documents/report_parts.h"

#define COUNTED_SHOWN_MAX 50 // listed blocks that paid for a share

struct team report_share_team(const struct report_sources *sources, const struct hash256 *id)
{
    uint8_t tag[SHARE_NODE_TAG_SIZE];
    struct team team;
    bool has_team = sharechain_share_tag(sources->sharechain, id, tag) && team_from_tag(tag, &team);
    return has_team ? team : (struct team){.name = ""};
}

void report_write_team(struct json_writer *writer, const uint8_t tag[SHARE_NODE_TAG_SIZE])
{
    struct team team;
    bool has_team = tag != NULL && team_from_tag(tag, &team);
    json_write_text(writer, "team", has_team ? team.name : NULL);
}

bool report_script(const struct report_sources *sources, struct report_call *call, const char *name,
                   struct script *script)
{
    const struct api_value *value = report_value(call, name);
    struct address_typed typed;
    char why[ADDRESS_WHY_SIZE];
    address_typed_read(value->text, strlen(value->text), &typed);
    if (address_decode(sources->pool->chain, typed.text, typed.size, script) == ADDRESS_OK)
        return true;
    address_typed_explain(sources->pool->chain, value->text, why);
    report_fail(call, 400, name, "\"%s\" is \"%.90s\": %s", name, value->text, why);
    return false;
}

static void write_share_row(void *context, const struct share_view *view)
{
    const struct report_context *shares = context;
    struct json_writer *writer = shares->writer;
    struct share share;
    struct hash256 pow;
    bool is_stored = sharechain_share_stored(shares->sources->sharechain, &view->id, &share, &pow);
    json_begin_object(writer, NULL);
    report_write_id(writer, "id", &view->id);
    report_write_payee(writer, shares->sources, &view->payout_script);
    report_write_aux_payee(writer, shares->sources, &view->aux_script);
    report_write_u256(writer, "weight", &view->weight);
    json_write_u64(writer, "link_height", view->link_height);
    report_write_nonzero(writer, "credited_height", view->credited_height);
    json_write_bool(writer, "is_link", view->is_link);
    json_write_bool(writer, "is_detached", view->is_detached);
    report_write_nonzero(writer, "time", is_stored ? share.info.time : 0);
    report_write_team(writer, is_stored ? share.info.node_tag : NULL);
    json_end_object(writer);
}

static void report_shares(const struct report_sources *sources, struct report_call *call,
                          struct json_writer *writer)
{
    struct script script;
    struct share_browse browse = {
        .from = report_number(call, "from"),
        .count_max = (size_t)report_number(call, "limit"),
    };
    if (report_value(call, "address")->is_given) {
        if (!report_script(sources, call, "address", &script))
            return;
        browse.script = &script;
    }
    struct report_context context = {sources, writer};
    struct sharechain_counts counts;
    sharechain_counts(sources->sharechain, &counts);
    json_write_u64(writer, "total", counts.shares);
    json_write_u64(writer, "loose", counts.loose);
    json_begin_array(writer, "shares");
    uint64_t next = sharechain_browse(sources->sharechain, &browse, write_share_row, &context);
    json_end_array(writer);
    report_write_next(writer, next != 0, next);
}

static const struct api_parameter shares_parameters[] = {
    {PARAMETER_LIMIT(500, 50)},
    {PARAMETER_FROM("The member next of the previous page; 0: the newest.")},
    {PARAMETER_ADDRESS("Only shares that pay this address.")},
};

const struct report_document report_shares_document = {
    .route = {.name = "shares",
              .path = "shares",
              .summary = "Shares of the share-chain, the newest first.",
              .doc = "Pages may overlap, because the chain grows.",
              API_PARAMETERS(shares_parameters)},
    .life_ms = 500,
    .write = report_shares,
};

static void write_bits(struct json_writer *writer, const char *name, uint32_t bits)
{
    char text[9];
    snprintf(text, sizeof(text), "%08x", (unsigned)bits);
    json_write_text(writer, name, text);
}

static void write_header(struct json_writer *writer, const uint8_t bytes[HEADER_SIZE])
{
    struct header header;
    header_decode(bytes, &header);
    json_begin_object(writer, "header");
    json_write_i64(writer, "version", header.version);
    report_write_block_id(writer, "prev", &header.prev);
    report_write_block_id(writer, "merkle_root", &header.merkle_root);
    json_write_u64(writer, "time", header.time);
    write_bits(writer, "bits", header.bits);
    json_write_u64(writer, "nonce", header.nonce);
    json_end_object(writer);
}

static void write_info(struct json_writer *writer, const struct share_info *info)
{
    json_begin_object(writer, "share_info");
    report_write_id(writer, "anchor", &info->anchor);
    json_write_u64(writer, "link_height", info->link_height);
    json_write_u64(writer, "time", info->time);
    write_bits(writer, "link_bits", info->link_bits);
    json_write_u64(writer, "grain_shift", info->grain_shift);
    json_write_hex(writer, "node_tag", info->node_tag, sizeof(info->node_tag));
    report_write_id(writer, "body_root", &info->body_root);
    if (info->has_aux)
        json_write_hex(writer, "aux", info->aux, sizeof(info->aux));
    else
        json_write_null(writer, "aux");
    json_end_object(writer);
}

static void write_credit(const struct report_sources *sources, const struct share_view *view,
                         struct json_writer *writer)
{
    struct link_view link;
    if (view->credited_height == 0 ||
        !sharechain_link_at(sources->sharechain, view->credited_height, &link)) {
        json_write_null(writer, "credited_by");
        return;
    }
    json_begin_object(writer, "credited_by");
    json_write_u64(writer, "height", link.height);
    report_write_id(writer, "id", &link.id);
    json_end_object(writer);
}

void report_write_share_outputs(const struct report_sources *sources, const struct hash256 *id,
                                enum coin coin, struct json_writer *writer)
{
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    size_t count;
    if (sharechain_share_outputs(sources->sharechain, id, coin, outputs, &count))
        report_write_outputs(sources, coin, outputs, count, writer);
    else
        json_write_null(writer, "outputs"); // no share of ours, or not any more
}

static void write_stored(const struct report_sources *sources, const struct share *share,
                         const struct hash256 *pow, struct json_writer *writer)
{
    const struct pow_algorithm *algorithm = pow_algorithm(sources->pool->chain->pow);
    struct header header;
    struct u256 reached = target_of_hash(pow), target;
    header_decode(share->header, &header);
    bool is_block = target_expand(header.bits, &target) && target_is_met(pow, &target);
    json_write_u64(writer, "time", share->info.time);
    report_write_team(writer, share->info.node_tag);
    json_write_bool(writer, "is_block", is_block);
    json_write_double(writer, "difficulty", target_to_difficulty(&reached, algorithm));
    report_write_block_id(writer, "proof_of_work", pow);
    write_header(writer, share->header);
    write_info(writer, &share->info);
    report_write_sats(writer, "value_sats", share->coinbase_value);
    json_write_hex(writer, "extranonce", share->extranonce, sizeof(share->extranonce));
}

static bool holds(const struct report_sources *sources, const struct window_view *window,
                  uint32_t height)
{
    struct link_view there;
    return height <= window->epoch_height && height + window->links_count > window->epoch_height &&
           sharechain_link_at(sources->sharechain, window->epoch_height, &there) &&
           hash_equal(&there.id, &window->epoch);
}

// Whether the next block pays for the credits of the link at this height.
static bool counts_next(const struct report_sources *sources, uint32_t height)
{
    struct window_view window;
    if (height == 0 || sources->work->mint == NULL || sources->work->mint->is_solo)
        return false;
    struct hash256 epoch = report_epoch(sources, sources->work->mint);
    return sharechain_window(sources->sharechain, &epoch, &window) &&
           holds(sources, &window, height);
}

static void write_counted(const struct report_sources *sources, const struct paid_block *paid,
                          const struct script *payee, struct json_writer *writer)
{
    int64_t confirmations;
    uint64_t amount = 0;
    const char *place = report_paid_place(sources, paid, &confirmations);
    for (size_t i = 0; i < paid->outputs_count; i++) {
        if (script_compare(&paid->outputs[i].script, payee) == 0)
            amount += paid->outputs[i].amount;
    }
    json_begin_object(writer, NULL);
    report_write_block_id(writer, "id", &paid->id);
    json_write_i64(writer, "height", paid->height);
    json_write_u64(writer, "found_at", paid->time);
    report_write_place(writer, sources, COIN_OWN, place, confirmations);
    report_write_sats(writer, "amount_sats", amount);
    json_end_object(writer);
}

// Writes the members "counts_next", "counted_in" (newest first) and "counted_in_total".
static void write_counted_in(const struct report_sources *sources, const struct share_view *view,
                             struct json_writer *writer)
{
    uint32_t height = view->credited_height;
    struct window_view window;
    uint64_t total = 0;
    json_write_bool(writer, "counts_next", counts_next(sources, height));
    json_begin_array(writer, "counted_in");
    for (size_t i = payout_book_count(sources->payout_book); i > 0 && height > 0; i--) {
        const struct paid_block *paid = payout_book_get(sources->payout_book, i - 1);
        if (paid->link_height <= height ||
            !sharechain_share_window(sources->sharechain, &paid->id, &window) ||
            !holds(sources, &window, height))
            continue;
        if (total < COUNTED_SHOWN_MAX)
            write_counted(sources, paid, &view->payout_script, writer);
        total++;
    }
    json_end_array(writer);
    json_write_u64(writer, "counted_in_total", total);
}

static void report_share(const struct report_sources *sources, struct report_call *call,
                         struct json_writer *writer)
{
    struct hash256 id = {{0}}, pow;
    struct share_view view;
    struct share share;
    uint8_t bytes[SHARE_SIZE_MAX];
    struct buffer raw;
    report_hash(call, "id", false, &id);
    if (!sharechain_share(sources->sharechain, &id, &view) ||
        !sharechain_share_stored(sources->sharechain, &id, &share, &pow)) {
        report_fail(call, 404, "id",
                    "unknown share id: use the wire order, as in the document \"shares\"; shares "
                    "are deleted after two payout windows");
        return;
    }
    report_write_id(writer, "id", &view.id);
    report_write_block_id(writer, "block_id", &view.id);
    report_write_payee(writer, sources, &view.payout_script);
    report_write_aux_payee(writer, sources, &view.aux_script);
    report_write_u256(writer, "weight", &view.weight);
    json_write_bool(writer, "is_link", view.is_link);
    json_write_bool(writer, "is_detached", view.is_detached);
    write_credit(sources, &view, writer);
    write_counted_in(sources, &view, writer);
    write_stored(sources, &share, &pow, writer);
    report_write_share_outputs(sources, &id, COIN_OWN, writer);
    buffer_init_fixed(&raw, bytes, sizeof(bytes));
    if (sharechain_share_bytes(sources->sharechain, &id, &raw))
        json_write_hex(writer, "raw", raw.data, raw.size);
    else
        json_write_null(writer, "raw");
}

static const struct api_parameter share_parameters[] = {
    {"id", API_HASH, .meaning = "Id of the share, as the document shares shows it."},
};

const struct report_document report_share_document = {
    .route = {.name = "share",
              .path = "shares/{id}",
              .summary = "One share in full.",
              .doc = "Shares older than two payout windows are not stored.",
              API_PARAMETERS(share_parameters),
              .problems = {404}},
    .life_ms = 1000,
    .write = report_share,
};
