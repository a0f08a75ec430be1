// The documents "standings", "teams", "team" and "milestones"; docs/protocol/standings.md defines
// each number.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/pow/target.h"
#include "node/api/documents/parts.h"
#include "node/coin/chain_names.h"
#include "node/books/standings/standings.h"
#include "node/base/text/units.h"

#define TEXT_SIZE    96
#define PERIOD_WORDS "day week all"
#define KIND_WORDS   "hashrate best_share streak blocks"

static enum standings_period requested_period(const struct document_call *call)
{
    const char *word = document_value(call, "period")->text;
    if (strcmp(word, "week") == 0)
        return STANDINGS_WEEK;
    return strcmp(word, "all") == 0 ? STANDINGS_ALL : STANDINGS_DAY;
}

static enum standings_kind requested_kind(const struct document_call *call)
{
    const char *word = document_value(call, "kind")->text;
    if (strcmp(word, "best_share") == 0)
        return STANDINGS_BEST_SHARE;
    if (strcmp(word, "streak") == 0)
        return STANDINGS_STREAK;
    return strcmp(word, "blocks") == 0 ? STANDINGS_BLOCKS : STANDINGS_HASHRATE;
}

// Reads a team name. False if it is invalid; the call has then failed.
static bool requested_team(struct document_call *call, const char *name, struct team *team)
{
    const struct api_value *value = document_value(call, name);
    if (team_from_text(value->text, strlen(value->text), team))
        return true;
    document_fail(call, 400, name, "invalid team name: " TEAM_NAME_RULE);
    return false;
}

static const struct column tip_columns[] = {
    COLUMN("height", standings_view, height, COUNT, "Height of the link."),
    COLUMN("id", standings_view, id, ID, "Id of the link."),
    COLUMN("at", standings_view, time, TIME, "Time of the link."),
};
static const struct schema tip_schema = SCHEMA(standings_view, tip_columns);

// The first and the last link that are counted.
struct counted_links {
    struct standings_view view;
};

static const struct column counted_columns[] = {
    NESTED("tip", counted_links, view, tip_schema,
           "Newest link that is counted; null: nothing is counted yet.",
           .null = UNLESS(counted_links, view.is_known)),
    COLUMN("since_height", counted_links, view.since, COUNT,
           "First link that is counted; null: nothing is counted yet.",
           .null = UNLESS(counted_links, view.is_known)),
    COLUMN("since_at", counted_links, view.since_time, TIME,
           "Time from which work is counted; null: nothing is counted yet.",
           .null = UNLESS(counted_links, view.is_known)),
};
static const struct schema counted_schema = SCHEMA(counted_links, counted_columns);

struct period_row {
    const char *name;
    struct counted_links counted;
    uint32_t begins_at, seconds;
};

static const struct column period_columns[] = {
    COLUMN("period", period_row, name, TEXT, nullptr, .words = PERIOD_WORDS),
    INLINE(period_row, counted, counted_schema),
    COLUMN("begins_at", period_row, begins_at, TIME,
           "When the period begins; null: nothing is counted yet.",
           .null = UNLESS(period_row, counted.view.is_known)),
    COLUMN(
        "seconds", period_row, seconds, COUNT,
        "Length of the period, up to the newest link or, in an idle pool, to an hour or two ago."),
};
static const struct schema period_schema = SCHEMA(period_row, period_columns);

static struct period_row make_period(const struct document_sources *sources,
                                     const struct document_call *call)
{
    struct period_row row = {.name = document_value(call, "period")->text};
    row.counted.view = standings_view(sources->books->standings);
    if (row.counted.view.is_known)
        row.begins_at =
            standings_period_start(sources->books->standings, requested_period(call), &row.seconds);
    return row;
}

static double difficulty_of(const struct document_sources *sources, const struct hash256 *hash)
{
    struct u256 target = target_of_hash(hash);
    return target_to_difficulty(&target, pow_algorithm(sources->pool->chain->pow));
}

// An address, a team, or a member of a team.
struct rank_row {
    size_t rank;
    struct standings_entry entry;
    struct team team; // for an address: the team that it did most work for
    size_t members_count;
    double part, best_difficulty;
    bool has_shares;
};

static const struct column figures_columns[] = {
    COLUMN("work", rank_row, entry.work, DECIMAL, "Work credited in the period."),
    COLUMN("part", rank_row, part, ESTIMATE,
           "Fraction of the work of all addresses in the period, from 0 to 1.", .unit = UNIT_PART,
           .head = "part"),
    COLUMN("hashrate", rank_row, entry.hashrate, ESTIMATE,
           "Credited work per second of the period, in H/s.", .unit = UNIT_HASHRATE,
           .head = "hashrate"),
    COLUMN("shares", rank_row, entry.shares, COUNT, "Shares credited in the period."),
    COLUMN("blocks", rank_row, entry.blocks, COUNT,
           "Of these, blocks of the pool's own coin, even if lost.", .head = "blocks (COIN)"),
    COLUMN("best_hash", rank_row, entry.best, BLOCK_ID,
           "Lowest proof-of-work hash in the period; null: no share.",
           .null = UNLESS(rank_row, has_shares)),
    COLUMN("best_difficulty", rank_row, best_difficulty, NUMBER,
           "Difficulty of that hash; null: no share.", .null = UNLESS(rank_row, has_shares),
           .unit = UNIT_LARGE, .head = "best share"),
    COLUMN("streak_days", rank_row, entry.streak_days, COUNT,
           "Days in a row with a credited share, up to today or yesterday; 0: none.",
           .head = "days in a row"),
    COLUMN("streak_longest_days", rank_row, entry.streak_longest_days, COUNT,
           "Longest such run since counting began."),
    COLUMN("first_at", rank_row, entry.first_at, TIME,
           "Time of the first link that credits a share; null: none.", .null = IF_ZERO),
    COLUMN("last_at", rank_row, entry.last_at, TIME,
           "Time of the last link that credits a share; null: none.", .null = IF_ZERO),
};
static const struct schema figures_schema = SCHEMA(rank_row, figures_columns);

static const struct column address_columns[] = {
    COLUMN("place", rank_row, rank, COUNT, "Place in the ranking, from 1.", .head = "place"),
    INLINE(rank_row, entry.script, document_payee_schema),
    COLUMN("team", rank_row, team.name, TEXT,
           "Team that the address did most work for; null: none. Among the members of a team: the "
           "team itself.",
           .null = IF_ZERO, .head = "team"),
    INLINE_SELF(rank_row, figures_schema),
};
static const struct schema address_schema = SCHEMA(rank_row, address_columns);

static const struct column name_columns[] = {
    COLUMN("name", rank_row, team.name, TEXT, "Name of the team."),
    COLUMN("members_count", rank_row, members_count, COUNT, "Addresses that worked for the team."),
};
static const struct schema name_schema = SCHEMA(rank_row, name_columns);

static const struct column team_row_columns[] = {
    COLUMN("place", rank_row, rank, COUNT, "Place in the ranking, from 1."),
    INLINE_SELF(rank_row, name_schema),
    INLINE_SELF(rank_row, figures_schema),
};
static const struct schema team_row_schema = SCHEMA(rank_row, team_row_columns);

// `all_work` is the work of all miners in the period.
static struct rank_row make_rank(const struct document_sources *sources,
                                 const struct standings_entry *entry, double all_work)
{
    struct rank_row row = {
        .entry = *entry,
        .team = entry->team,
        .part = all_work > 0 ? u256_to_double(&entry->work) / all_work : 0,
        .best_difficulty = entry->shares > 0 ? difficulty_of(sources, &entry->best) : 0,
        .has_shares = entry->shares > 0,
    };
    if (entry->subject == STANDINGS_TEAMS)
        row.members_count = standings_members(sources->books->standings, &entry->team);
    if (entry->subject == STANDINGS_ADDRESSES &&
        !standings_main_team(sources->books->standings, &entry->script, &row.team))
        row.team.name[0] = '\0';
    return row;
}

// A page of one of the three rankings.
struct ranking {
    struct standings_query query;
    const char *kind;
    struct rank_row team; // in the document "team"
    struct period_row period;
    double all_work;
    struct standings_entry *entries;
    size_t count;
    const struct script *own; // address whose rank is also reported separately; nullptr: none
    struct document_page page;
};

static void put_ranks(struct sink *sink, const void *parent)
{
    const struct ranking *ranking = parent;
    for (size_t i = ranking->page.begin; i < ranking->page.end; i++) {
        struct rank_row row = make_rank(sink->context, &ranking->entries[i], ranking->all_work);
        row.rank = i + 1;
        SINK_PUT(sink, &row);
    }
}

static void put_own_rank(struct sink *sink, const void *parent)
{
    const struct ranking *ranking = parent;
    for (size_t i = 0; ranking->own != nullptr && i < ranking->count; i++) {
        if (!script_equal(&ranking->entries[i].script, ranking->own))
            continue;
        struct rank_row row = make_rank(sink->context, &ranking->entries[i], ranking->all_work);
        row.rank = i + 1;
        SINK_PUT(sink, &row);
    }
}

static struct ranking make_ranking(const struct document_sources *sources,
                                   const struct document_call *call, enum standings_subject subject)
{
    enum standings_period period = requested_period(call);
    struct u256 work = standings_work(sources->books->standings, period);
    return (struct ranking){
        .query = {.subject = subject, .kind = STANDINGS_HASHRATE, .period = period},
        .period = make_period(sources, call),
        .all_work = u256_to_double(&work),
    };
}

static void put_ranking(struct sink *sink, const struct document_call *call,
                        struct ranking *ranking)
{
    const struct document_sources *sources = sink->context;
    ranking->entries = standings_rank(sources->books->standings, &ranking->query, &ranking->count);
    ranking->page = document_page(call, ranking->count);
    SINK_PUT(sink, ranking);
    free(ranking->entries);
}

#define COUNT_DOC "Number of entries on all pages together."

static const struct column standings_columns[] = {
    COLUMN("kind", ranking, kind, TEXT, "What the ranking is by.", .words = KIND_WORDS),
    COLUMN("team", ranking, query.team.name, TEXT,
           "Team whose members are listed; null: all addresses.", .null = IF_ZERO),
    INLINE(ranking, period, period_schema),
    COLUMN("count", ranking, count, COUNT, COUNT_DOC),
    LIST("standings", put_ranks, address_schema, "The best first."),
    NESTED_BY("own", put_own_rank, address_schema,
              "The entry of `address`; missing if it has no place.", .omit = IF_UNSET),
    COLUMN_NEXT(ranking, page.next),
};
static const struct schema standings_schema =
    SCHEMA(ranking, standings_columns, .name = "Standings");

static void put_standings(const struct document_sources *sources, struct document_call *call,
                          struct sink *sink)
{
    bool has_team = document_value(call, "team")->is_given;
    struct ranking ranking =
        make_ranking(sources, call, has_team ? STANDINGS_MEMBERS : STANDINGS_ADDRESSES);
    ranking.kind = document_value(call, "kind")->text;
    ranking.query.kind = requested_kind(call);
    struct script own;
    ranking.own = document_value(call, "address")->is_given ? &own : nullptr;
    if (ranking.own != nullptr && !document_script(sources, call, "address", &own))
        return;
    if (!has_team || requested_team(call, "team", &ranking.query.team))
        put_ranking(sink, call, &ranking);
}

#define PARAMETER_PERIOD                                                                           \
    "period", API_WORD, .words = PERIOD_WORDS, .meaning = "Time span, back from the newest link."

static const struct api_parameter standings_parameters[] = {
    {"kind", API_WORD, .words = KIND_WORDS, .meaning = "What the ranking is by."},
    {PARAMETER_PERIOD},
    {"team", API_NAME, .min = 1, .max = 64,
     .meaning = "Only members of this team, ranked by their work for it."},
    {PARAMETER_LIMIT(500, 50)},
    {PARAMETER_SKIPPED},
    {PARAMETER_ADDRESS("Address whose place is given in `own`, on whichever page it is.")},
};

const struct document standings_document = {
    .route = {.name = "standings",
              .path = "standings",
              .summary = "Ranking of addresses, computed from the share-chain alone.",
              .doc = "docs/protocol/standings.md defines each number.",
              API_PARAMETERS(standings_parameters),
              .schema = &standings_schema},
    .life_ms = 1000,
    .put = put_standings,
};

static const struct column teams_columns[] = {
    INLINE(ranking, period, period_schema),
    COLUMN("count", ranking, count, COUNT, COUNT_DOC),
    LIST("teams", put_ranks, team_row_schema, "By credited work, the largest first."),
    COLUMN_NEXT(ranking, page.next),
};
static const struct schema teams_schema = SCHEMA(ranking, teams_columns, .name = "Teams");

static void put_teams(const struct document_sources *sources, struct document_call *call,
                      struct sink *sink)
{
    struct ranking ranking = make_ranking(sources, call, STANDINGS_TEAMS);
    put_ranking(sink, call, &ranking);
}

static const struct api_parameter teams_parameters[] = {
    {PARAMETER_PERIOD}, {PARAMETER_LIMIT(500, 50)}, {PARAMETER_SKIPPED}};

const struct document teams_document = {
    .route = {.name = "teams",
              .path = "teams",
              .summary = "Teams by credited work, the largest first.",
              API_PARAMETERS(teams_parameters),
              .schema = &teams_schema},
    .life_ms = 1000,
    .put = put_teams,
};

static const struct column team_columns[] = {
    INLINE(ranking, team, name_schema),
    INLINE(ranking, period, period_schema),
    INLINE(ranking, team, figures_schema),
    COLUMN("count", ranking, count, COUNT, COUNT_DOC),
    LIST("members", put_ranks, address_schema,
         "Members by their work for the team, the largest first."),
    COLUMN_NEXT(ranking, page.next),
};
static const struct schema team_schema = SCHEMA(ranking, team_columns, .name = "Team");

static void put_team(const struct document_sources *sources, struct document_call *call,
                     struct sink *sink)
{
    struct ranking ranking = make_ranking(sources, call, STANDINGS_MEMBERS);
    if (!requested_team(call, "name", &ranking.query.team))
        return;
    struct standings_entry team = {.subject = STANDINGS_TEAMS, .team = ranking.query.team};
    if (!standings_find(sources->books->standings, &team, ranking.query.period, &team)) {
        document_fail(call, 404, "name", "no work was credited to a team \"%s\"",
                      ranking.query.team.name);
        return;
    }
    ranking.team = make_rank(sources, &team, ranking.all_work);
    put_ranking(sink, call, &ranking);
}

static const struct api_parameter team_parameters[] = {
    {"name", API_NAME, .min = 1, .max = 64, .meaning = "Name of the team."},
    {PARAMETER_PERIOD},
    {PARAMETER_LIMIT(500, 50)},
    {PARAMETER_FROM("Number of members to skip.")},
};

const struct document team_document = {
    .route = {.name = "team",
              .path = "teams/{name}",
              .summary = "One team and its members.",
              API_PARAMETERS(team_parameters),
              .problems = {404},
              .schema = &team_schema},
    .life_ms = 1000,
    .put = put_team,
};

static void milestone_text(const struct document_sources *sources,
                           const struct milestone *milestone, char out[TEXT_SIZE])
{
    char number[UNITS_TEXT_SIZE];
    switch (milestone->kind) {
    case MILESTONE_FIRST_GRAIN:
        snprintf(out, TEXT_SIZE, "first recorded share");
        return;
    case MILESTONE_GRAINS:
        snprintf(out, TEXT_SIZE, "%llu recorded shares", (unsigned long long)milestone->value);
        return;
    case MILESTONE_BLOCK:
        snprintf(out, TEXT_SIZE, "%s block number %llu", chain_title(sources->pool->chain),
                 (unsigned long long)milestone->value);
        return;
    case MILESTONE_BEST_SHARE:
        units_count(difficulty_of(sources, &milestone->pow), number);
        snprintf(out, TEXT_SIZE, "best share of all so far, difficulty %s", number);
        return;
    case MILESTONE_STREAK:
        snprintf(out, TEXT_SIZE, "%llu days in a row", (unsigned long long)milestone->value);
        return;
    }
}

struct milestone_row {
    struct milestone milestone;
    const char *kind;
    char text[TEXT_SIZE];
    double difficulty;
};

static const struct column milestone_columns[] = {
    COLUMN("number", milestone_row, milestone.number, COUNT,
           "Number in the order in which milestones happened, from 1."),
    COLUMN("kind", milestone_row, kind, TEXT, nullptr,
           .words = "first_grain grains block best_share streak"),
    COLUMN("text", milestone_row, text, TEXT,
           "The milestone for people, such as \"100 recorded shares\"."),
    INLINE(milestone_row, milestone.script, document_payee_schema),
    COLUMN("value", milestone_row, milestone.value, COUNT,
           "Number of grains, blocks, records or days, by kind."),
    COLUMN("share", milestone_row, milestone.share, ID, "Id of the share that reached it."),
    COLUMN("difficulty", milestone_row, difficulty, NUMBER,
           "Difficulty that the hash of this share reached."),
    COLUMN("link_height", milestone_row, milestone.height, COUNT,
           "Height of the link that credits the share."),
    COLUMN("at", milestone_row, milestone.time, TIME, "Time of that link."),
};
static const struct schema milestone_schema = SCHEMA(milestone_row, milestone_columns);

struct milestones_page {
    struct counted_links counted;
    const struct script *script; // nullptr: of all addresses
    uint64_t from, limit;
    struct document_next *next; // set by put_milestone_rows
};

static void put_milestone_rows(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct milestones_page *page = parent;
    struct milestone_row row = {.kind = nullptr};
    uint64_t count = 0;
    for (size_t i = 0; standings_milestone(sources->books->standings, i, &row.milestone); i++) {
        if ((page->from != 0 && row.milestone.number > page->from) ||
            (page->script != nullptr && !script_equal(&row.milestone.script, page->script)))
            continue;
        if (count++ == page->limit) {
            page->next->from = row.milestone.number;
            return;
        }
        row.kind = milestone_kind_text(row.milestone.kind);
        row.difficulty = difficulty_of(sources, &row.milestone.pow);
        milestone_text(sources, &row.milestone, row.text);
        SINK_PUT(sink, &row);
    }
}

static const struct column milestones_columns[] = {
    INLINE(milestones_page, counted, counted_schema),
    LIST("milestones", put_milestone_rows, milestone_schema,
         "The newest first; the last 4096 are kept."),
    INLINE_AT(milestones_page, next, document_next_schema),
};
static const struct schema milestones_schema =
    SCHEMA(milestones_page, milestones_columns, .name = "Milestones");

static void put_milestones(const struct document_sources *sources, struct document_call *call,
                           struct sink *sink)
{
    struct script script;
    bool has_address = document_value(call, "address")->is_given;
    if (has_address && !document_script(sources, call, "address", &script))
        return;
    struct milestones_page page = {
        .script = has_address ? &script : nullptr,
        .from = document_number(call, "from"),
        .limit = document_number(call, "limit"),
        .next = &(struct document_next){},
    };
    page.counted.view = standings_view(sources->books->standings);
    SINK_PUT(sink, &page);
}

static const struct api_parameter milestones_parameters[] = {
    {PARAMETER_ADDRESS("Only milestones of this address.")},
    {PARAMETER_LIMIT(500, 50)},
    {PARAMETER_FROM("Number of the first milestone on the page; 0: the newest.")},
};

const struct document milestones_document = {
    .route = {.name = "milestones",
              .path = "milestones",
              .summary = "First grains, blocks, best shares and streaks, the newest first.",
              API_PARAMETERS(milestones_parameters),
              .schema = &milestones_schema},
    .life_ms = 1000,
    .put = put_milestones,
};
