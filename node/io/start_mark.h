// Lets commands detect that a node is starting, while it has no control socket yet. The mark is a
// shared lock on the data directory, so it needs no room on the disk and ends with a crash. The
// lock of the store would not do, because backups and restores hold that too.
// crashes.h marks a directory of its own in the same way.
#ifndef SHOAL_NODE_IO_START_MARK_H
#define SHOAL_NODE_IO_START_MARK_H

// Creates the data directory if it is missing. Returns the mark's descriptor; -1 if there is none.
int start_mark_open(const char *data);
void start_mark_close(int mark); // accepts -1
// False also if this user may not read the directory.
bool start_mark_is_set(const char *data);

#endif
