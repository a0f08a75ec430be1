// Reads the payments of a period to one address or many, in pages of bounded cost.
//
// Keys have heights, not times. From the payments that it reads, the walk derives which heights lie
// well before and after the period, and seeks past these for all further addresses.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_PAYMENT_WALK_H
#define SHOAL_NODE_BOOKS_PAYMENTS_PAYMENT_WALK_H

#include "node/books/payments/payments.h"

#define PAYMENT_WALK_PAGE_MAX    500
#define PAYMENT_WALK_KEY_SIZE    (PAYMENTS_KEY_SIZE_MAX + 1)
#define PAYMENT_WALK_CURSOR_SIZE (2 * (8 + PAYMENT_WALK_KEY_SIZE) + 1) // as text

// The time of a block can be hours before that of the previous one. An earlier release also saved
// solo payments with the time of the node's clock. A limit of heights therefore comes from
// several payments, and is right if one of their times is.
#define PAYMENTS_MARGIN_S  (2 * 86400)
#define PAYMENTS_WITNESSES 4

// Where a walk continues.
struct payment_cursor {
    uint32_t height_min, height_max;
    uint8_t key[PAYMENT_WALK_KEY_SIZE];
    size_t key_size;
};

// FOUND_YES: the payments to the script are wanted. With FOUND_NO it may set *next to the first
// script after it that can be wanted, or its size to 0 if there is none. It may read the store.
typedef enum found payment_walk_filter(void *context, const struct script *script,
                                       struct script *next);

struct payment_walk {
    enum coin coin;
    int64_t since_s, end_s;
    payment_walk_filter *filter; // nullptr: all scripts
    void *context;
    bool omits_txids;
    // Keeps txids between the pages, or each payment of a long history would cost a read of the
    // store. Walks may share it, and the last page frees it. nullptr: none are kept.
    struct known_txid **txids;
    size_t count_max; // of a page; 0: PAYMENT_WALK_PAGE_MAX
    struct payment_cursor cursor;
    bool is_done;
};

// The payments to one script; a page can end within them.
struct payment_run {
    struct script script;
    size_t first, count; // in the payments of the page
};

struct payment_page {
    struct payment_list payments;
    struct payment_run *runs; // in the order of payments_read_payees
    size_t runs_count, runs_capacity;
};

// Sets the cursor from its text, or for nullptr to the beginning. False if the text is invalid.
bool payment_walk_resume(struct payment_walk *walk, const char *text);
// The same for a walk over one script, which it borrows. False also for another script's cursor.
bool payment_walk_resume_script(struct payment_walk *walk, struct script *script, const char *text);
void payment_walk_write_cursor(const struct payment_walk *walk, char out[PAYMENT_WALK_CURSOR_SIZE]);
// Reads the next page, which may be empty, and moves the cursor. A pending read ends the page.
// Returns FOUND_LATER if the walk has not advanced or the page lacks its txids; resume from the
// same cursor in that case. Clear the page after any result.
enum found payment_walk_read(struct store *store, struct payment_walk *walk,
                             struct payment_page *page);
void payment_page_clear(struct payment_page *page);
// Sets the txids that are known, of payments in any order.
enum found payment_walk_add_txids(struct store *store, const struct payment_walk *walk,
                                  struct payment_list *list);

#endif
