// miner: options, signals and the state shared by the threads.
#include <inttypes.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>
#include "testnet/common/clock.h"
#include "node/base/memory.h"
#include "testnet/common/random.h"
#include "testnet/miner/miner.h"
#include "testnet/miner/network.h"
#include "testnet/miner/workers.h"

#define FILES_BESIDE 32 // descriptors for other purposes than connections
#define STATUS_USAGE 2
#define PRINTED_MAX  10 // messages printed per second

// Limits repeated messages, because all connections may report the same. Call with the lock held.
static void print_message(void *context, const char *text)
{
    struct miner *miner = context;
    int64_t second = clock_now().mono.ms / 1000;
    if (second != miner->printed_second)
        miner->printed = 0;
    miner->printed_second = second;
    if (miner->printed++ < PRINTED_MAX)
        fprintf(stderr, "miner: %s\n", text);
}

// Each connection needs a descriptor; raises the soft limit, which is often 1024.
static bool allow_files(size_t connections)
{
    struct rlimit limit;
    rlim_t wanted = connections + FILES_BESIDE;
    if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= wanted)
        return true;
    if (limit.rlim_max >= wanted) {
        limit.rlim_cur = wanted;
        return setrlimit(RLIMIT_NOFILE, &limit) == 0;
    }
    fprintf(stderr,
            "miner: --connections %zu: limited to %llu, because a program may open at most %llu "
            "files (ulimit -n)\n",
            connections, (unsigned long long)limit.rlim_max - FILES_BESIDE,
            (unsigned long long)limit.rlim_max);
    return false;
}

static void open_miner(struct miner *miner, const struct miner_settings *settings)
{
    pthread_condattr_t attributes;
    *miner = (struct miner){.settings = settings};
    pthread_mutex_init(&miner->lock, nullptr);
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    pthread_cond_init(&miner->changed, &attributes);
    pthread_condattr_destroy(&attributes);
    limiter_init(&miner->limiter, settings->hashrate, clock_mono_ns());
    miner->clients = memory_new(settings->connections, sizeof(struct miner_client *));
    miner->working = memory_new(settings->connections, sizeof *miner->working);
    miner->positions = memory_new(settings->connections, sizeof *miner->positions);
    miner->dirty = memory_new(settings->connections, sizeof *miner->dirty);
    miner->is_dirty = memory_new(settings->connections, sizeof *miner->is_dirty);
    miner->wake_fd = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
}

static void run(struct miner *miner, const sigset_t *signals)
{
    struct miner_sockets *network = network_open(miner, signals);
    struct workers *workers = network != nullptr ? workers_start(miner) : nullptr;
    if (workers != nullptr)
        network_run(network);
    else
        fprintf(stderr, "miner: --threads %" PRIu64 ": cannot start that many threads\n",
                miner->settings->threads);
    workers_stop(workers);
    network_close(network);
}

int main(int argc, char **argv)
{
    struct miner_settings settings;
    struct error error;
    enum options_result result = settings_read(argc, argv, &settings, &error);
    if (result != OPTIONS_OK)
        return options_end(&settings_options, result, error.text);
    if (!allow_files(settings.connections))
        return STATUS_USAGE;
    // Blocked before threads are started, and read from a descriptor.
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, SIGINT);
    sigaddset(&signals, SIGTERM);
    pthread_sigmask(SIG_BLOCK, &signals, nullptr);

    struct miner miner;
    open_miner(&miner, &settings);
    const struct env env = {.random = random_system};
    const struct client_config config = {.settings = &settings,
                                         .env = &env,
                                         .stats = &miner.stats,
                                         .print = print_message,
                                         .context = &miner};
    for (size_t i = 0; i < settings.connections; i++)
        miner.clients[i] = miner_client_new(&config, i);
    run(&miner, &signals);
    bool is_useful = miner.stats.accepted > 0;
    for (size_t i = 0; i < miner.settings->connections; i++)
        miner_client_free(miner.clients[i]);
    free(miner.clients);
    free(miner.working);
    free(miner.positions);
    free(miner.dirty);
    free(miner.is_dirty);
    close(miner.wake_fd);
    pthread_cond_destroy(&miner.changed);
    pthread_mutex_destroy(&miner.lock);
    return is_useful ? EXIT_SUCCESS : EXIT_FAILURE;
}
