// A crowd of miners with Stratum V2 that connect at once: how long the last one waits for its
// handshake, and how long the answers occupy the event loop, where other miners are served.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/mining/miners/handshakes.h"
#include "tests/bench/bench.h"

enum { ROUNDS = 3, CROWD = 10000 };

struct crowd {
    struct log *log;
    struct env env;
    struct net_loop *loop;
    struct handshakes *handshakes;
    size_t count, answered;
    double turn_began_ns;
    double turns_ns[2 * CROWD]; // CPU time of the loop's thread
    size_t turns;
};

static void on_answered(void *context, uint64_t, const uint8_t[V2_NOISE_ANSWER_SIZE],
                        const struct v2_noise_keys *)
{
    struct crowd *crowd = context;
    if (++crowd->answered == crowd->count)
        net_loop_stop(crowd->loop);
}

static void on_turn_ended(void *context, struct now)
{
    struct crowd *crowd = context;
    double ended_ns = bench_cpu_ns();
    if (crowd->turns < sizeof crowd->turns_ns / sizeof crowd->turns_ns[0])
        crowd->turns_ns[crowd->turns++] = ended_ns - crowd->turn_began_ns;
    crowd->turn_began_ns = ended_ns;
}

static bool is_open(void *, uint64_t session)
{
    return session != 0;
}

static bool open_crowd(struct crowd *crowd)
{
    static const struct v2_keys keys = {.secret = {1}};
    crowd->count = BENCH_SIZE(CROWD, 200);
    crowd->log = log_new_silent();
    crowd->loop = net_loop_new();
    if (!net_env_init(&crowd->env, crowd->log) || crowd->loop == nullptr)
        return false;
    const struct handshakes_options options = {.loop = crowd->loop,
                                               .env = &crowd->env,
                                               .keys = &keys,
                                               .answered = on_answered,
                                               .is_open = is_open,
                                               .context = crowd};
    crowd->handshakes = handshakes_new(&options);
    return crowd->handshakes != nullptr;
}

// Returns the seconds until the last answer.
static double serve_crowd(struct crowd *crowd)
{
    double began_ns = bench_now_ns();
    for (size_t i = 0; i < crowd->count; i++) {
        uint8_t hello[V2_NOISE_HELLO_SIZE]; // any bytes are a valid one
        env_random_bytes(&crowd->env, hello, sizeof hello);
        handshakes_add(crowd->handshakes, i, false, hello, net_loop_now(crowd->loop));
    }
    crowd->turn_began_ns = bench_cpu_ns();
    net_loop_each_turn(crowd->loop, on_turn_ended, crowd);
    net_loop_run(crowd->loop);
    return (bench_now_ns() - began_ns) / 1e9;
}

static void close_crowd(struct crowd *crowd)
{
    handshakes_free(crowd->handshakes);
    net_loop_free(crowd->loop);
    log_free(crowd->log);
    free(crowd);
}

int main(int argc, char **argv)
{
    struct bench bench;
    double all_s[BENCH_ROUNDS_MAX], turn_ms[BENCH_ROUNDS_MAX];
    if (!bench_init(&bench, ROUNDS, argc, argv))
        return 2;
    for (size_t i = 0; i < bench.rounds; i++) {
        struct crowd *crowd = calloc(1, sizeof *crowd);
        if (crowd == nullptr || !open_crowd(crowd))
            return 2;
        all_s[i] = serve_crowd(crowd);
        bench_median(crowd->turns_ns, crowd->turns); // sorts them
        turn_ms[i] = crowd->turns_ns[crowd->turns * 99 / 100] / 1e6;
        close_crowd(crowd);
    }
    bench_row_print(&bench, &(struct bench_row){.what = "10 000 handshakes of Stratum V2 at once",
                                                .unit = "s",
                                                .ours = bench_median(all_s, bench.rounds),
                                                .most = 10});
    bench_row_print(&bench,
                    &(struct bench_row){.what = "the same: a turn of the event loop meanwhile, p99",
                                        .unit = "ms",
                                        .ours = bench_median(turn_ms, bench.rounds),
                                        .most = 1});
    return bench_finish(&bench);
}
