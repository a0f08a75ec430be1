// Answers /metrics/workers. The text of a large site has 70 MB, so it goes out in parts, each made
// in a turn of its own when the client has read the one before. All clients share the first part
// for a second; for most nodes that is the whole text.
#ifndef SHOAL_NODE_API_SERVER_WEB_WORKERS_H
#define SHOAL_NODE_API_SERVER_WEB_WORKERS_H

#include "node/api/metrics/metrics.h"

#define WEB_WORKERS_SCRAPES_MAX 4 // multi-part answers in progress

// Begins zeroed, except for the sources.
struct web_workers {
    const struct document_sources *sources;
    struct http_body *first; // nullptr before the first request
    struct mono_time first_until;
    struct metrics_place after_first;
    struct web_scrape {
        uint64_t ticket; // 0: unused
        struct metrics_place place;
    } scrapes[WEB_WORKERS_SCRAPES_MAX];
};

void web_workers_clear(struct web_workers *workers);
void web_workers_answer(struct web_workers *workers, uint64_t ticket, struct http_reply *reply);
// As http_part_sent. Ignores the tickets of other answers.
void web_workers_part_sent(struct web_workers *workers, struct http_server *server, uint64_t ticket,
                           bool wants_more);

#endif
