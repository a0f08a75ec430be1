// build/tests/sim: runs scenarios and reports whether they meet their limits.
#include <getopt.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include "tests/sim/crypto_model.h"
#include "tests/sim/scenario.h"
#include "tests/sim/search/plan.h"

static const char usage[] =
    "Usage: sim --scenario NAME [--nodes N] [--seed S] [--small] [--trace FILE] [--log]\n"
    "           [--crypto model|real] [--json]\n"
    "       sim --scenario NAME --seed FIRST --last-seed LAST\n"
    "       sim --scenario search --seed S [--except FAULT,...]\n"
    "           [--pool bitcoin|litecoin|bitcoincash | --fast-blocks during|before]\n"
    "       sim --selection | --all [--except NAME,...] [--seed S] [--json]\n"
    "       sim --list\n"
    "\n"
    "Runs the network engines of shoal with a virtual clock and compares the measurements with\n"
    "their bars. --all uses the network sizes of these bars, up to 10,000 nodes, and --selection\n"
    "small ones and cheaper histories (about two minutes), and --small does so for one scenario.\n"
    "The same seed gives the same run, with the same trace hash. --log prints the nodes' logs.\n"
    "--last-seed runs a range of seeds, and prints one line for each.\n"
    "--fast-blocks searches on bitcoincash, whose blocks become fast during or before the run.\n"
    "Encryption is replaced by fast functions without security, unless --crypto real is given.\n";

struct settings {
    const char *scenario;
    const char *except; // names, separated by commas
    const char *pool;   // of the search; nullptr: the seed draws it
    enum plan_fast fast;
    bool is_all;
    bool is_selection;
    bool is_small;
    bool has_log;
    bool is_list;
    bool is_real_crypto;
    size_t nodes; // 0: default of the scenario
    uint64_t seed;
    uint64_t last_seed; // 0: one seed only
    const char *trace_path;
    enum report_format format;
};

struct totals {
    size_t passed;
    size_t failed;
};

static double cpu_seconds(void)
{
    return (double)clock() / CLOCKS_PER_SEC;
}

// Prints the command that repeats this run, with every option that changes its course.
static void print_again(const struct scenario_run *run)
{
    printf("  again: build/tests/sim --scenario %s --nodes %zu --seed %" PRIu64 "%s%s",
           run->report->scenario, run->nodes, run->seed, run->is_small ? " --small" : "",
           run->report->has_real_crypto ? " --crypto real" : "");
    if (run->except != nullptr)
        printf(" --except '%s'", run->except);
    if (run->pool != nullptr)
        printf(" --pool %s", run->pool);
    if (run->fast != FAST_NEVER)
        printf(" --fast-blocks %s", plan_fast_name(run->fast));
    printf("\n");
}

static void run_scenario(const struct scenario *scenario, const struct settings *settings,
                         FILE *trace_file, struct totals *totals)
{
    struct report report = {.scenario = scenario->name,
                            .seed = settings->seed,
                            .has_real_crypto = settings->is_real_crypto};
    bool is_small = settings->is_selection || settings->is_small;
    report.nodes = is_small && scenario->nodes_small != 0 ? scenario->nodes_small : scenario->nodes;
    report.nodes = settings->nodes != 0 ? settings->nodes : report.nodes;
    struct scenario_run run = {.nodes = report.nodes,
                               .is_small = is_small,
                               .has_log = settings->has_log,
                               .seed = settings->seed,
                               .trace_file = trace_file,
                               .notes = settings->format == REPORT_TEXT ? stdout : nullptr,
                               .except = settings->except,
                               .pool = settings->pool,
                               .fast = settings->fast,
                               .report = &report};
    double start = cpu_seconds();
    scenario->run(&run);
    report.cpu_seconds = cpu_seconds() - start;
    report_print(&report, settings->format);
    if (settings->format == REPORT_TEXT) {
        if (report_failed(&report) > 0)
            print_again(&run);
        printf("\n");
        fflush(stdout);
    }
    totals->passed += report_passed(&report);
    totals->failed += report_failed(&report);
}

static void run_seeds(const struct scenario *scenario, const struct settings *settings,
                      FILE *trace_file, struct totals *totals)
{
    struct settings one = *settings;
    if (one.last_seed != 0 && one.format == REPORT_TEXT)
        one.format = REPORT_LINE;
    do
        run_scenario(scenario, &one, trace_file, totals);
    while (one.seed++ < one.last_seed);
}

static void list(void)
{
    for (size_t i = 0; i < scenarios_count; i++)
        printf("%-20s %5zu nodes  %s\n", scenarios[i].name, scenarios[i].nodes, scenarios[i].about);
}

static bool is_chosen(const struct scenario *scenario, const struct settings *settings)
{
    if (scenario_is_listed(scenario->name, settings->except))
        return false;
    if (settings->is_all)
        return true;
    if (settings->is_selection)
        return scenario->nodes_small != 0;
    return strcmp(scenario->name, settings->scenario) == 0;
}

static uint64_t number_or_exit(const char *text, const char *option)
{
    char *end;
    uint64_t number = strtoumax(text, &end, 10);
    if (*text == '\0' || *end != '\0') {
        fprintf(stderr, "sim: --%s %s: not a number\n", option, text);
        exit(2);
    }
    return number;
}

static const struct option options[] = {
    {"scenario", required_argument, nullptr, 'c'},
    {"nodes", required_argument, nullptr, 'n'},
    {"seed", required_argument, nullptr, 's'},
    {"last-seed", required_argument, nullptr, 'u'},
    {"trace", required_argument, nullptr, 't'},
    {"crypto", required_argument, nullptr, 'k'},
    {"all", no_argument, nullptr, 'a'},
    {"selection", no_argument, nullptr, 'e'},
    {"list", no_argument, nullptr, 'l'},
    {"json", no_argument, nullptr, 'j'},
    {"small", no_argument, nullptr, 'x'},
    {"log", no_argument, nullptr, 'g'},
    {"help", no_argument, nullptr, 'h'},
    {"except", required_argument, nullptr, 'z'},
    {"pool", required_argument, nullptr, 'p'},
    {"fast-blocks", required_argument, nullptr, 'f'},
    {nullptr, 0, nullptr, 0},
};

static struct settings read_settings(int count, char **arguments)
{
    struct settings settings = {.seed = 1, .format = REPORT_TEXT};
    int option;
    while ((option = getopt_long(count, arguments, "", options, nullptr)) != -1) {
        if (option == 'c')
            settings.scenario = optarg;
        else if (option == 'z')
            settings.except = optarg;
        else if (option == 'p' && plan_has_pool(optarg))
            settings.pool = optarg;
        else if (option == 'f' && plan_fast_by_name(optarg) != FAST_NEVER)
            settings.fast = plan_fast_by_name(optarg);
        else if (option == 'n')
            settings.nodes = (size_t)number_or_exit(optarg, "nodes");
        else if (option == 's')
            settings.seed = number_or_exit(optarg, "seed");
        else if (option == 'u')
            settings.last_seed = number_or_exit(optarg, "last-seed");
        else if (option == 't')
            settings.trace_path = optarg;
        else if (option == 'k' && strcmp(optarg, "real") == 0)
            settings.is_real_crypto = true;
        else if (option == 'k' && strcmp(optarg, "model") == 0)
            settings.is_real_crypto = false;
        else if (option == 'a')
            settings.is_all = true;
        else if (option == 'e')
            settings.is_selection = true;
        else if (option == 'x')
            settings.is_small = true;
        else if (option == 'g')
            settings.has_log = true;
        else if (option == 'l')
            settings.is_list = true;
        else if (option == 'j')
            settings.format = REPORT_JSON;
        else {
            fputs(usage, option == 'h' ? stdout : stderr);
            exit(option == 'h' ? 0 : 2);
        }
    }
    bool is_one = settings.scenario != nullptr || settings.is_all || settings.is_selection;
    if (optind != count || (!is_one && !settings.is_list)) {
        fputs(usage, stderr);
        exit(2);
    }
    return settings;
}

int main(int count, char **arguments)
{
    struct settings settings = read_settings(count, arguments);
    struct totals totals = {0, 0};
    FILE *trace_file = nullptr;
    bool is_known = settings.is_all || settings.is_selection;
    if (settings.is_list) {
        list();
        return 0;
    }
    if (sodium_init() < 0)
        abort();
    if (settings.trace_path != nullptr &&
        (trace_file = fopen(settings.trace_path, "w")) == nullptr) {
        fprintf(stderr, "sim: cannot write %s\n", settings.trace_path);
        return 2;
    }
    crypto_model_use(!settings.is_real_crypto);
    for (size_t i = 0; i < scenarios_count; i++) {
        if (!is_chosen(&scenarios[i], &settings))
            continue;
        is_known = true;
        run_seeds(&scenarios[i], &settings, trace_file, &totals);
    }
    if (trace_file != nullptr)
        fclose(trace_file);
    if (!is_known) {
        fprintf(stderr, "sim: unknown scenario %s; see --list\n", settings.scenario);
        return 2;
    }
    if (settings.format != REPORT_JSON)
        printf("%zu passed, %zu failed\n", totals.passed, totals.failed);
    return totals.failed == 0 ? 0 : 1;
}
