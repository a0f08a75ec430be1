// The problems of the node itself and of its machine: the operator's actions, disk, clock and keys.
#include "node/base/text/calendar.h"
#include "node/base/text/units.h"
#include "node/io/crashes.h"
#include "node/view/miners/certificate.h"
#include "node/view/problems/search.h"

#define PEERS_TIMES_MS 300000 // after a start, enough peers have told their time within this
#define CRASHES_MIN    3      // power often fails twice in one outage

static enum finding find_stopping(struct problem_search *search)
{
    if (!search->view->core->is_stopping)
        return FINDING_ABSENT;
    write_text(&search->text, "The node is stopping.");
    write_text(&search->advice, "Miners switch to their backup pool.");
    return problem_add(search, (struct view_problem){.is_intended = true});
}

PROBLEM_ROW(stopping, "The node is stopping", "The node runs again", SUBJECT_OPERATOR,
            .find = find_stopping, .health = HEALTH_LISTS);

static enum finding find_drained(struct problem_search *search)
{
    const char *reason = work_drain_reason(&search->mining->work);
    if (reason == nullptr)
        return FINDING_ABSENT;
    problem_begin_sentence(&search->text, reason);
    write_text(&search->advice,
               "Use Node control (\"shoal undrain\") or restart the node to serve miners again.");
    return problem_add(search, (struct view_problem){.is_intended = true, .is_pause_cause = true});
}

PROBLEM_ROW(drained, "Drained by the operator", "The node accepts miners again", SUBJECT_OPERATOR,
            .find = find_drained, .action = OPEN_CONTROL, .health = HEALTH_LISTS);

static enum finding find_disk(struct problem_search *search)
{
    struct error trouble;
    store_health_text(search->view->core->store, &trouble);
    if (!error_is_set(&trouble)) // only a commit shows that the disk works
        return problem_absent_unless(store_durable(search->view->core->store) == 0);
    problem_begin_sentence(&search->text, trouble.text);
    write_text(&search->advice, "Before you stop the node or its machine, try a backup to another "
                                "disk. It includes the unsaved data, which a stop would lose.");
    return problem_add(search, (struct view_problem){.is_error = true});
}

PROBLEM_ROW(
    disk, "The disk cannot save data", "The disk works again", SUBJECT_DISK, .find = find_disk,
    .action = READ("#/manual/messages?at=the-disk-of--is-full-the-disk-of--does-not-respond"),
    .health = HEALTH_LISTS);

static enum finding find_repair(struct problem_search *search)
{
    const struct repair *repair = &search->view->books->repair;
    if (!repair_is_recent(repair, view_now(search->view)))
        return FINDING_ABSENT;
    write_text(&search->text,
               "The node has found damaged data on its disk, and has repaired its store.");
    write_text(&search->advice, "Check the disk, and replace it if this happens again. Keep your "
                                "last backup, and make a new one on another disk. ");
    write_text(&search->advice, repair->has_lost_own
                                    ? "The node reads lost payments from its full node again. Only "
                                      "a backup has its other lost records. "
                                    : "No payment record was lost. ");
    write_text(&search->advice,
               "The log names the loss, and the old file if the node has kept it.");
    return problem_add(
        search, (struct view_problem){.is_urgent = true, .happened_at = {1000 * repair->at_s}});
}

PROBLEM_ROW(store_repaired, "The disk has damaged data", "A week has passed without damaged data",
            SUBJECT_OWN, .find = find_repair, .action = OPEN_BACKUP);

// It is urgent, because the node may not live until a later message.
static enum finding find_crashes(struct problem_search *search)
{
    const struct crashes *crashes = search->view->core->crashes;
    if (crashes->count < CRASHES_MIN || mono_is_due(crashes->end_at, view_now(search->view)))
        return FINDING_ABSENT;
    write_format(&search->text, "The node has ended unexpectedly %u times.", crashes->count);
    write_text(&search->advice, CRASHES_ADVICE);
    return problem_add(search, (struct view_problem){.is_urgent = true});
}

PROBLEM_ROW(crashes, "The node keeps crashing", "A day has passed without a crash", SUBJECT_OWN,
            .find = find_crashes,
            .action = READ("#/manual/messages?at=previous-run-ended-unexpectedly"));

// A clock that is wrong enough to stop the work is the likely cause of failing daemons. A smaller
// clock error is reported after the problem of the daemons.
static enum finding find_clock(struct problem_search *search)
{
    const struct clock_view *clock = &search->clock;
    bool is_confirmed =
        swarm_has_peers(search->mining->swarm)
            ? !clock->is_disputed && !problem_is_early(search, PEERS_TIMES_MS)
            : tip_ages_confirm_clock(&search->mining->tip_ages, view_now(search->view));
    if (!clock->is_refused && clock->ahead_s == 0) // the evidence comes from blocks and peers
        return problem_absent_unless(search->mining->work.block_template == nullptr ||
                                     !is_confirmed);
    if (!clock->is_refused)
        problem_find(search, PROBLEM_NO_DAEMON, COIN_OWN);
    return problem_add_worded(search, (struct view_problem){.is_pause_cause = clock->is_refused,
                                                            .is_error = true,
                                                            .text = clock->text,
                                                            .advice = clock_advice(clock)});
}

PROBLEM_ROW(clock, "The clock is wrong", "The clock is right again", SUBJECT_CLOCK,
            .find = find_clock, .action = READ_CLOCK, .health = HEALTH_LISTS);

// One peer cannot prove which clock is wrong. In a public pool it is a stranger, and is ignored.
static enum finding find_clocks_differ(struct problem_search *search)
{
    const struct clock_view *clock = &search->clock;
    char off[UNITS_TEXT_SIZE];
    if (clock->apart_s == 0 || clock->ahead_s != 0 || search->view->core->is_built_in)
        return problem_absent_unless(clock->is_disputed || !swarm_has_peers(search->mining->swarm));
    units_duration(clock->apart_s < 0 ? -clock->apart_s : clock->apart_s, off);
    write_format(&search->text, "This machine's clock is about %s %s that of another member.", off,
                 clock->apart_s < 0 ? "behind" : "ahead of");
    write_text(&search->advice, "One of them is wrong, which can cost both of you credit. On both "
                                "machines, run \"sudo timedatectl set-ntp true\".");
    return problem_add(search, (struct view_problem){});
}

PROBLEM_ROW(clocks_differ, "The members' clocks differ", "The members' clocks agree again",
            SUBJECT_OWN, .find = find_clocks_differ, .action = READ_CLOCK);

static struct view_certificate certificate_of(const struct problem_search *search)
{
    struct view_certificate own;
    view_certificate(search->view, &own);
    return own;
}

static enum finding find_certificate(struct problem_search *search)
{
    const struct view_certificate own = certificate_of(search);
    const struct v2_certificate_age *age = &own.age;
    char when[CALENDAR_TEXT_SIZE];
    if (!own.is_offline || age->stage == V2_CERTIFICATE_CURRENT)
        return FINDING_ABSENT;
    bool is_early = age->stage == V2_CERTIFICATE_EARLY;
    bool is_valid = age->stage == V2_CERTIFICATE_EXPIRING;
    calendar_write_time(is_early ? own.valid_from : own.valid_until, 0, when);
    write_format(&search->text,
                 "The certificate for Stratum V2 %s %s UTC. Miners that check it cannot connect%s.",
                 is_early   ? "is not valid before"
                 : is_valid ? "expires at"
                            : "expired at",
                 when, is_valid ? " after that" : "");
    if (!is_valid)
        write_text(&search->advice, "Connected miners continue. Check the clock of this machine. ");
    write_text(&search->advice, "Sign a new certificate with the offline authority key, and "
                                "install it at the node (\"shoal certificate install\").");
    return problem_add(
        search, (struct view_problem){.is_error = !is_valid, .happened_at = age->alerted_at});
}

PROBLEM_ROW(certificate, "Renew the V2 certificate", "The certificate for Stratum V2 is current",
            SUBJECT_OWN, .find = find_certificate, .cost = COST_DIRECT, .action = READ_AUTHORITY,
            .health = HEALTH_LISTS);

static enum finding find_v2_files(struct problem_search *search)
{
    if (!certificate_of(search).has_refused_files)
        return FINDING_ABSENT;
    write_text(&search->text, "The files for Stratum V2 in the data directory are unusable.");
    write_text(&search->advice, "The node keeps its earlier keys only until it stops. Reload the "
                                "configuration (\"shoal reload\") to see the cause.");
    return problem_add(search, (struct view_problem){});
}

PROBLEM_ROW(certificate_files, "The V2 keys are unusable",
            "The files for Stratum V2 are usable again", SUBJECT_OWN, .find = find_v2_files,
            .action = OPEN_CONTROL, .health = HEALTH_LISTS);

// The advice is to delete the file, not to move it offline. It may hold an earlier key, and would
// then overwrite the key that has signed the certificate.
static enum finding find_authority_key(struct problem_search *search)
{
    if (!certificate_of(search).has_authority_file)
        return FINDING_ABSENT;
    write_text(&search->text, "An authority key of Stratum V2 is still on this node.");
    write_text(
        &search->advice,
        "The node uses a certificate instead. If the key that has signed it is safe offline, "
        "remove it from the data directory (delete authority.key). Reload the configuration "
        "(\"shoal reload\") afterwards.");
    return problem_add(search, (struct view_problem){});
}

PROBLEM_ROW(authority_key, "The authority key is still here",
            "The node has no unused authority key", SUBJECT_OWN, .find = find_authority_key,
            .action = READ_AUTHORITY, .health = HEALTH_LISTS);

// Only node/notify finds this one.
PROBLEM_ROW(notify, "Notifications do not arrive", "Notifications arrive again", SUBJECT_OWN,
            .find = nullptr,
            .action = ACTION("Change the notifications", "#/settings/notifications"),
            .health = HEALTH_LISTS);
