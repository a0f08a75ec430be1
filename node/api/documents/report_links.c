// The documents "links" and "link": the best chain, newest link first, and one link with the grains
// that it includes and credits.
#include "node/api/documents/report_parts.h"

static void write_members(const struct report_sources *sources, const struct link_view *link,
                          struct json_writer *writer)
{
    json_write_u64(writer, "height", link->height);
    report_write_id(writer, "id", &link->id);
    json_write_u64(writer, "time", link->time);
    report_write_payee(writer, sources, &link->payout_script);
    json_write_u64(writer, "grains", link->grains_count);
    report_write_u256(writer, "weight", &link->weight);
    report_write_u256(writer, "credits", &link->credits);
    json_write_i64(writer, "tip_height", link->tip_height);
    json_write_bool(writer, "is_detached", link->is_detached);
    // Whether the link is also a block found by a miner of this node.
    json_write_bool(writer, "is_found_block", blocks_find(sources->blocks, &link->id) != NULL);
}

void report_links(const struct report_sources *sources, struct report_call *call,
                  struct json_writer *writer)
{
    struct link_view tip, link;
    uint64_t from = report_number(call, "from"), limit = report_number(call, "limit");
    sharechain_tip(sources->sharechain, &tip);
    uint32_t low = sharechain_root_height(sources->sharechain);
    uint32_t height = from == 0 || from > tip.height ? tip.height : (uint32_t)from;
    json_begin_array(writer, "links");
    for (; height > 0 && limit > 0 && sharechain_link_at(sources->sharechain, height, &link);
         limit--) {
        json_begin_object(writer, NULL);
        write_members(sources, &link, writer);
        json_end_object(writer);
        height--;
    }
    json_end_array(writer);
    report_write_next(writer, height > 0 && height >= low, height);
}

static void write_credit(void *context, const struct script *script, const struct u256 *weight)
{
    const struct report_context *link = context;
    json_begin_object(link->writer, NULL);
    report_write_payee(link->writer, link->sources, script);
    report_write_u256(link->writer, "weight", weight);
    json_end_object(link->writer);
}

static void write_grain(void *context, const struct share_view *view)
{
    const struct report_context *link = context;
    struct json_writer *writer = link->writer;
    uint8_t tag[SHARE_NODE_TAG_SIZE];
    json_begin_object(writer, NULL);
    report_write_id(writer, "id", &view->id);
    report_write_payee(writer, link->sources, &view->payout_script);
    report_write_u256(writer, "weight", &view->weight);
    bool has_tag = sharechain_share_tag(link->sources->sharechain, &view->id, tag);
    report_write_team(writer, has_tag ? tag : NULL);
    json_end_object(writer);
}

void report_link(const struct report_sources *sources, struct report_call *call,
                 struct json_writer *writer)
{
    struct hash256 id = {{0}};
    struct link_view link, there;
    uint8_t tag[SHARE_NODE_TAG_SIZE];
    report_hash(call, "id", false, &id);
    if (!sharechain_link(sources->sharechain, &id, &link) || link.height == 0) {
        report_fail(call, 404, "id",
                    "unknown link id: use the wire order, as in the document \"links\"");
        return;
    }
    write_members(sources, &link, writer);
    bool is_best = sharechain_link_at(sources->sharechain, link.height, &there) &&
                   hash_equal(&there.id, &link.id);
    report_write_id(writer, "anchor", &link.anchor);
    report_write_u256(writer, "work", &link.work);
    report_write_block_id(writer, "tip", &link.tip);
    json_write_bool(writer, "is_on_best_chain", is_best);
    bool has_tag = sharechain_share_tag(sources->sharechain, &id, tag);
    report_write_team(writer, has_tag ? tag : NULL);
    struct report_context context = {sources, writer};
    json_begin_array(writer, "included");
    sharechain_each_included(sources->sharechain, &id, write_grain, &context);
    json_end_array(writer);
    json_begin_array(writer, "credited");
    sharechain_link_credits(sources->sharechain, &id, COIN_OWN, write_credit, &context);
    json_end_array(writer);
}
