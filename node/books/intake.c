// A RECORD_TAKEN marks an earlier store as imported. Its value is empty. Its key, the stamp, is the
// pool id, size and modification time of that store's file. A store is thus imported again if it
// has been used since, or if a restored backup lacks its stamp.
#include "node/books/intake.h"
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include "node/books/miners/merge.h"
#include "node/books/payments/earlier_gaps.h"
#include "node/books/payments/ledger_merge.h"

#define STAMP_SIZE (POOL_KEPT_ID_SIZE + 16)

static struct bytes_view stamp_of(const struct pool_kept *kept, uint8_t bytes[STAMP_SIZE])
{
    struct buffer key = buffer_init_fixed(bytes, STAMP_SIZE);
    write_bytes(&key, kept->id, sizeof(kept->id));
    write_u64(&key, kept->bytes);
    write_u64(&key, (uint64_t)kept->changed_ns);
    return (struct bytes_view){bytes, STAMP_SIZE};
}

static enum found find_taken(const struct intake *intake, const struct pool_kept *kept)
{
    uint8_t stamp[STAMP_SIZE];
    return record_any(intake->store, RECORD_TAKEN, stamp_of(kept, stamp));
}

static bool refuse(struct error *error)
{
    return error_set(error, "the records of earlier pools" RECORD_UNREADABLE);
}

static void open_kept(const struct intake *intake, struct pool_kept *kept)
{
    log_event(intake->log, LOG_INFO, "store", "taking in the payments of an earlier pool",
              LOG_TEXT("file", kept->name), LOG_U64("file_bytes", kept->bytes));
    pool_kept_open(kept, intake->data, intake->pool);
}

bool intake_open(struct intake *intake, struct error *error)
{
    if (!pool_kept_list(intake->data, &intake->kept, &intake->kept_count))
        return error_set(error, "data: cannot list \"%.300s/chain\": %s", intake->data,
                         strerror(errno));
    for (size_t i = 0; i < intake->kept_count && intake->is_live; i++) {
        enum found taken = find_taken(intake, &intake->kept[i]);
        if (taken == FOUND_LATER)
            return refuse(error);
        if (taken == FOUND_NO)
            open_kept(intake, &intake->kept[i]);
    }
    return true;
}

// Small kinds come first, so that a full disk keeps out as little as possible.
static void merge_records(const struct intake *intake, struct pool_merge *merge,
                          const struct pool_kept *kept)
{
    if (intake->merge_others != nullptr)
        intake->merge_others(merge);
    miners_merge(merge, intake->env, !kept->has_rules);
    pool_merge_plain_kinds(merge);
    ledger_merge(merge);
    enum gap_cause lack = merge->result != POOL_MERGE_OK ? GAP_NOT_TAKEN
                          : kept->has_lost               ? GAP_DAMAGED
                                                         : EARLIER_COMPLETE;
    if (!earlier_gaps_merge(merge, kept->id, lack) && merge->result == POOL_MERGE_OK)
        merge->result = POOL_MERGE_READ_FAILED;
    if (!kept->has_lost) // after damage, older stores may still have the lost records
        pool_merge_kind(merge, RECORD_TAKEN);
}

// Returns why records are left behind; nullptr: none are.
static const char *take(const struct intake *intake, struct pool_merge *merge,
                        const struct pool_kept *kept)
{
    if (kept->store == nullptr) // in a live upgrade, intake_forget can follow intake_open
        return error_is_set(&kept->error) ? kept->error.text : "it is taken in at the next start";
    if (kept->has_pool) {
        merge_records(intake, merge, kept);
        return merge->result == POOL_MERGE_OK ? nullptr : pool_merge_result_text(merge->result);
    }
    switch (record_any(kept->store, RECORD_PAYMENT, RECORD_NO_KEY)) {
    case FOUND_NO:
        return nullptr;
    case FOUND_YES:
        return "its pool is unknown: join that pool once";
    case FOUND_LATER:
        break;
    }
    return pool_merge_result_text(POOL_MERGE_READ_FAILED);
}

static void log_result(const struct intake *intake, const struct pool_kept *kept,
                       const char *failure)
{
    if (failure != nullptr)
        log_event(intake->log, LOG_ERROR, "store", "payments of an earlier pool not taken in",
                  LOG_TEXT("file", kept->name), LOG_TEXT("reason", failure));
    else if (kept->has_lost)
        log_event(intake->log, LOG_ERROR, "store",
                  "store of an earlier pool is damaged, its intact payments taken in",
                  LOG_TEXT("file", kept->name),
                  LOG_TEXT("what_to_do", "check the disk, and compare payments with the wallet"));
    else if (kept->has_pool)
        log_event(intake->log, LOG_INFO, "store", "payments of an earlier pool taken in",
                  LOG_TEXT("file", kept->name), LOG_TEXT("pool", kept->pool.name));
}

// Imports one store, and writes its stamp last. Puts reach the disk in order, so after a crash the
// stamp exists only if all records do.
static void take_in(struct intake *intake, struct pool_kept *kept, struct pool_merge *merge,
                    int64_t now_s)
{
    uint8_t stamp[STAMP_SIZE];
    if (!intake->is_live)
        open_kept(intake, kept);
    merge->from = kept->store;
    merge->from_pool = &kept->pool;
    merge->result = POOL_MERGE_OK;
    const char *failure = take(intake, merge, kept);
    (void)store_close(kept->store);
    kept->store = nullptr;
    log_result(intake, kept, failure);
    intake->has_met_damage |= kept->has_lost;
    if (kept->has_lost)
        earlier_gaps_add(intake->store, intake->pool, kept, GAP_DAMAGED, now_s);
    if (failure == nullptr)
        record_put(intake->store, RECORD_TAKEN, stamp_of(kept, stamp), RECORD_NO_KEY);
    store_flush(intake->store);
}

// A pool can have several stores, so the gaps are set after all have been tried.
static bool state_gaps(const struct intake *intake, int64_t now_s)
{
    bool is_read = earlier_gaps_close(intake->store, intake->pool->id.bytes);
    for (size_t i = 0; i < intake->kept_count && is_read; i++)
        is_read = earlier_gaps_close(intake->store, intake->kept[i].id);
    for (size_t i = 0; i < intake->kept_count && is_read; i++) {
        enum found taken = find_taken(intake, &intake->kept[i]);
        if (taken == FOUND_NO)
            earlier_gaps_add(intake->store, intake->pool, &intake->kept[i], GAP_NOT_TAKEN, now_s);
        if (intake->kept[i].has_lost && !intake->kept[i].has_pool) // more coins are known by now
            earlier_gaps_add(intake->store, intake->pool, &intake->kept[i], GAP_DAMAGED, now_s);
        is_read = taken != FOUND_LATER;
    }
    return is_read;
}

bool intake_run(struct intake *intake, int64_t now_s, struct error *error)
{
    struct pool_merge merge = {
        .to = intake->store, .to_pool = intake->pool, .is_live = intake->is_live};
    if (!pool_kept_save_rules(intake->store, intake->pool))
        return refuse(error);
    for (size_t i = 0; i < intake->kept_count; i++) {
        enum found taken = find_taken(intake, &intake->kept[i]);
        if (taken == FOUND_LATER)
            return refuse(error);
        if (taken == FOUND_NO)
            take_in(intake, &intake->kept[i], &merge, now_s);
    }
    return intake->kept_count == 0 || state_gaps(intake, now_s) || refuse(error);
}

static bool read_stamp(void *stamp, struct bytes_view key, struct bytes_view)
{
    write_bytes(stamp, key.data, key.size);
    return false;
}

bool intake_forget(struct store *store)
{
    for (;;) {
        struct buffer stamp = BUFFER_ON_STACK(STORE_KEY_SIZE_MAX);
        const struct record_walk walk = {
            .kind = RECORD_TAKEN, .count_max = 1, .visitor = read_stamp, .context = &stamp};
        enum found found = record_each(store, &walk);
        if (found != FOUND_YES)
            return found == FOUND_NO;
        record_remove(store, RECORD_TAKEN, buffer_view(&stamp));
    }
}

void intake_close(struct intake *intake)
{
    for (size_t i = 0; i < intake->kept_count; i++)
        (void)store_close(intake->kept[i].store);
    free(intake->kept);
    intake->kept = nullptr;
    intake->kept_count = 0;
}
