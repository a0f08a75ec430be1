// `shoal top`: queries the node once a second over its control socket and shows the answers in the
// terminal until the user quits.
#include <errno.h>
#include <string.h>
#include "node/cli/command/line.h"
#include "node/cli/command/text.h"
#include "node/client/node_client.h"
#include "node/io/net/terminal.h"
#include "node/cli/show/top.h"

#define REFRESH_MS 1000

struct watching {
    struct net_loop *loop;
    struct net_terminal *terminal;
    struct net_timer *tick;
    struct node_client *client;
    struct top *top;
    const char *wanted; // the requested document; nullptr: none
    size_t wanted_index;
    bool is_again; // query again after this answer
};

static void draw(struct watching *watching)
{
    struct buffer text = buffer_init(16u << 20);
    top_draw(watching->top, &text);
    bool is_there = !text.failed && (text.size == 0 ||
                                     net_terminal_write(watching->terminal, text.data, text.size));
    buffer_clear(&text);
    if (!is_there)
        net_loop_stop(watching->loop);
}

static void request(struct watching *watching, size_t i)
{
    watching->wanted_index = i;
    watching->wanted = top_wants(watching->top, i);
    if (watching->wanted == nullptr)
        return;
    node_client_request(watching->client, watching->wanted);
    (void)node_client_send(watching->client);
}

static void request_all(struct watching *watching)
{
    watching->is_again = watching->wanted != nullptr;
    if (watching->wanted == nullptr)
        request(watching, 0);
}

static void on_answered(void *context, struct json *answer, const struct error *error)
{
    struct watching *watching = context;
    const struct buffer *text = node_client_text(watching->client);
    if (answer == nullptr) {
        top_set_problem(watching->top, error->text);
        watching->wanted = nullptr;
    } else {
        top_set_document(watching->top, watching->wanted, text->data, text->size);
        json_free(answer);
        request(watching, watching->wanted_index + 1);
    }
    if (watching->wanted != nullptr)
        return;
    draw(watching);
    if (watching->is_again)
        request_all(watching);
}

static void on_tick(void *context, struct now now)
{
    struct watching *watching = context;
    net_timer_start(watching->tick, mono_after(now.mono, REFRESH_MS));
    if (watching->wanted == nullptr)
        request_all(watching);
}

static void on_resized(void *context)
{
    struct watching *watching = context;
    size_t columns, rows;
    net_terminal_size(watching->terminal, &columns, &rows);
    top_resize(watching->top, columns, rows);
    draw(watching);
}

static void on_typed(void *context, const uint8_t *keys, size_t size)
{
    struct watching *watching = context;
    if (size == 0) {
        net_loop_stop(watching->loop);
        return;
    }
    switch (top_type(watching->top, keys, size)) {
    case TOP_NOTHING:
        return;
    case TOP_REQUEST:
        request_all(watching);
        draw(watching);
        return;
    case TOP_DRAW:
        draw(watching);
        return;
    case TOP_SUSPEND:
        net_terminal_suspend(watching->terminal);
        on_resized(watching);
        return;
    case TOP_QUIT:
        net_loop_stop(watching->loop);
        return;
    }
}

static void on_signal(void *context, enum net_signal)
{
    struct watching *watching = context;
    net_loop_stop(watching->loop);
}

static int watch(struct watching *watching)
{
    static const struct net_terminal_events events = {.typed = on_typed, .resized = on_resized};
    if (!net_loop_catch_signals(watching->loop, on_signal, watching))
        return command_fail(EXIT_FAILED, "cannot install signal handlers");
    watching->terminal = net_terminal_open(watching->loop, &events, watching);
    if (watching->terminal == nullptr)
        return command_fail(EXIT_FAILED, "top needs a terminal for input and output; use "
                                         "\"shoal status --json\" in programs");
    on_tick(watching, net_loop_now(watching->loop));
    on_resized(watching);
    net_loop_run(watching->loop);
    net_terminal_close(watching->terminal);
    return EXIT_OK;
}

int command_top(struct command_line *line)
{
    // Waiting for a node makes sense only where one has run.
    if (command_line_lacks_node(line))
        return command_fail_unreached(line, "no node of this user: ~/.shoal does not exist");
    struct watching watching = {.loop = net_loop_new()};
    if (watching.loop == nullptr)
        return command_fail(EXIT_FAILED, "cannot start the event loop: %s", strerror(errno));
    watching.client = node_client_new(watching.loop, line->config.data, on_answered, &watching);
    watching.tick = net_timer_new(watching.loop, on_tick, &watching);
    watching.top = top_new(console_has_colours());
    int status = watch(&watching);
    node_client_close(watching.client);
    net_timer_free(watching.tick);
    top_free(watching.top);
    net_loop_free(watching.loop);
    return status;
}
