// devchain: options, signals and the main loop.
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/base/encoding/hex.h"
#include "node/base/telemetry/log.h"
#include "testnet/common/clock.h"
#include "testnet/common/random.h"
#include "testnet/devchain/genesis.h"
#include "testnet/devchain/http.h"
#include "testnet/devchain/settings.h"

#define COOKIE_USER   "__cookie__"
#define TICK_MS       100
#define GOODBYE_TICKS 20 // before exiting with answers that are not sent

static void write_log(void *context, enum log_level, const char *line, size_t size)
{
    fwrite(line, 1, size, context);
    fflush(context);
}

static struct wall_time log_time(void *)
{
    return clock_now().wall;
}

// Writes a new password to a file that only its owner can read. *password is what clients must
// send.
static bool write_cookie(const char *path, char *password, size_t capacity)
{
    uint8_t secret[32];
    char hex[2 * sizeof secret + 1];
    random_system(nullptr, secret, sizeof secret);
    snprintf(password, capacity, COOKIE_USER ":%s", hex_encode(secret, sizeof secret, hex));
    unlink(path); // the permissions of an existing file may be wider
    int file = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    bool is_written = file >= 0 &&
                      write(file, password, strlen(password)) == (ssize_t)strlen(password) &&
                      close(file) == 0;
    if (!is_written)
        fprintf(stderr, "devchain: --cookie %s: cannot write it: %s\n", path, strerror(errno));
    return is_written;
}

static void on_pause(void *context, struct now)
{
    net_loop_stop(context);
}

static void run_for_a_tick(struct net_loop *loop)
{
    struct net_timer *pause = net_timer_new(loop, on_pause, loop);
    net_timer_start(pause, mono_after(net_loop_now(loop).mono, TICK_MS));
    net_loop_run(loop);
    net_timer_free(pause);
}

static int run_server(struct net_loop *loop, struct daemon *daemon,
                      const struct devchain_settings *settings, const char *password,
                      const sigset_t *signals)
{
    struct http_options options = {
        .bind = settings->bind, .port = settings->port, .password = password, .tick_ms = TICK_MS};
    struct http *http = http_open(loop, daemon, &options);
    if (http == nullptr) {
        fprintf(stderr,
                "devchain: cannot listen on %s port %u: the port is in use or this machine does "
                "not have the address; choose another --port or --bind\n",
                settings->bind, settings->port);
        return EXIT_FAILURE;
    }
    log_event(daemon->env->log, LOG_INFO, "rpc", "listening", LOG_TEXT("address", settings->bind),
              LOG_U64("port", http_port(http)), LOG_TEXT("chain", daemon->options.params->name),
              LOG_NUMBER("hashes_per_block", daemon_hashes_per_block(daemon)));
    const struct timespec at_once = {};
    while (!daemon->is_stopping && sigtimedwait(signals, nullptr, &at_once) <= 0)
        run_for_a_tick(loop);
    for (int i = 0; i < GOODBYE_TICKS && http_is_answering(http); i++)
        run_for_a_tick(loop); // sends pending answers, such as that of `stop`
    http_close(http);
    return EXIT_SUCCESS;
}

static int run(struct net_loop *loop, const struct devchain_settings *settings,
               const struct env *env, const sigset_t *signals)
{
    struct error error;
    char cookie[128];
    const char *password = settings->password[0] != '\0' ? settings->password : nullptr;
    struct daemon *daemon = daemon_new(env, &settings->daemon, net_loop_now(loop), &error);
    if (daemon == nullptr) {
        fprintf(stderr, "devchain: %s\n", error.text);
        return EXIT_FAILURE;
    }
    daemon->fault.kind = settings->fault;
    int status = EXIT_FAILURE;
    if (settings->cookie_path[0] != '\0')
        password = write_cookie(settings->cookie_path, cookie, sizeof cookie) ? cookie : nullptr;
    if (password != nullptr || settings->is_open)
        status = run_server(loop, daemon, settings, password, signals);
    if (settings->cookie_path[0] != '\0')
        unlink(settings->cookie_path);
    daemon_free(daemon);
    return status;
}

int main(int argc, char **argv)
{
    struct devchain_settings settings;
    struct error error;
    enum options_result result = settings_read(argc, argv, &settings, &error);
    if (result != OPTIONS_OK)
        return options_end(&settings_options, result, error.text);
    if (settings.is_print_anchor) {
        char hex[2 * HEADER_SIZE + 1];
        struct buffer block = buffer_init(1 << 20);
        genesis_write(settings.daemon.params->name, settings.daemon.bits,
                      settings.daemon.genesis_time, &block);
        const uint8_t *header = settings.daemon.genesis_header;
        puts(hex_encode(header != nullptr ? header : block.data, HEADER_SIZE, hex));
        buffer_clear(&block);
        return EXIT_SUCCESS;
    }

    // Blocked and checked between two turns of the loop, so no handler or global variable is
    // needed.
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, SIGINT);
    sigaddset(&signals, SIGTERM);
    sigprocmask(SIG_BLOCK, &signals, nullptr);
    signal(SIGPIPE, SIG_IGN);

    struct net_loop *loop = net_loop_new();
    if (loop == nullptr) {
        fprintf(stderr, "devchain: cannot create the event loop: %s\n", strerror(errno));
        return EXIT_FAILURE;
    }
    struct log *log = log_new(settings.log_level, settings.log_form, write_log, log_time, stderr);
    struct env env = {.random = random_system, .log = log};
    int status = run(loop, &settings, &env, &signals);
    net_loop_free(loop);
    log_free(log);
    return status;
}
