// Finds the listening sockets and locks that this process has inherited from the one that it
// replaces (successor.h). They are recognised by the close-on-exec flag: all descriptors that this
// process opens have it, and inherited ones do not. Taking one sets the flag, so each is taken
// once.
#ifndef SHOAL_NODE_IO_NET_INHERITED_H
#define SHOAL_NODE_IO_NET_INHERITED_H

#include <stddef.h>
#include <sys/socket.h>

// Descriptors of all sockets of this process on which others can open a connection or send a
// datagram. Any thread may call this.
size_t net_listening(int *files, size_t files_max);
// From now on, programs that this process starts get only the descriptors that it names, and the
// standard ones. Some libraries do not set the close-on-exec flag (libcurl 7.88).
void net_keep_files(void);
// The inherited socket of this type that is bound to this address, which then belongs to the
// caller; -1 if there is none. Port 0 matches any port.
int net_inherited_take(int type, const struct sockaddr *address);
// The inherited descriptor of a file that is open here as `file`, to share its lock. It then
// belongs to the caller; -1 if there is none.
int net_inherited_file(int file);
// Closes the inherited sockets that were not taken, because the configuration no longer has their
// addresses.
void net_inherited_close(void);

#endif
