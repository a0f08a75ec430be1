#include "tests/bench/node_bench_rounds.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#define PROGRAMS_MAX SERVERS_COUNT
#define RELEASE_BAR  1.1

struct rounds {
    struct bench *bench;
    bool has_rivals;
    size_t count;
    enum server servers[PROGRAMS_MAX];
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

[[noreturn]] static void serve_orders(int socket, const char *folder, const struct rounds *rounds)
{
    struct scene scene;
    struct order order;
    scene_init(&scene, folder);
    scene.server = rounds->servers[rounds->count];
    if (!rounds->has_rivals)
        scene_start_devchain(&scene);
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
    snprintf(own, sizeof own, "%s/XXXXXX", folder);
    if (mkdtemp(own) == nullptr || socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0)
        process_fail("cannot prepare a scene in %s", own);
    if (process_fork_bound() == 0) {
        close(ends[0]);
        if (program != nullptr)
            setenv("SHOAL_MEASURED", program, 1);
        serve_orders(ends[1], own, rounds);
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

struct rounds *rounds_open_rivals(struct bench *bench, const char *folder)
{
    struct rounds *rounds = memory_new(1, sizeof *rounds);
    *rounds = (struct rounds){bench, .has_rivals = true};
    for (enum server server = 0; server < SERVERS_COUNT; server++) {
        if (server != SERVER_SHOAL && rival_program(server) == nullptr)
            continue;
        rounds->servers[rounds->count] = server;
        add_program(rounds, folder, nullptr);
    }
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

// One figure of one server, in all rounds.
struct column {
    size_t count; // 0: the server takes no part
    double values[ROUNDS_MAX];
    size_t unfinished;
};

static void add_to_column(struct column *column, const struct sample *sample)
{
    column->values[column->count++] = sample->node;
    column->unfinished += isinf(sample->node) != 0;
}

// Prints the cell and returns the median, in which an unfinished round counts as the slowest.
static double print_column(struct column column, const char *unit)
{
    double median = column.count > 0 ? bench_median(column.values, column.count) : HUGE_VAL;
    if (isfinite(median))
        printf("%.*f %s%s", median < 100 ? 1 : 0, median, unit, column.unfinished > 0 ? "; " : "");
    if (column.unfinished > 0)
        printf("%zu of %zu rounds unfinished", column.unfinished, column.count);
    printf(" | ");
    return median;
}

static void print_rivals_row(struct bench *bench, const struct figure *figure,
                             const struct column columns[SERVERS_COUNT])
{
    const struct column *ours = &columns[SERVER_SHOAL], *best = nullptr;
    double best_median = HUGE_VAL, ratios[ROUNDS_MAX];
    printf("| %s | ", figure->what);
    bool is_met = isfinite(print_column(*ours, figure->unit));
    for (enum server server = SERVER_SHOAL + 1; server < SERVERS_COUNT; server++) {
        double median = print_column(columns[server], figure->unit);
        if (median < best_median) {
            best_median = median;
            best = &columns[server];
        }
    }
    if (is_met && best != nullptr) {
        for (size_t i = 0; i < ours->count; i++)
            ratios[i] = isinf(ours->values[i]) ? HUGE_VAL : ours->values[i] / best->values[i];
        double ratio = bench_median(ratios, ours->count);
        printf("%.2f", ratio);
        print_interval(ratios, ours->count);
        is_met = ratio <= figure->factor;
    }
    printf(" | %s |\n", figure->factor <= 0 ? "" : is_met ? "yes" : "no");
    fflush(stdout);
    bench->missed += figure->factor > 0 && !is_met;
}

void rounds_run(struct rounds *rounds, const struct measure *measure)
{
    struct result results[PROGRAMS_MAX][ROUNDS_MAX] = {};
    size_t count = rounds->bench->rounds;
    if (measure->rounds_max > 0 && measure->rounds_max < count)
        count = measure->rounds_max;
    // shoal comes last, because it disconnects its miners if it has been suspended for a minute.
    for (size_t i = rounds->count; i-- > 0;)
        carry_out(rounds->sockets[i], (struct order){measure, false});
    for (size_t round = 0; round < count; round++) {
        process_wait_ms(BENCH_SIZE(measure->rest_ms, 0));
        for (size_t turn = 0; turn < rounds->count; turn++) {
            size_t i = (round + turn) % rounds->count; // each is the first equally often
            results[i][round] = carry_out(rounds->sockets[i], (struct order){measure, true});
        }
    }
    for (size_t i = 0; i < ROUNDS_FIGURES_MAX && measure->figures[i].what != nullptr; i++) {
        const struct figure *figure = &measure->figures[i];
        if (rounds->has_rivals) {
            struct column columns[SERVERS_COUNT] = {};
            for (size_t k = 0; k < rounds->count; k++) {
                for (size_t round = 0; round < count; round++)
                    add_to_column(&columns[rounds->servers[k]], &results[k][round].samples[i]);
            }
            print_rivals_row(rounds->bench, figure, columns);
            continue;
        }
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
