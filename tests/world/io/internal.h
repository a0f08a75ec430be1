// Shared by the files that implement the world. Actors and scenes do not include it.
//
// There is one world at a time, and one kind of event: the timer. Each message in transit and each
// wait is a timer on the receiving loop.
#ifndef SHOAL_TESTS_WORLD_IO_INTERNAL_H
#define SHOAL_TESTS_WORLD_IO_INTERNAL_H

#include <sys/queue.h>
#include "node/base/error.h"
#include "node/io/net/dial.h"
#include "tests/world/world.h"

#define WORLD_HOSTS_MAX 64
#define WORLD_NEVER     INT64_MAX

#define ROUTER_FLOWS_MAX     64
#define ROUTER_FORWARDED_MAX 4

// Datagrams between a port of the host and a remote address.
struct router_flow {
    struct net_address remote;
    uint16_t inside, outside;
    bool uses_mapping; // the last datagram came to the mapped port, so answers leave from there
    int64_t until_ms;
};

struct host_router {
    bool is_there, keeps_ports, blocks_udp, blocks_tcp, has_upnp;
    enum router_habit habit;
    struct ip reported;                   // see host_report_outside; no family: the host's address
    unsigned lan_address, mapped_address; // the host's place in its home, and the mapping's target
    uint16_t mapped_inside, mapped_outside; // by UPnP
    int64_t mapped_until_ms;
    size_t forwarded_count;
    uint16_t forwarded[ROUTER_FORWARDED_MAX];
    struct router_flow flows[ROUTER_FLOWS_MAX];
};

struct host {
    const char *name, *ip_text;
    struct ip ip;
    size_t number;
    int64_t mono_ahead_ms, wall_ahead_ms;
    int64_t long_turn_ms; // see host_take_long
    uint64_t late_seed;   // see shoal_delay_reads
    bool is_disk_full;
    int64_t sync_ms_max; // see shoal_slow_disk
    size_t slow_commits, puts, kills;
    uint16_t last_port; // the last ephemeral port assigned
    bool is_cut_from[WORLD_HOSTS_MAX];
    bool is_cut_from_all;
    bool is_narrow_to[WORLD_HOSTS_MAX];
    bool shares_lan[WORLD_HOSTS_MAX], is_line_down;
    unsigned breaks; // how often its router has lost all flows
    struct host_router router;
    bool has_contacted[WORLD_HOSTS_MAX], has_contacted_unknown; // see host_contacts
    size_t lookups_count;
    int64_t resolver_ms; // see host_slow_resolver
};

// What a node's process has besides its loop; see shoal.c.
struct loop_owner {
    void *context;
    void (*stopped)(void *context); // after the turn that called net_loop_stop; may free the loop
    // For net_successor_start: starts the program once more, and returns when it runs or has
    // failed.
    void (*start_successor)(void *context);
};

// A loop also represents the process that runs it.
struct net_loop {
    TAILQ_ENTRY(net_loop) link;
    LIST_ENTRY(net_loop) active_link;
    struct host *host;
    TAILQ_HEAD(timer_queue, net_timer) running; // by deadline, then in the order of their start
    size_t timers_count;
    net_turn_ended *turn_ended;
    void *turn_context;
    struct loop_owner owner;
    struct net_proxy proxy;
    struct net_loop *predecessor; // the loop whose ports this one may share
    bool is_starting;             // it has no turns yet
    bool is_blocked;              // one of its tasks runs a loop of its own
    bool is_stopped;
    bool is_deferring; // writers.h
    // The process has ended. Its parts are being freed, and can no longer send anything.
    bool is_dead;
    bool are_tasks_held, is_disk_held, has_disk_chore;
    bool lacks_threads, lacks_http_clients, lacks_descriptors;
};

enum binding_kind { BINDING_STREAM, BINDING_HTTP, BINDING_DATAGRAM };

// A port, or the path of a unix socket, at which something listens.
struct binding {
    TAILQ_ENTRY(binding) link;
    enum binding_kind kind;
    struct net_loop *loop;
    struct net_address address;
    const char *path; // lasts as long as the world
    bool is_ipv6_only;
    void *owner;
};

struct ending;

struct world {
    int64_t start_s;
    int64_t elapsed_ms;
    uint64_t seed, random_state;
    uint64_t host_states[WORLD_HOSTS_MAX];
    bool is_reseeded;
    bool has_one_core;
    size_t deferred_writes;
    bool is_scaled;            // see scale.h
    uint32_t retarget_bits;    // see actors/coin_retarget.h; 0: none
    uint32_t fast_bits;        // likewise
    uint64_t last_start;       // number of the latest start of a timer
    unsigned turns_at_once;    // turns since the time last advanced
    struct net_loop *turning;  // the loop that is running a turn
    struct net_loop *starting; // the loop whose node_new is running
    struct env env;
    const char *folder;
    struct host hosts[WORLD_HOSTS_MAX];
    size_t hosts_count;
    TAILQ_HEAD(, net_loop) loops;
    LIST_HEAD(, net_loop) active_loops; // loops with a running timer, often a small minority
    TAILQ_HEAD(, binding) bindings;
    SLIST_HEAD(, ending) endings, releases;
};
extern struct world *the_world;

// world.c
// Removes environment variables that would configure a node or connect it to a service manager.
void world_clean_environment(void);
struct world *world_new(uint64_t seed, const char *folder);
void world_free(struct world *world);
// Like world_at_end, for memory that actors may use until their end.
void world_keep(struct world *world, void (*release)(void *memory), void *memory);
// shoal.c: for world_free, and for the report of a failed test
void shoal_kill_all(void);
void shoal_print_all(size_t lines_max);

// loop.c. Runs the next turn that is due until this time; false if there is none.
bool world_run_turn(struct world *world, int64_t until_ms);
struct now host_now(const struct host *host);
void timer_start_in(struct net_timer *timer, int64_t ms);
// Starts the timer unless it fires earlier anyway.
void timer_hasten(struct net_timer *timer, int64_t ms);

// network.c
// An IP literal, or the name of a host.
bool network_resolve(struct host *from, const char *name, struct ip *ip);
// The host of the loop's proxy, if the loop can connect to it; otherwise nullptr.
struct host *network_reach_proxy(struct net_loop *loop);
// The way from a host to an address.
struct route {
    struct host *from, *to;    // to: nullptr if no host has the address
    struct net_address source; // as the receiver sees it, without a port
    int64_t delay_ms;
    unsigned breaks; // sum of both hosts' `breaks`; any increase closes the route
};
struct route route_to(struct host *from, const struct net_address *address);
bool route_is_open(const struct route *route);
uint16_t host_select_port(struct host *host);
// The caller first sets kind, loop, owner and is_ipv6_only.
bool binding_open(struct binding *binding, const char *address, struct error *error);
void binding_close(struct binding *binding);
// The owner of the binding at this address, or nullptr.
void *binding_find(enum binding_kind kind, const struct host *host,
                   const struct net_address *address);
void *binding_find_path(const char *path);

// router.c
// Whether an unsolicited packet for this port arrives. Changes *port to that of the host.
bool router_admits(const struct route *route, uint16_t *port);
// The source port that the receiver sees of a new connection, or of a datagram.
uint16_t router_source_port(const struct route *route, uint16_t port);
uint16_t router_send(const struct route *route, uint16_t port, const struct net_address *to);
// Whether a datagram from route->source arrives. Changes *port to that of the host.
bool router_receive(const struct route *route, uint16_t *port);

// tcp.c
void connections_check_routes(void);
void connections_end(struct net_loop *loop);
// lane.c and disk.c: the loop's tasks, or its disk, are not held any more.
void lanes_resume(struct net_loop *loop);
void disks_resume(struct net_loop *loop);

#endif
