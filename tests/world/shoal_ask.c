// The client of a node's control socket.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "tests/world/document.h"
#include "tests/world/io/internal.h"
#include "tests/world/shoal.h"

#define ANSWER_MS MINUTE

struct question {
    const char *line;
    struct buffer answer;
    bool has_ended;
};

static void on_connected(void *context, struct net_connection *connection)
{
    const struct question *question = context;
    net_connection_write(connection, question->line, strlen(question->line));
}

static void on_received(void *context, struct net_connection *connection, const uint8_t *data,
                        size_t size)
{
    struct question *question = context;
    write_bytes(&question->answer, data, size);
    if (data[size - 1] == '\n')
        net_connection_close(connection);
}

static void on_closed(void *context, struct net_connection *, const char *)
{
    ((struct question *)context)->has_ended = true;
}

// Runs only the turns that the answer needs.
static void ask(struct shoal *shoal, struct question *question)
{
    static const struct net_connection_events events = {
        .connected = on_connected, .received = on_received, .closed = on_closed};
    struct world *world = shoal_world(shoal);
    struct net_loop *loop = host_loop(shoal_host(shoal));
    const char *path = world_text(world, "unix:%s/control.sock", shoal_data(shoal));
    int64_t until_ms = world_elapsed(world) + ANSWER_MS;
    question->has_ended = false;
    net_connect(loop, &(struct net_connect_options){.host = path}, &events, question);
    while (!question->has_ended && world_run_turn(world, until_ms))
        continue;
    net_loop_free(loop);
}

struct json_value shoal_ask(struct shoal *shoal, const char *format, ...)
{
    char text[4096];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    struct world *world = shoal_world(shoal);
    struct question question = {.line = text[0] == '{'
                                            ? world_text(world, "%s\n", text)
                                            : world_text(world, "{\"command\":\"%s\"}\n", text)};
    question.answer = buffer_init(SIZE_MAX);
    ask(shoal, &question);
    if (question.answer.size == 0) // an upgrade closes the connection
        ask(shoal, &question);
    if (question.answer.size == 0)
        fail_msg("%s does not answer \"%s\"", shoal_host(shoal)->name, text);
    struct json_value answer = document_parse(world, question.answer.data, question.answer.size);
    buffer_clear(&question.answer);
    return answer;
}

static void send_line(void *line, struct net_connection *connection)
{
    net_connection_write(connection, line, strlen(line));
}

static void ignore_answer(void *, struct net_connection *, const uint8_t *, size_t)
{
}

static void ignore_close(void *, struct net_connection *, const char *)
{
}

struct net_loop *shoal_ask_and_stay(struct shoal *shoal, const char *command)
{
    static const struct net_connection_events events = {
        .connected = send_line, .received = ignore_answer, .closed = ignore_close};
    struct world *world = shoal_world(shoal);
    struct net_loop *loop = host_loop(shoal_host(shoal));
    const char *path = world_text(world, "unix:%s/control.sock", shoal_data(shoal));
    const char *text = world_text(world, "{\"command\":\"%s\"}\n", command);
    char *line = memory_copy(text, strlen(text) + 1);
    world_keep(world, free, line);
    net_connect(loop, &(struct net_connect_options){.host = path}, &events, line);
    return loop;
}

void shoal_hang_up(struct net_loop *client)
{
    net_loop_free(client);
}
