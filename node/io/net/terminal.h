// Full-screen mode of a terminal: single keys, changes of size, and restoring the screen when the
// program ends or is suspended (Ctrl-Z). The caller also catches the signals that end a program
// (net_loop_catch_signals) and closes the terminal then.
#ifndef SHOAL_NODE_IO_NET_TERMINAL_H
#define SHOAL_NODE_IO_NET_TERMINAL_H

#include <stddef.h>
#include <stdint.h>
#include "node/io/net/loop.h"

struct net_terminal;

// Never called from inside the functions below.
struct net_terminal_events {
    // Typed keys as the terminal sends them. size 0: the terminal is closed, no further event
    // follows.
    void (*typed)(void *context, const uint8_t *keys, size_t size);
    // The size has changed or the content is lost: draw the whole screen.
    void (*resized)(void *context);
};

// Switches to the alternate screen, hides the cursor and typed keys. nullptr if standard input or
// output is not a terminal.
struct net_terminal *net_terminal_open(struct net_loop *loop,
                                       const struct net_terminal_events *events, void *context);
// Restores the terminal. Accepts nullptr.
void net_terminal_close(struct net_terminal *terminal);
void net_terminal_size(const struct net_terminal *terminal, size_t *columns, size_t *rows);
// Waits until the terminal has accepted the data. False if it is closed.
bool net_terminal_write(struct net_terminal *terminal, const void *data, size_t size);
// Restores the terminal and stops the process, as Ctrl-Z does for other programs. Returns when the
// process continues.
void net_terminal_suspend(struct net_terminal *terminal);

#endif
