#include "tests/bench/supervise.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include "tests/support/test_folder.h"

// Ends the child's process group. That includes a node that another one started in an upgrade.
static void bury_all(pid_t pid)
{
    kill(-pid, SIGKILL);
    while (wait(nullptr) > 0 || errno == EINTR)
        continue;
}

// Waits for the child, and buries what it has left to us meanwhile. Returns false if something else
// ended the wait.
static bool await_child(pid_t pid, const sigset_t *signals, int seconds_max, int *status)
{
    const struct timespec patience = {.tv_sec = seconds_max};
    int signal;
    while ((signal = sigtimedwait(signals, nullptr, &patience)) == SIGCHLD) {
        pid_t ended;
        while ((ended = waitpid(-1, status, WNOHANG)) > 0) {
            if (ended == pid)
                return true;
        }
    }
    fprintf(stderr, "%s: stopped %s\n", program_invocation_short_name,
            signal < 0 ? "after its longest time" : "by a signal");
    return false;
}

static int run_child(const struct supervised *what, struct bench *bench, const char *folder,
                     const sigset_t *signals)
{
    prctl(PR_SET_CHILD_SUBREAPER, 1);
    fflush(nullptr);
    pid_t parent = getpid();
    pid_t pid = fork();
    if (pid < 0) {
        fprintf(stderr, "%s: fork: %s\n", program_invocation_short_name, strerror(errno));
        return 2;
    }
    if (pid == 0) {
        setpgid(0, 0);
        sigprocmask(SIG_UNBLOCK, signals, nullptr);
        if (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || getppid() != parent)
            _exit(2);
        exit(what->run(bench, folder));
    }
    setpgid(pid, pid); // on both sides, because either can be the first to need it
    int status = 0;
    bool has_ended = await_child(pid, signals, what->seconds_max, &status);
    bury_all(pid);
    return has_ended && WIFEXITED(status) ? WEXITSTATUS(status) : 2;
}

int supervise(const struct supervised *what, int argc, char **argv)
{
    struct bench bench;
    sigset_t signals;
    if (!bench_init(&bench, what->rounds, argc, argv))
        return 2;
    if (bench.rounds > what->rounds_max) {
        fprintf(stderr, "%s: at most %zu rounds\n", program_invocation_short_name,
                what->rounds_max);
        return 2;
    }
    bench.context = what->context;
    sigemptyset(&signals);
    sigaddset(&signals, SIGINT);
    sigaddset(&signals, SIGTERM);
    sigaddset(&signals, SIGCHLD);
    sigprocmask(SIG_BLOCK, &signals, nullptr);
    const struct test_folder folder = test_folder_new();
    int status = run_child(what, &bench, folder.path, &signals);
    test_folder_remove(&folder);
    return status;
}
