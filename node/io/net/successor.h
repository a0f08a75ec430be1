// Starts the installed version of this program beside the running one and passes sockets to it
// (node/mining/upgrade). Both processes talk over a pair of sockets, and block meanwhile: while a
// miner's connection belongs to both, neither may read from it.
//
// Listening sockets pass on when the program is started. net_listener_open and net_udp_open find
// them by their address.
#ifndef SHOAL_NODE_IO_NET_SUCCESSOR_H
#define SHOAL_NODE_IO_NET_SUCCESSOR_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"

#define NET_TEXT_MAX  1024 // bytes of a message
#define NET_FILES_MAX 200  // descriptors of a message; the kernel allows 253 (unix(7), SCM_RIGHTS)

struct net_message {
    char text[NET_TEXT_MAX]; // ends with a zero
    int files[NET_FILES_MAX];
    size_t files_count;
};
// Returns false if the other process has ended, or does not receive.
bool net_message_send(int socket, const struct net_message *message);
enum net_message_result {
    NET_MESSAGE_ARRIVED,
    NET_MESSAGE_LATE,
    NET_MESSAGE_ENDED // the other process has ended
};
// Waits at most wait_ms. The receiver owns the descriptors; there are none if this process cannot
// have all of them. Without a message, the text is "".
enum net_message_result net_message_receive(int socket, int64_t wait_ms,
                                            struct net_message *message);

// A file in memory with this content, to pass it on. -1 on failure.
int net_memory_file(const void *data, size_t size);
// Appends the content of a file and closes it. Returns false on failure.
bool net_memory_read(int file, struct buffer *out);

struct net_successor {
    int pid;
    int socket;
    int errors; // what it writes to standard error at first
};
// Starts the program that this process was started as, with the same arguments. It shares the locks
// of store and accounts. Under a service manager it becomes a child of the manager. Returns false
// if that is impossible.
bool net_successor_start(struct net_successor *successor, int store_lock, int accounts_lock);
// Ends the program if it still runs. Appends what it wrote to standard error: at most the buffer's
// size.
void net_successor_end(struct net_successor *successor, struct buffer *errors);

struct net_predecessor {
    int socket;
    int lock;   // of the store
    int errors; // standard error of the running process
    int parent; // its number if this process is its child, else 0
};
// Returns false if this process was started in any other way. Call it before there are threads.
bool net_predecessor_find(struct net_predecessor *predecessor);
// From now on, standard error is that of the running process.
void net_predecessor_share_errors(struct net_predecessor *predecessor);
// Ends this process, the successor, at once and as failed. Closes nothing.
void net_successor_quit(void);

#endif
