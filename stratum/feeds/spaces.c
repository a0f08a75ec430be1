// The search spaces of a feed's miners, so that a check for overlaps need not visit the miners. A
// space is a range of the first four bytes of the extranonce, and depends on the feed's room. A
// *claim* records the space of one miner.
//
// Invariants:
// - A miner gets a job only with a checked claim, and checked claims never overlap.
// - A change of the room voids all claims. If the turn has no time to renew them, each miner does
//   so before its next job. Until then a feed may accept a miner that has to leave again.
#include <stdlib.h>
#include "node/base/memory.h"
#include "stratum/feeds/feeds.h"
#include "stratum/jobs/jobs.h"

#define SECTION_SHIFT 26
#define SECTIONS      (1u << (32 - SECTION_SHIFT))

struct claim {
    struct extranonce_space space;
    uint32_t round; // the claim is void unless this equals spaces.round
    bool is_checked;
};

struct spaces {
    size_t room;
    uint32_t round;       // counts the changes of the room
    struct claim *claims; // by feed_index
    size_t capacity;
    // The claimed spaces, grouped by their top bits, which are evenly spread. A space without fixed
    // bytes is in all sections.
    struct section {
        struct extranonce_space *items;
        size_t count, capacity;
    } sections[SECTIONS];
};

void spaces_free(struct spaces *spaces)
{
    if (spaces == nullptr)
        return;
    for (size_t i = 0; i < SECTIONS; i++)
        free(spaces->sections[i].items);
    free(spaces->claims);
    free(spaces);
}

static bool is_same(struct extranonce_space a, struct extranonce_space b)
{
    return a.first == b.first && a.last == b.last;
}

// True if more than `own` claims overlap the space.
static bool is_taken(const struct spaces *spaces, struct extranonce_space space, size_t own)
{
    for (size_t i = space.first >> SECTION_SHIFT; i <= space.last >> SECTION_SHIFT; i++) {
        const struct section *section = &spaces->sections[i];
        for (size_t n = 0, overlaps = 0; n < section->count; n++) {
            overlaps +=
                (section->items[n].first <= space.last) & (space.first <= section->items[n].last);
            if (overlaps > own)
                return true;
        }
    }
    return false;
}

static void drop_claim(struct spaces *spaces, const struct claim *claim)
{
    struct extranonce_space space = claim->space;
    if (claim->round != spaces->round)
        return;
    for (size_t i = space.first >> SECTION_SHIFT; i <= space.last >> SECTION_SHIFT; i++) {
        struct section *section = &spaces->sections[i];
        size_t n = 0;
        while (!is_same(section->items[n], space))
            n++;
        section->items[n] = section->items[--section->count];
    }
}

static struct claim *renew_claim(struct spaces *spaces, const struct channel *channel)
{
    struct claim *claim = &spaces->claims[channel->feed_index];
    struct extranonce_space space = extranonce_space(channel, spaces->room);
    if (claim->round == spaces->round && is_same(claim->space, space))
        return claim;
    drop_claim(spaces, claim);
    *claim = (struct claim){.space = space, .round = spaces->round};
    for (size_t i = space.first >> SECTION_SHIFT; i <= space.last >> SECTION_SHIFT; i++) {
        struct section *section = &spaces->sections[i];
        MEMORY_APPEND(section->items, section->count, section->capacity, space);
    }
    return claim;
}

static void set_room(struct stratum *stratum, struct feed_miners *list, size_t room)
{
    struct spaces *spaces = list->spaces;
    if (spaces->room == room)
        return;
    spaces->room = room;
    spaces->round++;
    for (size_t i = 0; i < SECTIONS; i++)
        spaces->sections[i].count = 0;
    if (!walk_has_time(stratum, list->count, WALK_LOOK))
        return;
    stratum->effort_spent += list->count * WALK_LOOK;
    for (size_t i = 0; i < list->count; i++)
        renew_claim(spaces, list->items[i]);
}

void spaces_add(const struct channel *channel, size_t room)
{
    struct feed_miners *list = channel->list;
    if (list->spaces == nullptr)
        list->spaces = memory_new(1, sizeof(*list->spaces));
    struct spaces *spaces = list->spaces;
    spaces->claims =
        memory_grow(spaces->claims, channel->feed_index, &spaces->capacity, sizeof(struct claim));
    spaces->claims[channel->feed_index] = (struct claim){.round = 0};
    set_room(channel->session->engine, list, room);
    renew_claim(spaces, channel);
}

void spaces_remove(const struct channel *channel)
{
    struct spaces *spaces = channel->list->spaces;
    drop_claim(spaces, &spaces->claims[channel->feed_index]);
    spaces->claims[channel->feed_index] = spaces->claims[channel->list->count - 1];
}

bool spaces_check(struct feed_miners *list, const struct channel *channel, size_t room)
{
    if (list->count == 0)
        return true;
    set_room(channel->session->engine, list, room);
    if (channel->list != list) {
        struct extranonce_space space = extranonce_space(channel, room);
        // The count alone shows a full feed, even while its claims are void.
        uint64_t size = space.first <= space.last ? (uint64_t)space.last - space.first + 1 : 0;
        return list->count * size <= UINT32_MAX && !is_taken(list->spaces, space, 0);
    }
    struct claim *claim = renew_claim(list->spaces, channel);
    claim->is_checked = claim->is_checked || !is_taken(list->spaces, claim->space, 1);
    return claim->is_checked;
}
