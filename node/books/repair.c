//   RECORD_REPAIRED   -> version || time || whether own records were lost
#include "node/books/repair.h"
#include <stdlib.h>
#include "node/books/intake.h"
#include "node/books/payments/earlier_gaps.h"
#include "node/books/payments/forgotten.h"
#include "sharechain/history/stored_pool.h"

#define VERSION    1
#define VALUE_SIZE 16
#define SHOWN_S    (INT64_C(7) * 86400)

static void repair_fields(struct codec *codec, struct repair *repair)
{
    codec_version(codec, VERSION);
    codec_i64(codec, "at", &repair->at_s);
    codec_require(codec, repair->at_s >= 0 && repair->at_s <= INT64_MAX / 1000);
    codec_bool(codec, "has_lost_own", &repair->has_lost_own);
}

void repair_note(struct repair *repair, uint8_t lost_tables)
{
    if ((lost_tables & (1U << STORE_META | 1U << STORE_WORKERS)) != 0)
        repair->step = REPAIR_READ_MARKS;
    else if (repair->step != REPAIR_READ_MARKS)
        repair->step = REPAIR_RENEW;
    repair->lost_tables |= lost_tables;
    repair->marks[lost_tables] = true;
}

static bool read_mark(void *repair, struct bytes_view key, struct bytes_view)
{
    if (key.size == 1)
        repair_note(repair, key.data[0]);
    return true;
}

static bool has_lost(const struct repair *repair, enum store_table table)
{
    return (repair->lost_tables >> table & 1) != 0;
}

// Each start writes these records again, because stores of earlier releases lack their spare
// copies. False if a read is pending.
static bool renew_pools(const struct repair *repair)
{
    stored_pool_save(repair->store, &repair->pool->id);
    if (!pool_kept_save_rules(repair->store, repair->pool))
        return false;
    if (!has_lost(repair, STORE_META))
        return earlier_gaps_renew(repair->store, EARLIER_COMPLETE);
    return intake_forget(repair->store) && earlier_gaps_renew(repair->store, GAP_DAMAGED);
}

// False if a read is pending.
static bool read_marks(struct repair *repair)
{
    const struct record_walk walk = {
        .kind = RECORD_DAMAGE, .visitor = read_mark, .context = repair};
    if (record_each(repair->store, &walk) == FOUND_LATER || !renew_pools(repair))
        return false;
    if (repair->step == REPAIR_READ_MARKS)
        repair->step = REPAIR_RENEW;
    return true;
}

static bool read_last(struct repair *repair)
{
    struct buffer value = BUFFER_ON_STACK(VALUE_SIZE);
    enum found found = record_get(repair->store, RECORD_REPAIRED, RECORD_NO_KEY, &value);
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    repair_fields(&codec, repair);
    if (!codec_is_ok(&codec))
        repair->at_s = 0;
    return found != FOUND_LATER;
}

bool repair_open(struct repair *repair)
{
    return read_last(repair) && read_marks(repair);
}

int64_t repair_last_loss_s(struct store *store)
{
    struct repair repair = {.store = store};
    return read_last(&repair) && repair.has_lost_own ? repair.at_s : 0;
}

static void renew(struct repair *repair, struct ledger *ledger, struct now now)
{
    // A machine without a battery starts in the past after a power cut.
    int64_t now_s = wall_seconds(now.wall), chains_s = ledger_newest_time(ledger);
    int64_t at_s = now_s > chains_s ? now_s : chains_s;
    if (has_lost(repair, STORE_META) && !ledger_renew(ledger, at_s))
        return;
    if (has_lost(repair, STORE_WORKERS))
        forgotten_add(repair->store, repair->pool->genesis_time,
                      at_s + earlier_gaps_window_s(repair->pool));
    // The advice on a second repair includes the loss of the first one.
    repair->has_lost_own = (repair->lost_tables & STORE_OWN_TABLES) != 0 ||
                           (repair->has_lost_own && repair_is_recent(repair, now));
    repair->at_s = at_s;
    repair->shown_until = mono_after(now.mono, 1000 * SHOWN_S);
    struct buffer value = BUFFER_ON_STACK(VALUE_SIZE);
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    repair_fields(&codec, repair);
    record_put(repair->store, RECORD_REPAIRED, RECORD_NO_KEY, buffer_view(&value));
    repair->lost_tables = 0;
    repair->step = REPAIR_REMOVE_MARKS;
}

void repair_follow(struct repair *repair, struct ledger *ledger, struct now now)
{
    if (repair->step == REPAIR_READ_MARKS)
        read_marks(repair);
    if (repair->step == REPAIR_RENEW)
        renew(repair, ledger, now);
    if (repair->step != REPAIR_REMOVE_MARKS || ledger_has_late_payments(ledger))
        return;
    // Any other mark is that of a repair whose notice is still to come.
    for (unsigned key = 0; key <= UINT8_MAX; key++) {
        if (repair->marks[key])
            record_remove(repair->store, RECORD_DAMAGE,
                          (struct bytes_view){&(uint8_t){(uint8_t)key}, 1});
        repair->marks[key] = false;
    }
    store_flush(repair->store);
    repair->step = REPAIR_DONE;
}

bool repair_may_have_lost(const struct repair *repair)
{
    return (repair->at_s != 0 && repair->has_lost_own) || repair_is_due(repair);
}

bool repair_is_due(const struct repair *repair)
{
    return repair->step == REPAIR_READ_MARKS || repair->step == REPAIR_RENEW ||
           store_has_damage(repair->store);
}

// A clock that was wrong at the repair must not hide it.
bool repair_is_recent(const struct repair *repair, struct now now)
{
    return repair->at_s != 0 && (llabs(wall_seconds(now.wall) - repair->at_s) < SHOWN_S ||
                                 !mono_is_due(repair->shown_until, now));
}
