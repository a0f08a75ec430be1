// Teams: rules for team names, and how the node_tag of a share carries one
// (docs/protocol/protocol.md, section 11; a convention of nodes, not consensus). Stratum reads
// names from user names, the node writes them into shares, and documents read them from the
// share-chain. Input is external: an invalid name counts as no team and is not an error.
#ifndef SHOAL_NODE_BASE_TEAM_H
#define SHOAL_NODE_BASE_TEAM_H

#include <stddef.h>
#include <stdint.h>

#define TEAM_NAME_MAX  11
#define TEAM_TAG_SIZE  16   // size of a node_tag
#define TEAM_TAG_OWN   4    // leading bytes that are the node's own
#define TEAM_TAG_MARK  0x7e // the byte between the node's bytes and the name
#define TEAM_NAME_RULE "a team is 1 to 11 of the characters a-z, 0-9 and -"

// "" is no team; otherwise 1..TEAM_NAME_MAX characters a-z, 0-9 and -, padded with zeros.
struct team {
    char name[TEAM_NAME_MAX + 1];
};

// Reads a name; A-Z become a-z. False, and no team, if it is invalid.
bool team_from_text(const char *text, size_t size, struct team *team);
// Reads the team of a node_tag. False, and no team, if there is none.
bool team_from_tag(const uint8_t tag[TEAM_TAG_SIZE], struct team *team);
// Writes the team after the first TEAM_TAG_OWN bytes of the tag. Without a team the tag stays
// unchanged.
void team_to_tag(const struct team *team, uint8_t tag[TEAM_TAG_SIZE]);
// Converts to a number of eight bytes (0: no team) and back.
uint64_t team_to_number(const struct team *team);
struct team team_of_number(uint64_t number);

#endif
