// Groups of Stratum V2. Extended channels of a connection with the same payout, team, solo part and
// length of the extranonce form a group, which receives one message for all. Standard channels have
// a common id, but no group here, because each needs a merkle root of its own.
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "stratum/jobs/jobs.h"
#include "stratum/v2/session.h"

#define GROUP_STANDARD 0x80000001

// The bytes of a job behind the rolled ones must be the same for a whole group.
static bool has_same_parts(struct extranonce_parts a, struct extranonce_parts b)
{
    return a.fixed == EXTRANONCE_NUMBER_SIZE && b.fixed == a.fixed && a.rolled == b.rolled;
}

static bool belongs_with(const struct channel *channel, const struct channel *member)
{
    if (channel->v2->group_id != 0)
        return member->v2->group_id == channel->v2->group_id;
    return payee_equal(&member->payee, &channel->payee) &&
           strcmp(member->team.name, channel->team.name) == 0 &&
           member->solo_percent == channel->solo_percent &&
           has_same_parts(member->extranonce, channel->extranonce);
}

void v2_group_join(struct channel *channel)
{
    struct v2_session *session = channel->session->v2;
    struct v2_channel *v2 = channel->v2;
    if (channel->is_standard) {
        v2->group_id = GROUP_STANDARD;
        return;
    }
    struct v2_group *group = LIST_FIRST(&session->groups);
    while (group != nullptr && !belongs_with(channel, group->members[0]))
        group = LIST_NEXT(group, link);
    if (v2->group_id == 0)
        v2->group_id =
            group != nullptr ? group->members[0]->v2->group_id : GROUP_STANDARD + v2->number;
    if (group == nullptr) {
        group = memory_new(1, sizeof(*group));
        LIST_INSERT_HEAD(&session->groups, group, link);
    }
    group->members = memory_resize(group->members, group->count + 1, sizeof(struct channel *));
    v2->member_index = group->count++;
    group->members[v2->member_index] = channel;
    v2->group = group;
}

void v2_group_leave(struct channel *channel)
{
    struct v2_group *group = channel->v2->group;
    if (group == nullptr)
        return;
    struct channel *last = group->members[--group->count];
    last->v2->member_index = channel->v2->member_index;
    group->members[last->v2->member_index] = last;
    channel->v2->group = nullptr;
    if (group->count > 0)
        return;
    LIST_REMOVE(group, link);
    free(group->members);
    free(group);
}

// True if this member cannot share the group's job. It may be on another feed, while the members
// change feeds. It may need a control job, which is for one miner only. Or it may be outgrown or
// have a screening verdict, which must be checked before each job.
static bool is_apart(const struct channel *member, const struct stratum_feed *feed)
{
    return member->feed != feed || member->is_diverted || member->is_outgrown ||
           screening_wants_control(member) || screening_coinbase_max(member) > 0;
}

// While a member is apart, each of the others asks for its own job. The search begins where the
// last one has ended, so that these jobs do not cost a walk each.
static bool has_other_apart(const struct channel *channel)
{
    struct v2_group *group = channel->v2->group;
    for (uint32_t i = 0; i < group->count; i++, group->cursor++) {
        if (group->cursor >= group->count)
            group->cursor = 0;
        const struct channel *member = group->members[group->cursor];
        if (member != channel && is_apart(member, channel->feed))
            return true;
    }
    return false;
}

bool v2_group_can_share(const struct channel *channel)
{
    const struct v2_group *group = channel->v2->group;
    return group != nullptr && group->count > 1 && !is_apart(channel, channel->feed) &&
           !has_other_apart(channel);
}

void v2_group_raise(const struct channel *channel, struct stratum_job_request *request)
{
    const struct v2_group *group = channel->v2->group;
    if (group == nullptr || has_other_apart(channel))
        return;
    for (size_t i = 0; i < group->count; i++) {
        request->hashrate = fmax(request->hashrate, channel_hashrate(group->members[i]));
        request->difficulty_min =
            fmax(request->difficulty_min, assign_grain_minimum(group->members[i]));
    }
}
