#include "tests/bench/node_bench_process.h"

#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include "node/io/net/loop.h"
#include "tests/bench/bench.h"

#define FOLDERS_UP 3 // from build/.../tests/bench/node_bench

void process_fail(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    fprintf(stderr, "%s: ", program_invocation_short_name);
    vfprintf(stderr, format, arguments);
    fprintf(stderr, "\n");
    va_end(arguments);
    exit(2);
}

void process_path(const char *name, char out[PROCESS_PATH_SIZE])
{
    char self[PROCESS_PATH_SIZE];
    ssize_t size = readlink("/proc/self/exe", self, sizeof self - 1);
    if (size < 0)
        process_fail("/proc/self/exe: %s", strerror(errno));
    self[size] = '\0';
    for (int i = 0; i < FOLDERS_UP; i++) {
        char *slash = strrchr(self, '/');
        if (slash == nullptr)
            process_fail("%s is not where the build puts this program", self);
        *slash = '\0';
    }
    // tests/bench/run --beside measures another release with the same load.
    const char *other = strcmp(name, "shoal") == 0 ? getenv("SHOAL_MEASURED") : nullptr;
    int length = other != nullptr ? snprintf(out, PROCESS_PATH_SIZE, "%s", other)
                                  : snprintf(out, PROCESS_PATH_SIZE, "%s/bin/%s", self, name);
    if (length >= PROCESS_PATH_SIZE || access(out, X_OK) != 0)
        process_fail("%s cannot be run: build it first", out);
}

pid_t process_fork_bound(void)
{
    fflush(nullptr);
    pid_t parent = getpid();
    pid_t pid = fork();
    if (pid < 0)
        process_fail("fork: %s", strerror(errno));
    if (pid == 0 && (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || getppid() != parent))
        _exit(2);
    return pid;
}

// argv as exec wants it; it only reads the texts.
[[noreturn]] static void run_program(const char *const *argv)
{
    union {
        const char *const *from;
        char *const *to;
    } cast = {.from = argv};
    execv(argv[0], cast.to);
    _exit(127);
}

pid_t process_start(const char *const *argv, const char *log)
{
    pid_t pid = process_fork_bound();
    if (pid > 0)
        return pid;
    int file = open(log, O_WRONLY | O_CREAT | O_APPEND, 0600);
    if (file < 0 || dup2(file, STDOUT_FILENO) < 0 || dup2(file, STDERR_FILENO) < 0)
        _exit(126);
    run_program(argv);
}

pid_t process_fork(void (*run)(uint16_t port), uint16_t port)
{
    pid_t pid = process_fork_bound();
    if (pid > 0)
        return pid;
    run(port);
    _exit(2);
}

pid_t process_start_heard(const char *const *argv, int *heard)
{
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0)
        process_fail("pipe: %s", strerror(errno));
    pid_t pid = process_fork_bound();
    if (pid == 0) {
        if (dup2(ends[1], STDOUT_FILENO) < 0 || dup2(ends[1], STDERR_FILENO) < 0)
            _exit(126);
        run_program(argv);
    }
    close(ends[1]);
    *heard = ends[0];
    return pid;
}

bool process_ask(const char *const *argv, char *out, size_t capacity)
{
    int ends[2];
    if (pipe(ends) != 0)
        process_fail("pipe: %s", strerror(errno));
    pid_t pid = process_fork_bound();
    if (pid == 0) {
        int nowhere = open("/dev/null", O_WRONLY);
        dup2(ends[1], STDOUT_FILENO);
        dup2(nowhere, STDERR_FILENO);
        close(ends[0]);
        close(ends[1]);
        run_program(argv);
    }
    close(ends[1]);
    size_t size = 0;
    ssize_t got;
    while ((got = read(ends[0], out + size, capacity - 1 - size)) > 0)
        size += (size_t)got;
    out[size] = '\0';
    close(ends[0]);
    int status;
    return waitpid(pid, &status, 0) == pid && status == 0;
}

void process_output(const char *const *argv, char *out, size_t capacity)
{
    if (!process_ask(argv, out, capacity))
        process_fail("%s %s failed", argv[0], argv[1]);
}

void process_stop(pid_t pid)
{
    kill(pid, SIGKILL);
    waitpid(pid, nullptr, 0);
}

static cpu_set_t processors_of(pid_t pid)
{
    cpu_set_t allowed;
    if (sched_getaffinity(pid, sizeof allowed, &allowed) != 0)
        process_fail("sched_getaffinity: %s", strerror(errno));
    return allowed;
}

static void set_processors(pid_t pid, const cpu_set_t *chosen)
{
    char path[64];
    snprintf(path, sizeof path, "/proc/%d/task", (int)(pid != 0 ? pid : getpid()));
    DIR *threads = opendir(path);
    if (threads == nullptr)
        process_fail("%s cannot be read: is the process gone?", path);
    for (const struct dirent *entry; (entry = readdir(threads)) != nullptr;) {
        if (entry->d_name[0] != '.')
            sched_setaffinity((pid_t)strtol(entry->d_name, nullptr, 10), sizeof *chosen, chosen);
    }
    closedir(threads);
}

void process_pin(pid_t pid, bool is_first)
{
    cpu_set_t allowed = processors_of(0), chosen;
    CPU_ZERO(&chosen);
    for (size_t i = 0; i < CPU_SETSIZE && CPU_COUNT(&chosen) == 0; i++) {
        size_t cpu = is_first ? i : CPU_SETSIZE - 1 - i;
        if (CPU_ISSET(cpu, &allowed))
            CPU_SET(cpu, &chosen);
    }
    set_processors(pid, &chosen);
}

void process_unpin(pid_t pid)
{
    const cpu_set_t allowed = processors_of(getppid());
    set_processors(pid, &allowed);
}

double process_cpu_ns(pid_t pid)
{
    clockid_t clock;
    struct timespec time;
    if (clock_getcpuclockid(pid, &clock) != 0 || clock_gettime(clock, &time) != 0)
        process_fail("process %d is gone: its CPU time cannot be read", (int)pid);
    return (double)time.tv_sec * 1e9 + (double)time.tv_nsec;
}

static void read_line(const char *path, char *text, size_t capacity)
{
    FILE *file = fopen(path, "r");
    if (file == nullptr || fgets(text, (int)capacity, file) == nullptr)
        process_fail("%s cannot be read: is the process gone?", path);
    fclose(file);
}

double process_loop_cpu_ns(pid_t pid)
{
    char path[64], text[128];
    snprintf(path, sizeof path, "/proc/%d/task/%d/schedstat", (int)pid, (int)pid);
    read_line(path, text, sizeof text);
    return (double)strtoull(text, nullptr, 10);
}

static double read_field(pid_t pid, const char *name, const char *field)
{
    char path[64], text[128];
    snprintf(path, sizeof path, "/proc/%d/%s", (int)pid, name);
    FILE *file = fopen(path, "r");
    size_t size = strlen(field);
    double value = -1;
    while (file != nullptr && fgets(text, sizeof text, file) != nullptr) {
        if (strncmp(text, field, size) == 0 && text[size] == ':')
            value = strtod(text + size + 1, nullptr);
    }
    if (file != nullptr)
        fclose(file);
    if (value < 0)
        process_fail("%s says nothing of %s: is the process gone?", path, field);
    return value;
}

double process_memory_of(pid_t pid, const char *field)
{
    return read_field(pid, "status", field) * 1024;
}

double process_written(pid_t pid)
{
    return read_field(pid, "io", "wchar");
}

double process_read(pid_t pid)
{
    return read_field(pid, "io", "rchar");
}

double process_memory(pid_t pid)
{
    char path[64], text[128];
    snprintf(path, sizeof path, "/proc/%d/statm", (int)pid);
    read_line(path, text, sizeof text);
    char *resident = strchr(text, ' '); // the second number, in pages
    if (resident == nullptr)
        process_fail("%s: not as expected", path);
    return (double)strtoul(resident, nullptr, 10) * (double)sysconf(_SC_PAGESIZE);
}

double process_logged_ns(const char *line)
{
    double second = strtod(line + strlen("2026-01-31T12:00:"), nullptr);
    int64_t ago_ms = (net_wall_clock(nullptr).ms - (int64_t)(second * 1000 + 0.5)) % 60000;
    return bench_now_ns() - (double)ago_ms * 1e6;
}

static struct sockaddr_in loopback(uint16_t port)
{
    return (struct sockaddr_in){
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
}

int process_bind(uint16_t *port)
{
    struct sockaddr_in address = loopback(0);
    socklen_t size = sizeof address;
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0 || bind(fd, (const struct sockaddr *)&address, size) != 0 ||
        getsockname(fd, (struct sockaddr *)&address, &size) != 0)
        process_fail("no free port: %s", strerror(errno));
    *port = ntohs(address.sin_port);
    return fd;
}

uint16_t process_free_port(void)
{
    uint16_t port;
    close(process_bind(&port));
    return port;
}

int process_connect(uint16_t port)
{
    const struct sockaddr_in address = loopback(port);
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0 || connect(fd, (const struct sockaddr *)&address, sizeof address) == 0)
        return fd;
    close(fd);
    return -1;
}

void process_wait_ms(int ms)
{
    poll(nullptr, 0, ms);
}
