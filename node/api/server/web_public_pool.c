// The answers follow public-pool's src/app.controller.ts and src/controllers/client at commit
// f02840a. Tools convert all values to numbers, so an unknown value is left out, never null.
#include "node/api/server/web_public_pool.h"
#include <stdio.h>
#include <string.h>
#include "node/coin/address_typed.h"
#include "node/coin/pow/sha256.h"
#include "node/coin/pow/target.h"
#include "node/api/documents/parts.h"
#include "node/base/text/calendar.h"
#include "node/view/miners/stratum.h"
#include "node/view/work/work.h"

#define LIFE_MS     1000 // of an answer in the cache
#define WORKERS_MAX 2000 // workers listed for an address; workersCount counts all

static struct json_writer begin(const struct api_call *call, struct http_reply *reply)
{
    if (call->identity.role == API_PUBLIC)
        reply->good_ms = LIFE_MS;
    return json_begin_document(reply->text);
}

// "2026-12-31T23:59:59.000Z", as JavaScript writes dates.
static void write_date(struct json_writer *writer, const char *name, struct wall_time time)
{
    char text[CALENDAR_TEXT_SIZE], date[CALENDAR_TEXT_SIZE + 8];
    calendar_write_time(wall_seconds(time), 0, text);
    *strchr(text, ' ') = 'T';
    snprintf(date, sizeof(date), "%s.000Z", text);
    json_write_text(writer, name, date);
}

// Connections of the same name are one worker here, so its id follows from the name.
static void write_worker(struct json_writer *writer, const struct worker_view *worker)
{
    char best[64];
    struct hash256 id = sha256_once(worker->name, strlen(worker->name));
    snprintf(best, sizeof(best), "%.2f", worker->figures.best_difficulty);
    json_begin_object(writer, nullptr);
    json_write_hex(writer, "sessionId", id.bytes, 4);
    json_write_text(writer, "name", worker->name[0] == '\0' ? "worker" : worker->name);
    json_write_text(writer, "bestDifficulty", best);
    json_write_estimate(writer, "hashRate", worker->figures.hashrates[RATE_10M]);
    write_date(writer, "startTime", worker->since);
    write_date(writer, "lastSeen",
               worker->figures.share_at.ms > 0 ? worker->figures.share_at : worker->since);
    json_end_object(writer);
}

// The walk ends at the last worker that is listed.
static void write_workers(struct json_writer *writer, const struct miner_book *book,
                          const struct script *payout, struct now now)
{
    struct worker_counts counts = miner_book_count_workers(book, payout, now);
    size_t online = counts.of[WORKER_SILENT] + counts.of[WORKER_LOW] + counts.of[WORKER_MINING];
    size_t left = online < WORKERS_MAX ? online : WORKERS_MAX, count;
    struct worker_place place = {.name = ""};
    struct worker_line lines[WORKER_LINES_MAX];
    json_begin_array(writer, "workers");
    while (left > 0 && (count = miner_book_next_lines(book, payout, &place, now, lines)) > 0) {
        for (size_t i = 0; i < count && left > 0; i++) {
            struct worker_view worker;
            if (lines[i].state == WORKER_AWAY || lines[i].state == WORKER_INACTIVE)
                continue;
            miner_book_view_worker(lines[i].worker, now, &worker);
            write_worker(writer, &worker);
            left--;
        }
    }
    json_end_array(writer);
    json_write_u64(writer, "workersCount", online);
}

static void answer_client(void *context, const struct api_call *call, struct http_reply *reply)
{
    const struct document_sources *sources = context;
    const char *text = call->values[0].text;
    struct now now = call->now;
    struct error why;
    struct script payout;
    struct miner_view miner;
    if (!address_typed_decode(sources->pool->chain, text, &payout, &why)) {
        http_reply_fail(reply, 404, "address", why.text);
        return;
    }
    struct json_writer writer = begin(call, reply);
    if (miner_book_find(sources->books->miner_book, &payout, now, &miner))
        json_write_double(&writer, "bestDifficulty", miner.figures.best_difficulty);
    write_workers(&writer, sources->books->miner_book, &payout, now);
    json_end_object(&writer);
}

// Leaves "worker" and "sessionId" empty, because the node does not know the workers of other nodes.
static void write_blocks(struct json_writer *writer, const struct document_sources *sources)
{
    struct ledger_list blocks = ledger_blocks(sources->books->ledger, COIN_OWN);
    // List only the newest blocks: without a daemon, the ledger keeps any number of blocks.
    size_t first = blocks.count;
    for (size_t listed = 0; first > 0 && listed < LEDGER_OWN_MAX; first--)
        listed += ledger_is_pool_block(blocks.items[first - 1]) ? 1 : 0;
    json_begin_array(writer, "blocksFound");
    for (size_t i = first; i < blocks.count; i++) {
        const struct ledger_block *block = blocks.items[i];
        if (!ledger_is_pool_block(block) || block->state == BLOCK_ORPHANED)
            continue;
        char address[ADDRESS_SIZE_MAX];
        bool has_address = address_encode(sources->pool->chain, &block->payout_script, address);
        json_begin_object(writer, nullptr);
        json_write_i64(writer, "height", block->height);
        json_write_text(writer, "minerAddress", has_address ? address : "");
        json_write_text(writer, "worker", "");
        json_write_text(writer, "sessionId", "");
        json_end_object(writer);
    }
    json_end_array(writer);
}

static void answer_pool(void *context, const struct api_call *call, struct http_reply *reply)
{
    const struct document_sources *sources = context;
    struct link_view tip = sharechain_tip(sources->sharechain);
    const struct mint *mint = view_work(sources->view).mint;
    struct json_writer writer = begin(call, reply);
    json_write_estimate(&writer, "totalHashRate", view_forecast_hashrate(sources->view, COIN_OWN));
    json_write_i64(&writer, "blockHeight", mint != nullptr ? mint->height - 1 : tip.tip_height);
    json_write_u64(&writer, "totalMiners", view_stratum_totals(sources->view).sessions_authorized);
    write_blocks(&writer, sources);
    json_write_u64(&writer, "fee", 0);
    json_end_object(&writer);
}

static void answer_network(void *context, const struct api_call *call, struct http_reply *reply)
{
    const struct document_sources *sources = context;
    const struct chain_params *chain = sources->pool->chain;
    const struct block_template *work = view_work(sources->view).templates[COIN_OWN];
    struct u256 target;
    if (work == nullptr ||
        !target_expand(view_usual_bits(sources->view, &work->prev, work->bits), &target)) {
        http_reply_fail(reply, 503, nullptr,
                        "The full node has not supplied work yet. Try again later.");
        return;
    }
    struct u256 hashes = target_work(&target);
    uint32_t spacing =
        chain_block_spacing(chain, ledger_pace(sources->books->ledger, COIN_OWN), work->height);
    struct json_writer writer = begin(call, reply);
    json_write_i64(&writer, "blocks", (int64_t)work->height - 1);
    // Daemons of all coins use Bitcoin's scale.
    json_write_double(&writer, "difficulty",
                      target_to_difficulty(&target, pow_algorithm(POW_SHA256D)));
    json_write_estimate(&writer, "networkhashps", u256_to_double(&hashes) / spacing);
    json_write_text(&writer, "chain", chain->rpc_chain_names[0]);
    json_end_object(&writer);
}

static const struct api_parameter client_parameters[] = {
    {"address", API_NAME, .min = 1, .max = 160,
     .meaning = "Payout address on the chain of the pool."},
};

static const struct api_route client_route = {.path = "client/{address}",
                                              API_PARAMETERS(client_parameters)};
static const struct api_route pool_route = {.path = "pool"};
static const struct api_route network_route = {.path = "network"};

struct api_router *web_public_pool_router_new(struct document_sources *sources)
{
    struct api_router *router = api_router_new(WEB_PUBLIC_POOL_PREFIX);
    api_router_add(router, &client_route, answer_client, sources);
    api_router_add(router, &pool_route, answer_pool, sources);
    api_router_add(router, &network_route, answer_network, sources);
    return router;
}
