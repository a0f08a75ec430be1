// Tracks the miners that the engine has turned away, except guests, so that the node can alert.
//
// Anyone can log in at an open port, under any name, and send a cheap share. So a miner counts as
// the owner's only if it is *nearby*: in the node's own network. *Remote* miners have separate
// lists, so that strangers cannot displace a nearby miner. A list holds only a few miners, which is
// enough for an alert. Miners that do not fit can enter it at their next attempt.
#ifndef SHOAL_STRATUM_ADMISSION_TURNED_AWAY_H
#define SHOAL_STRATUM_ADMISSION_TURNED_AWAY_H

#include "stratum/stratum.h"
#include "stratum/login/user_name.h"
#include "stratum/shares/counts.h"

#define TURNED_AWAY_MAX 32

struct channel;

// Why a miner was turned away.
enum rebuff { REBUFF_LOGIN, REBUFF_NO_WORK, REBUFF_INVALID_SHARE, REBUFF_BAN, REBUFFS_COUNT };

struct rebuffed {
    struct mono_time until; // the entry is unused from then on
    struct mono_time since;
    uint64_t count;
    uint64_t agent;
    struct ip ip;
    enum stratum_group group;
    struct user_name user;
    struct script payout;
    enum stratum_close ban_reason; // of the last ban
    struct wall_time banned_at;
    bool has_mined;               // it has mined since banned_at
    struct share_counts invalid;  // of REBUFF_INVALID_SHARE, on all its connections
    enum stratum_verdict verdict; // the most frequent one of its invalid shares; ACCEPTED: none
    bool lacks_rolling;           // that may explain the verdict; see device_lacks_rolling
};

struct turned_away {
    struct rebuffed_lists {
        struct rebuffed of[REBUFFS_COUNT][TURNED_AWAY_MAX];
    } nearby, remote;
};

// True if the miner is in the node's own network, and is no guest.
bool turned_away_is_nearby(const struct stratum_peer *peer);
// Records that the miner was turned away for this reason. turned_away_settle clears that record.
void turned_away_add(const struct channel *channel, enum rebuff rebuff);
bool turned_away_has(const struct channel *channel, enum rebuff rebuff);
void turned_away_settle(const struct channel *channel, enum rebuff rebuff);
// The miner has sent an invalid share, and no valid one.
void turned_away_note_invalid(const struct channel *channel, enum stratum_verdict verdict);
// The engine has banned the miner's address for its offence.
void turned_away_note_ban(const struct channel *channel, enum stratum_close reason);
// The engine has accepted the first share of this channel.
void turned_away_note_first_share(const struct channel *channel);

#endif
