// Many Stratum connections from one thread: what node_bench loads a server with. It logs in, keeps
// the newest job of those connections that are to mine, sends prepared lines one at a time, each
// after the answer to the one before, and counts what comes back. Every wait is bounded; a server
// that does not do its part ends the program.
//
// Real miners decrypt on their own processors. So the load only records the bytes of encrypted
// connections with their time of arrival, and decrypts and counts them once the server is quiet.
#ifndef SHOAL_TESTS_BENCH_NODE_BENCH_LOAD_H
#define SHOAL_TESTS_BENCH_NODE_BENCH_LOAD_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "tests/bench/node_bench_work.h"

#define LOAD_USER_SIZE 112

// Only plain connections can submit shares.
enum load_kind { LOAD_PLAIN, LOAD_TLS, LOAD_V2_STANDARD, LOAD_V2_EXTENDED };

struct load_connection {
    int fd;
    struct ssl_st *tls;         // nullptr without TLS
    struct v2_frame_reader *v2; // nullptr for Stratum V1
    bool has_transactions;      // the newest job of Stratum V2
    char user[LOAD_USER_SIZE];
    bool keeps_jobs;
    bool is_dialing;
    bool is_told;                // has had a job for a new block since load_mark
    bool is_full;                // and one with transactions
    struct device_job job;       // the newest one
    struct device_job first_job; // on the present tip: an empty block, where the node serves one
    struct extranonce extranonce;
    struct work_lines *lines; // being sent, nullptr if none
    size_t lines_end;         // send no line behind this one
    uint64_t jobs;
    uint64_t clean_jobs;
    char *partial; // of a line
    size_t partial_size;
};

struct load {
    uint16_t port;
    bool is_echo; // the server knows only lines and answers
    // For load_run. Waking a process on another virtual processor costs the sender microseconds,
    // which only the slower of two servers would pay. Real miners are on other machines.
    bool never_sleeps;
    bool expects_low_difficulty; // a share that is rejected for that reason counts as answered
    bool is_returning;           // during load_try_return
    int epoll;
    struct load_connection *connections;
    size_t count;
    size_t users_named;
    size_t users_per_address; // of new connections; 1 at first
    enum load_kind kind;      // of connections from load_open
    struct buffer recorded;   // a struct arrival before the bytes of each read
    double recorded_ns;       // of the last read
    double replayed_ns;       // of the read that is being counted; 0: none
    uint64_t answers;         // since load_mark: "true" to a submit
    uint64_t bytes_received;
    size_t told_count; // since load_mark: connections with a job for a new block
    double told_first_ns;
    double told_last_ns;
    size_t full_count; // of those, with a job that has transactions
    double full_first_ns;
    double full_last_ns;
    size_t job_line_size; // of the newest one
};

void load_init(struct load *load, uint16_t port, bool is_echo);
void load_clear(struct load *load);

// Opens connections until there are `count`, each with a worker's name of its own,
// and waits until each has a job. A server that is full for the moment is asked again, for at most
// `wait_ms` altogether.
void load_open(struct load *load, size_t count, bool keeps_jobs, int wait_ms);
// The same, but opens all of them at once, as miners return after an outage. Returns the seconds
// until the last one is logged in and has a job.
double load_return(struct load *load, size_t count, int wait_ms);
// The same, but returns infinity if the server is too slow or closes a connection.
double load_try_return(struct load *load, size_t count, int wait_ms);
// Closes the newest ones until there are `count`.
void load_close(struct load *load, size_t count);

// Reads the result of mining.subscribe.
void load_read_extranonce(struct json_value result, struct extranonce *extranonce);

// Starts to count anew.
void load_mark(struct load *load);
// Takes what comes within `ms`, once. False if nothing came.
bool load_poll(struct load *load, int ms);
// Until so many connections have been told of a new block.
void load_await_told(struct load *load, size_t count, int wait_ms);
// Until `ms` have passed, taking whatever comes.
void load_idle(struct load *load, int ms);

// Connection first + i sends its next `each` lines of lines[i], one after the other.
struct load_turn {
    size_t first;
    size_t count;
    struct work_lines *lines; // `count` of them
    size_t each;
    int wait_ms;
};
void load_run(struct load *load, const struct load_turn *turn);
// Sends text as it is.
void load_send(struct load *load, size_t i, const char *text, size_t size);

#endif
