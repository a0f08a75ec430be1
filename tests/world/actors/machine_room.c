#include "tests/world/actors/machine_room.h"
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "node/io/http/server.h"
#include "node/io/net/tcp.h"
#include "tests/unit/node/mining/devices/recorded_replies.h"
#include "tests/world/actors/inbox.h"

#define MODELS_COUNT 8
#define LINE_SIZE    16384

static const struct firmware_model {
    const char *name, *agent;
    const char *command; // that reports the power on port 4028; nullptr: HTTP does
    const char *mining, *paused;
    bool disconnects; // while paused; an assumption, so that both cases occur
} models[MODELS_COUNT] = {
    {"axeos", "bitaxe/BM1370/v2.14.0", nullptr, "{\"power\":17.5}", "{\"power\":5}", false},
    {"axeos-2.13", "bitaxe/BM1370/v2.13.0", nullptr, "{\"power\":17.5}", nullptr, false},
    {"nerdqaxe", "NerdQAxe++/BM1370/v1.0.37", nullptr, "{\"power\":76}", "{\"power\":0}", true},
    {"nerdqaxe-otp", "NerdQAxe++/BM1370/v1.0.37", nullptr, "{\"power\":76}", "{\"power\":0}", true},
    {"avalon", "cgminer/4.11.1", "stats", AVALON_15, AVALON_Q, false},
    {"avalon-1466", "cgminer/4.11.1", "stats", AVALON_15, AVALON_Q, false},
    {"avalon-nano", "cgminer/4.11.1", "stats", AVALON_NANO_3S, nullptr, false},
    {"braiins", "bosminer-plus-tuner", "tunerstatus", BRAIINS_TUNER_STATUS, "{}", true},
};

struct room_place {
    struct room_machine machine;
    const struct firmware_model *model;
    struct rig *rig;
    struct http_server *server;
    struct net_listener *listener;
};

struct machine_room {
    struct shoal *node;
    struct room_place places[MODELS_COUNT];
    size_t count;
    pid_t python;
    FILE *answers; // a socket, which also takes the calls
};

static const char *figures_of(const struct room_place *place)
{
    return place->machine.is_paused ? place->model->paused : place->model->mining;
}

// Requests within the world come from the node, which must only read.
static void on_request(void *context, const struct http_request *request, struct http_reply *reply)
{
    assert_int_equal(request->method, HTTP_GET);
    write_text(reply->text, figures_of(context));
}

static void on_command(void *context, struct net_connection *connection, const uint8_t *data,
                       size_t size)
{
    const struct room_place *place = context;
    const char *command = place->model->command;
    const char *reply =
        memmem(data, size, command, strlen(command)) != nullptr ? figures_of(place) : "{}";
    assert_null(memmem(data, size, "ascset", strlen("ascset")));
    assert_null(memmem(data, size, "pause", strlen("pause")));
    net_connection_write(connection, reply, strlen(reply) + 1);
}

static void on_closed(void *, struct net_connection *, const char *)
{
}

static void on_accepted(void *context, struct net_connection *connection)
{
    static const struct net_connection_events events = {.received = on_command,
                                                        .closed = on_closed};
    net_connection_begin(connection, &events, context);
}

static void send_call(const struct machine_room *room, struct bytes_view event)
{
    const struct world *world = shoal_world(room->node);
    struct buffer line = buffer_init(LINE_SIZE);
    struct json_writer writer = json_writer_init(&line);
    json_begin_object(&writer, nullptr);
    json_write_i64(&writer, "now", world_start(world) + world_elapsed(world) / SECOND);
    json_write_text_sized(&writer, "event", (const char *)event.data, event.size);
    json_begin_object(&writer, "machines");
    for (const struct room_place *at = room->places; at < room->places + room->count; at++) {
        if (!at->machine.is_unreachable)
            json_write_text(&writer, at->machine.ip, at->model->name);
    }
    json_end_object(&writer);
    json_end_object(&writer);
    write_u8(&line, '\n');
    assert_int_equal(send(fileno(room->answers), line.data, line.size, MSG_NOSIGNAL), line.size);
    buffer_clear(&line);
}

static int run_script(void *context, struct bytes_view input, char answer[PROGRAM_ANSWER_SIZE])
{
    struct machine_room *room = context;
    struct world *world = shoal_world(room->node);
    char line[LINE_SIZE];
    send_call(room, input);
    assert_non_null(fgets(line, sizeof(line), room->answers));
    struct json_value result = document_parse(world, line, strlen(line));
    for (struct room_place *at = room->places; at < room->places + room->count; at++)
        at->machine.is_paused =
            strstr(line, world_text(world, "\"%s\": true", at->machine.ip)) != nullptr;
    int status = (int)integer_at(result, "status");
    snprintf(answer, PROGRAM_ANSWER_SIZE, "exit status %d: %s", status, text_at(result, "error"));
    return status;
}

static void start_python(struct machine_room *room)
{
    char name[] = "python3", file[] = TEST_DATA "/tests/world/actors/firmware.py";
    char page[] = TEST_DATA "/docs/farms/pausing.md", home[LINE_SIZE];
    char *arguments[] = {name, file, page, home, nullptr};
    posix_spawn_file_actions_t actions;
    int ends[2];
    snprintf(home, sizeof(home), "%s", world_folder(shoal_world(room->node)));
    assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends), 0);
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, ends[1], STDIN_FILENO);
    posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
    assert_int_equal(posix_spawnp(&room->python, name, &actions, nullptr, arguments, environ), 0);
    posix_spawn_file_actions_destroy(&actions);
    close(ends[1]);
    room->answers = fdopen(ends[0], "r");
}

static void free_room(void *context)
{
    struct machine_room *room = context;
    for (struct room_place *at = room->places; at < room->places + room->count; at++) {
        if (at->server != nullptr)
            http_server_close(at->server);
        else
            net_listener_close(at->listener);
    }
    fclose(room->answers);
    waitpid(room->python, nullptr, 0);
    free(room);
}

struct machine_room *machine_room_new(struct shoal *node)
{
    struct machine_room *room = memory_new(1, sizeof(*room));
    room->node = node;
    start_python(room);
    inbox_set_program(inbox_new(shoal_world(node), "true"), run_script, room);
    shoal_configure(node, "devices = 1\nnotify-program = /usr/bin/true");
    world_at_end(shoal_world(node), free_room, room);
    return room;
}

static void open_port(struct room_place *place, struct net_loop *loop, struct log *log)
{
    struct error error;
    const struct net_listen_options api = {
        .address = "0.0.0.0:4028", .accepted = on_accepted, .context = place, .log = log};
    const struct http_server_options web = {.address = "0.0.0.0:80",
                                            .reply_size_max = LINE_SIZE,
                                            .handler = on_request,
                                            .context = place,
                                            .log = log};
    if (place->model->command != nullptr)
        place->listener = net_listener_open(loop, &api, &error);
    else
        place->server = http_server_open(loop, &web, &error);
}

struct room_machine *machine_room_add(struct machine_room *room, const char *firmware,
                                      const char *worker)
{
    struct world *world = shoal_world(room->node);
    struct host *host = world_home_host(world, firmware);
    struct room_place *place = &room->places[room->count++];
    place->model = models;
    while (strcmp(place->model->name, firmware) != 0)
        assert_true(++place->model < models + MODELS_COUNT);
    place->machine.ip = host_ip(host);
    place->rig =
        rig_new(room->node, &(struct rig_options){.name = world_text(world, "ana.%s", worker),
                                                  .agent = place->model->agent,
                                                  .host = firmware});
    open_port(place, host_loop(host), world_env(world)->log);
    return &place->machine;
}

static void work(struct world *world, const struct room_place *place)
{
    if (place->machine.is_paused) {
        if (place->model->disconnects)
            rig_disconnect(place->rig);
        return;
    }
    assert_true(rig_is_connected(place->rig) || rig_connect(place->rig));
    world_until(world, rig_has_job(place->rig), 10 * SECOND);
    rig_submit(place->rig, SHARE_PLAIN);
}

void machine_room_mine(struct machine_room *room, int minutes)
{
    struct world *world = shoal_world(room->node);
    for (int minute = 0; minute < minutes; minute++) {
        for (size_t i = 0; i < room->count; i++)
            work(world, &room->places[i]);
        world_advance(world, MINUTE);
    }
}

size_t machine_room_paused(const struct machine_room *room)
{
    size_t count = 0;
    for (size_t i = 0; i < room->count; i++)
        count += room->places[i].machine.is_paused ? 1 : 0;
    return count;
}
