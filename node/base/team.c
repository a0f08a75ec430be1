#include "node/base/team.h"
#include <string.h>

#define NAME_AT (TEAM_TAG_OWN + 1)

// A name as a number: its characters are digits of this base, starting at 1, the last one lowest.
#define BASE 38
static const char digits[] = "abcdefghijklmnopqrstuvwxyz0123456789-";
static_assert(sizeof(digits) == BASE, "digits includes 0, which represents no character");

static bool is_name_character(char c)
{
    return c != '\0' && strchr(digits, c) != nullptr;
}

bool team_from_text(const char *text, size_t size, struct team *team)
{
    memset(team, 0, sizeof(*team));
    if (size == 0 || size > TEAM_NAME_MAX)
        return false;
    struct team read = {.name = ""};
    for (size_t i = 0; i < size; i++) {
        bool is_capital = text[i] >= 'A' && text[i] <= 'Z';
        read.name[i] = (char)(text[i] + (is_capital ? 'a' - 'A' : 0));
        if (!is_name_character(read.name[i]))
            return false;
    }
    *team = read;
    return true;
}

bool team_from_tag(const uint8_t tag[TEAM_TAG_SIZE], struct team *team)
{
    memset(team, 0, sizeof(*team));
    struct team read = {.name = ""};
    size_t size = 0;
    memcpy(read.name, tag + NAME_AT, TEAM_NAME_MAX);
    while (is_name_character(read.name[size]))
        size++;
    // Only zeros may follow the name, so that each team has one encoding.
    for (size_t i = size; i < TEAM_NAME_MAX; i++) {
        if (read.name[i] != '\0')
            return false;
    }
    if (size == 0 || tag[TEAM_TAG_OWN] != TEAM_TAG_MARK)
        return false;
    *team = read;
    return true;
}

void team_to_tag(const struct team *team, uint8_t tag[TEAM_TAG_SIZE])
{
    if (team->name[0] == '\0')
        return;
    tag[TEAM_TAG_OWN] = TEAM_TAG_MARK;
    memset(tag + NAME_AT, 0, TEAM_NAME_MAX);
    memcpy(tag + NAME_AT, team->name, strlen(team->name));
}

uint64_t team_to_number(const struct team *team)
{
    uint64_t number = 0;
    for (const char *at = team->name; *at != '\0'; at++)
        number = number * BASE + (uint64_t)(strchr(digits, *at) - digits) + 1;
    return number;
}

struct team team_of_number(uint64_t number)
{
    char backwards[TEAM_NAME_MAX];
    struct team team = {.name = ""};
    size_t size = 0;
    for (; number != 0 && size < TEAM_NAME_MAX; number /= BASE)
        backwards[size++] = digits[number % BASE - 1];
    for (size_t i = 0; i < size; i++)
        team.name[i] = backwards[size - 1 - i];
    return team;
}
