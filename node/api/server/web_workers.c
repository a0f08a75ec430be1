#include "node/api/server/web_workers.h"
#include "node/api/documents/document.h"
#include "node/view/view.h"

#define FIRST_LIFE_MS 1000

static struct http_body *make_part(const struct web_workers *workers, struct metrics_place *place)
{
    struct buffer text = buffer_init(METRICS_WORKERS_SIZE_MAX);
    metrics_write_workers(workers->sources, place, &text);
    struct http_body *body = http_body_new_part(text.data, text.size);
    buffer_clear(&text);
    return body;
}

static struct web_scrape *find_scrape(struct web_workers *workers, uint64_t ticket)
{
    for (size_t i = 0; i < WEB_WORKERS_SCRAPES_MAX; i++) {
        if (workers->scrapes[i].ticket == ticket)
            return &workers->scrapes[i];
    }
    return nullptr;
}

void web_workers_answer(struct web_workers *workers, uint64_t ticket, struct http_reply *reply)
{
    struct now now = view_now(workers->sources->view);
    if (workers->first == nullptr || mono_is_due(workers->first_until, now)) {
        http_body_unref(workers->first);
        workers->after_first = (struct metrics_place){.metric = 0};
        workers->first = make_part(workers, &workers->after_first);
        workers->first_until = mono_after(now.mono, FIRST_LIFE_MS);
    }
    if (!workers->after_first.is_done) {
        struct web_scrape *scrape = find_scrape(workers, 0);
        if (scrape == nullptr) {
            http_reply_fail(reply, 503, nullptr,
                            "Other clients are reading the metrics of workers. Try again later.");
            return;
        }
        *scrape = (struct web_scrape){ticket, workers->after_first};
        reply->has_parts = true;
    }
    reply->body = http_body_ref(workers->first);
}

void web_workers_part_sent(struct web_workers *workers, struct http_server *server, uint64_t ticket,
                           bool wants_more)
{
    struct web_scrape *scrape = find_scrape(workers, ticket);
    if (scrape == nullptr)
        return;
    if (wants_more) {
        struct http_body *part = make_part(workers, &scrape->place);
        http_server_send_part(server, ticket, part, scrape->place.is_done);
    }
    if (!wants_more || scrape->place.is_done)
        scrape->ticket = 0;
}

void web_workers_clear(struct web_workers *workers)
{
    http_body_unref(workers->first);
}
