#include "tests/bench/node_bench_servers.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "tests/bench/node_bench_bitcoind.h"

#define PAYEE            "mipcBbFg9gMiCh81Kj8tqqdgoZub1ZJRfn" // DATUM cannot read bcrt1
#define DATUM_THREAD_MAX 4096                                 // connections

static const struct {
    const char *name;
    const char *variable;
} servers[SERVERS_COUNT] = {
    [SERVER_SHOAL] = {"shoal", nullptr},
    [SERVER_CKPOOL] = {"ckpool", "SHOAL_CKPOOL"},
    [SERVER_DATUM] = {"DATUM", "SHOAL_DATUM"},
};

const char *server_name(enum server server)
{
    return servers[server].name;
}

const char *rival_program(enum server server)
{
    const char *program = server != SERVER_SHOAL ? getenv(servers[server].variable) : nullptr;
    return program != nullptr && program[0] != '\0' ? program : nullptr;
}

void rival_daemon_flag(const struct rival *rival, char out[SERVER_FLAG_SIZE])
{
    if (rival->server == SERVER_CKPOOL)
        snprintf(out, SERVER_FLAG_SIZE, "-zmqpubhashblock=tcp://127.0.0.1:%u", rival->zmq_port);
    else // only commands of the shell itself, so that it starts no further program
        snprintf(out, SERVER_FLAG_SIZE, "-blocknotify=read p <'%s/pid' && kill -USR1 $p",
                 rival->folder);
}

[[gnu::format(printf, 2, 3)]] static void write_file(const char *path, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    FILE *file = fopen(path, "w");
    if (file == nullptr || vfprintf(file, format, arguments) < 0 || fclose(file) != 0)
        process_fail("%s cannot be written", path);
    va_end(arguments);
}

// Without -B, all miners get the same job, which is faster. With "notify", ckpool does not poll.
// Ports above 4000 use "highdiff". The long interval keeps other jobs out of the rounds.
static pid_t start_ckpool(const struct rival *rival, const char *settings, const char *log)
{
    char sockets[PROCESS_PATH_SIZE];
    snprintf(sockets, sizeof sockets, "%s/sockets", rival->folder);
    write_file(settings,
               "{\"btcd\":[{\"url\":\"127.0.0.1:%u\",\"auth\":\"" BITCOIND_LOGIN "\","
               "\"pass\":\"" BITCOIND_LOGIN "\",\"notify\":true}],"
               "\"zmqblock\":\"tcp://127.0.0.1:%u\",\"serverurl\":[\"127.0.0.1:%u\"],"
               "\"btcaddress\":\"" PAYEE "\",\"donation\":0,\"update_interval\":3600,"
               "\"mindiff\":1,\"startdiff\":1,\"highdiff\":1,\"logdir\":\"%s/logs\"}\n",
               rival->daemon_port, rival->zmq_port, rival->port, rival->folder);
    const char *argv[] = {
        rival_program(SERVER_CKPOOL), "-c", settings, "-s", sockets, "-l", "3", "-q", nullptr};
    return process_start(argv, log);
}

// An empty "pool_host" is essential: the default is a public pool. Each thread scans all its slots
// in every pass, so DATUM gets as few threads and slots as the miners need.
static pid_t start_datum(const struct rival *rival, const char *settings, const char *log)
{
    char pid_file[PROCESS_PATH_SIZE];
    size_t threads = (rival->connections + DATUM_THREAD_MAX - 1) / DATUM_THREAD_MAX;
    size_t each = (rival->connections + threads - 1) / threads;
    write_file(settings,
               "{\"bitcoind\":{\"rpcurl\":\"http://127.0.0.1:%u\","
               "\"rpcuser\":\"" BITCOIND_LOGIN "\",\"rpcpassword\":\"" BITCOIND_LOGIN "\","
               "\"notify_fallback\":false,\"work_update_seconds\":120},"
               "\"stratum\":{\"listen_addr\":\"127.0.0.1\",\"listen_port\":%u,\"max_threads\":%zu,"
               "\"max_clients_per_thread\":%zu,\"max_clients\":%zu,\"vardiff_min\":1,"
               "\"fingerprint_miners\":false,\"idle_timeout_no_subscribe\":0,"
               "\"idle_timeout_no_shares\":0},"
               "\"mining\":{\"pool_address\":\"" PAYEE "\"},\"api\":{\"listen_port\":0},"
               "\"logger\":{\"log_level_console\":4},"
               "\"datum\":{\"pool_host\":\"\",\"pooled_mining_only\":false,"
               "\"protocol_global_timeout\":125}}\n",
               rival->daemon_port, rival->port, threads, each, threads * each);
    const char *argv[] = {rival_program(SERVER_DATUM), "-c", settings, nullptr};
    pid_t pid = process_start(argv, log);
    snprintf(pid_file, sizeof pid_file, "%s/pid", rival->folder);
    write_file(pid_file, "%d\n", (int)pid);
    return pid;
}

pid_t rival_start(const struct rival *rival)
{
    char settings[PROCESS_PATH_SIZE], log[PROCESS_PATH_SIZE];
    snprintf(settings, sizeof settings, "%s/settings.json", rival->folder);
    snprintf(log, sizeof log, "%s/server.log", rival->folder);
    return (rival->server == SERVER_CKPOOL ? start_ckpool : start_datum)(rival, settings, log);
}

// The version begins at the first digit of the text.
static void print_version(const char *before, const char *name, const char *text)
{
    while (*text != '\0' && !isdigit((unsigned char)*text))
        text++;
    if (*text == '\0')
        process_fail("the version of %s is unknown", name);
    printf("%s%s %.*s", before, name, (int)strcspn(text, " \n"), text);
}

// Neither rival has a flag for its version, so this searches the texts in its program file.
static void find_version(enum server server, const char *marker)
{
    char *text = nullptr;
    const char *found = nullptr;
    size_t capacity = 0;
    FILE *file = fopen(rival_program(server), "r");
    if (file == nullptr)
        process_fail("%s cannot be read", rival_program(server));
    while (found == nullptr && getdelim(&text, &capacity, '\0', file) > 0) {
        found = strstr(text, marker);
        if (found != nullptr && !isdigit((unsigned char)found[strlen(marker)]))
            found = nullptr;
    }
    print_version(", ", server_name(server), found != nullptr ? found : "");
    free(text);
    fclose(file);
}

void servers_print_versions(const char *folder)
{
    char data[PROCESS_PATH_SIZE], text[4096] = "";
    printf("Programs: shoal"); // a table names its commit, and pages must not name its version
    if (rival_program(SERVER_CKPOOL) != nullptr)
        find_version(SERVER_CKPOOL, "ckpool/");
    if (rival_program(SERVER_DATUM) != nullptr)
        find_version(SERVER_DATUM, "datum_gateway v");
    // Even this call would create the default data folder.
    snprintf(data, sizeof data, "-datadir=%s", folder);
    process_output((const char *[]){getenv("SHOAL_BITCOIND"), "-version", data, nullptr}, text,
                   sizeof text);
    print_version(", ", strstr(text, "Knots") != nullptr ? "Bitcoin Knots" : "Bitcoin Core", text);
    printf(".\n");
    fflush(stdout);
}
