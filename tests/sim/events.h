// Queue of future events, ordered by time, then by insertion, so that a run depends on its seed
// only.
//
// Nearly all events are less than half a second away. These wait unsorted in time slots. Only the
// slot that is due is sorted, in a heap that fits into the cache. A single heap for all events
// would cause a cache miss at each level.
#ifndef SHOAL_TESTS_SIM_EVENTS_H
#define SHOAL_TESTS_SIM_EVENTS_H

#include <stddef.h>
#include <stdint.h>

enum event_kind : uint8_t {
    EVENT_TICK,      // deadline of a host's engine
    EVENT_DATAGRAM,  // arrival; what: struct packet
    EVENT_SYN,       // a connection request arrives; what: struct pipe, as for the next ones
    EVENT_CONNECTED, // its answer arrives
    EVENT_CHUNK,     // data of a stream arrives
    EVENT_WINDOW,    // a stream may send more data
    EVENT_FIN,       // the end of a stream arrives
    EVENT_TIMER,     // what: struct timer
};

struct event {
    int64_t at_us;
    uint64_t number;
    void *what;
    uint32_t host; // index of the host
    enum event_kind kind;
    uint8_t side; // of a pipe
};

struct event_list {
    struct event *events;
    size_t count;
    size_t capacity;
};

#define EVENTS_SLOTS 8192 // of 64 us each

// A zeroed queue is empty.
struct events {
    struct event_list present; // heap: events up to the end of `slot`
    struct event_list later;   // heap: events too far away for a slot
    struct event_list slots[EVENTS_SLOTS];
    uint64_t filled[EVENTS_SLOTS / 64]; // bit set of the slots with events
    int64_t slot;                       // counted from time 0
    uint64_t pushed;
};

// Numbers the event. Aborts if out of memory.
void events_push(struct events *events, struct event event);
// The next event, or nullptr. Valid until the next call.
const struct event *events_first(struct events *events);
// Removes and returns the next event; there must be one.
struct event events_pop(struct events *events);
// Bytes allocated for the lists, which keep their largest size.
size_t events_memory(const struct events *events);
void events_clear(struct events *events);

#endif
