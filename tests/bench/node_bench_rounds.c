#include "tests/bench/node_bench_rounds.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#define PROGRAMS_MAX 2
#define RELEASE_BAR  1.1

struct rounds {
    struct bench *bench;
    size_t count;
    int sockets[PROGRAMS_MAX]; // to the process of each scene; this build comes first
};

struct order {
    const struct measure *measure; // nullptr: close the scene
    bool is_round;
};

struct result {
    struct sample samples[ROUNDS_FIGURES_MAX];
};

static void run_round(const struct measure *measure, struct scene *scene, struct sample *samples)
{
    static const char *const spin[] = {"/bin/sh", "-c", "while :; do :; done", nullptr};
    pid_t busy = measure->is_busy ? process_start(spin, "/dev/null") : 0;
    measure->round(scene, samples);
    if (busy != 0)
        process_stop(busy);
}

[[noreturn]] static void serve_orders(int socket, const char *folder)
{
    struct scene scene;
    struct order order;
    scene_open(&scene, folder);
    while (recv(socket, &order, sizeof order, 0) == sizeof order) {
        struct result result = {};
        if (order.measure == nullptr)
            scene_close(&scene);
        else if (order.is_round)
            run_round(order.measure, &scene, result.samples);
        else if (order.measure->prepare != nullptr)
            order.measure->prepare(&scene);
        fflush(stdout);
        send(socket, &result, sizeof result, MSG_NOSIGNAL);
    }
    exit(0);
}

// `program` is nullptr for that of this build.
static void add_program(struct rounds *rounds, const char *folder, const char *program)
{
    char own[PROCESS_PATH_SIZE];
    int ends[2];
    snprintf(own, sizeof own, "%s/%zu", folder, rounds->count);
    if (mkdir(own, 0700) != 0 || socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0)
        process_fail("cannot prepare a scene in %s", own);
    if (process_fork_bound() == 0) {
        close(ends[0]);
        if (program != nullptr)
            setenv("SHOAL_MEASURED", program, 1);
        serve_orders(ends[1], own);
    }
    close(ends[1]);
    rounds->sockets[rounds->count++] = ends[0];
}

static struct result carry_out(int socket, struct order order)
{
    struct result result;
    if (send(socket, &order, sizeof order, MSG_NOSIGNAL) != sizeof order ||
        recv(socket, &result, sizeof result, 0) != sizeof result)
        process_fail("a scene has failed");
    return result;
}

struct rounds *rounds_open(struct bench *bench, const char *folder)
{
    struct rounds *rounds = memory_new(1, sizeof *rounds);
    const char *release = getenv("SHOAL_BESIDE");
    rounds->bench = bench;
    add_program(rounds, folder, nullptr);
    if (release != nullptr)
        add_program(rounds, folder, release);
    return rounds;
}

void rounds_close(struct rounds *rounds)
{
    for (size_t i = 0; i < rounds->count; i++) {
        carry_out(rounds->sockets[i], (struct order){.measure = nullptr});
        close(rounds->sockets[i]);
    }
    free(rounds);
}

struct series {
    const char *suffix; // of the row's name
    const char *baseline_name;
    size_t count;
    double ours[ROUNDS_MAX], baseline[ROUNDS_MAX];
};

static void print_goal(const struct figure *figure)
{
    printf("at most ");
    if (figure->factor > 0)
        printf("%.4g times%s", figure->factor, figure->allowance > 0 ? " plus " : "");
    if (figure->allowance > 0)
        printf("%.4g %s", figure->allowance, figure->unit);
}

// Each round falls below the true median with a chance of one half, whatever the noise is like. So
// the binomial distribution tells how many of the sorted ratios lie outside the interval. With
// fewer than six rounds there is none.
static void print_interval(const double *sorted, size_t count)
{
    double term = ldexp(1, -(int)count), tail = term;
    size_t rank = 0;
    while (tail <= 0.025) {
        term *= (double)(count - rank) / (double)(rank + 1);
        tail += term;
        rank++;
    }
    if (rank > 0)
        printf(" (%.2f to %.2f)", sorted[rank - 1], sorted[count - rank]);
}

// The goal is reached if most rounds reach it.
static void print_row(struct bench *bench, const struct figure *figure, struct series *series)
{
    double ratios[ROUNDS_MAX] = {};
    size_t count = series->count, reached = 0;
    for (size_t i = 0; i < count; i++) {
        ratios[i] = series->baseline[i] / series->ours[i];
        reached += series->ours[i] <= figure->factor * series->baseline[i] + figure->allowance;
    }
    double ratio = bench_median(ratios, count), baseline = bench_median(series->baseline, count);
    printf("| %s%s | %.4g %s | ", figure->what, series->suffix, bench_median(series->ours, count),
           figure->unit);
    if (baseline > 0)
        printf("%.4g %s, %s | %.2f", baseline, figure->unit, series->baseline_name, ratio);
    else
        printf("|");
    if (baseline > 0)
        print_interval(ratios, count);
    printf(" | ");
    bool has_goal = figure->factor > 0 || figure->allowance > 0, is_met = 2 * reached > count;
    if (has_goal)
        print_goal(figure);
    printf(" | %s |\n", !has_goal ? "" : is_met ? "yes" : "no");
    fflush(stdout);
    bench->missed += has_goal && !is_met;
}

void rounds_run(struct rounds *rounds, const struct measure *measure)
{
    struct result results[PROGRAMS_MAX][ROUNDS_MAX] = {};
    size_t count = rounds->bench->rounds;
    if (measure->rounds_max > 0 && measure->rounds_max < count)
        count = measure->rounds_max;
    for (size_t i = 0; i < rounds->count; i++)
        carry_out(rounds->sockets[i], (struct order){measure, false});
    for (size_t round = 0; round < count; round++) {
        process_wait_ms(BENCH_SIZE(measure->rest_ms, 0));
        for (size_t turn = 0; turn < rounds->count; turn++) {
            size_t i = (round + turn) % rounds->count; // each is the first in every other round
            results[i][round] = carry_out(rounds->sockets[i], (struct order){measure, true});
        }
    }
    for (size_t i = 0; i < ROUNDS_FIGURES_MAX && measure->figures[i].what != nullptr; i++) {
        const struct figure *figure = &measure->figures[i];
        const struct figure beside = {figure->what, figure->unit, RELEASE_BAR, 0};
        struct series echo = {"", "echo server", .count = count};
        struct series release = {", beside the release", "release", .count = count};
        for (size_t round = 0; round < count; round++) {
            echo.ours[round] = release.ours[round] = results[0][round].samples[i].node;
            echo.baseline[round] = results[0][round].samples[i].echo;
            release.baseline[round] = results[1][round].samples[i].node;
        }
        print_row(rounds->bench, figure, &echo);
        if (rounds->count > 1)
            print_row(rounds->bench, &beside, &release);
    }
}
