#include "tests/world/search/holdings.h"
#include <stdlib.h>

#define SHARES_MS HOUR // longer than a disk stays full

static void write_shares(const struct stage *stage, const struct site *site, int64_t until_ms,
                         struct buffer *out)
{
    for (const struct find *find = stage->finds; find < stage->finds + stage->finds_count; find++) {
        if (find->device->site != site || find->at_ms > until_ms ||
            find->at_ms < until_ms - SHARES_MS)
            continue;
        if (stage_has_share(site, find->share.id))
            write_format(out, "share %s\n", find->share.id);
    }
}

static void write_blocks(struct json_value blocks, struct buffer *out)
{
    for (struct json_value row = json_first(blocks); json_exists(row); row = json_next(row))
        write_format(out, "block %s\n", text_at(row, "id"));
}

static void write_payments(struct json_value rows, struct buffer *out)
{
    for (struct json_value row = json_first(rows); json_exists(row); row = json_next(row))
        write_format(out, "payment of %s to %s in %s\n", text_at(row, "amount_sats"),
                     text_at(row, "address"), text_at(row, "hash"));
}

const char *holdings_read(const struct stage *stage, const struct site *site, int64_t until_ms)
{
    struct buffer out = buffer_init(SIZE_MAX);
    struct json_value page = shoal_ask(site->node, "payment_rows");
    write_payments(json_get(page, "payments"), &out);
    while (json_is_present(json_get(page, "next"))) {
        page = shoal_ask(site->node, "{\"command\":\"payment_rows\",\"after\":\"%s\"}",
                         text_at(page, "next"));
        write_payments(json_get(page, "payments"), &out);
    }
    write_shares(stage, site, until_ms, &out);
    struct json_value found = shoal_ask(site->node, "{\"command\":\"blocks\",\"limit\":500}");
    write_blocks(value_at(found, "blocks"), &out);
    write_blocks(value_at(found, "aux.blocks"), &out);
    write_u8(&out, 0);
    world_at_end(stage->world, free, out.data);
    return (const char *)out.data;
}
