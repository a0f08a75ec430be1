// The thread for writes that may block: order, bounded queue, failed writes, and a write that never
// returns.
#include "node/io/net/writer.h"
#include <pthread.h>
#include <semaphore.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <cmocka.h>

#define WAIT_MS 60000 // never reached

// The output: one character for each entry, one digit for each report.
struct page {
    sem_t begun;          // posted by each write
    pthread_mutex_t gate; // held by the test: writes block
    char text[64];
    size_t size;
    unsigned failures_left;
};

static bool write_page(void *context, const void *data, size_t size)
{
    struct page *page = context;
    sem_post(&page->begun);
    pthread_mutex_lock(&page->gate);
    bool is_written = page->failures_left == 0;
    if (is_written) {
        memcpy(page->text + page->size, data, size);
        page->size += size;
    } else {
        page->failures_left--;
    }
    pthread_mutex_unlock(&page->gate);
    return is_written;
}

static bool report_page(void *context, uint64_t count)
{
    char digit = (char)('0' + count);
    return write_page(context, &digit, 1);
}

static struct net_writer *open_page(struct page *page, size_t queue_size_max)
{
    struct net_writer_options options = {
        .queue_size_max = queue_size_max, .report = report_page, .context = page};
    *page = (struct page){.gate = PTHREAD_MUTEX_INITIALIZER};
    sem_init(&page->begun, 0, 0);
    struct net_writer *writer = net_writer_new(&options);
    assert_non_null(writer);
    return writer;
}

static size_t put_all(struct net_writer *writer, struct page *page, const char *text)
{
    size_t taken = 0;
    for (; *text != '\0'; text++)
        taken += net_writer_put(writer, write_page, page, text, 1) ? 1 : 0;
    return taken;
}

static void entries_are_written_in_order(void **state)
{
    (void)state;
    struct page page;
    struct net_writer *writer = open_page(&page, 4096);
    assert_int_equal(put_all(writer, &page, "abc"), 3);
    assert_true(net_writer_flush(writer, WAIT_MS));
    assert_string_equal(page.text, "abc");
    put_all(writer, &page, "def");
    assert_true(net_writer_free(writer, WAIT_MS));
    assert_string_equal(page.text, "abcdef");
}

static void full_queue_drops_entries_and_reports_them_in_their_place(void **state)
{
    (void)state;
    struct page page;
    struct net_writer *writer = open_page(&page, 100);
    pthread_mutex_lock(&page.gate);
    put_all(writer, &page, "a");
    sem_wait(&page.begun);
    size_t taken = put_all(writer, &page, "bcdefgh");
    assert_in_range(taken, 1, 6);
    assert_int_equal(net_writer_dropped(writer), 7 - taken);
    assert_false(net_writer_flush(writer, 0));
    pthread_mutex_unlock(&page.gate);
    assert_true(net_writer_flush(writer, WAIT_MS));
    put_all(writer, &page, "i");
    assert_true(net_writer_free(writer, WAIT_MS));
    char expected[16];
    snprintf(expected, sizeof(expected), "%.*s%zui", (int)taken + 1, "abcdefgh", 7 - taken);
    assert_string_equal(page.text, expected);
}

static void failed_writes_are_reported_once_writing_works(void **state)
{
    (void)state;
    struct page page;
    struct net_writer *writer = open_page(&page, 4096);
    page.failures_left = 3; // "a", and its report twice
    put_all(writer, &page, "a");
    assert_true(net_writer_flush(writer, WAIT_MS));
    assert_int_equal(net_writer_dropped(writer), 1);
    put_all(writer, &page, "b");
    assert_true(net_writer_free(writer, WAIT_MS));
    assert_string_equal(page.text, "b1");
}

static void stuck_write_does_not_hold_up_the_end(void **state)
{
    (void)state;
    // Static, because the thread continues to use it.
    static struct page page;
    struct net_writer *writer = open_page(&page, 4096);
    pthread_mutex_lock(&page.gate);
    put_all(writer, &page, "a");
    assert_false(net_writer_free(writer, 1));
    pthread_mutex_unlock(&page.gate);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(entries_are_written_in_order),
        cmocka_unit_test(full_queue_drops_entries_and_reports_them_in_their_place),
        cmocka_unit_test(failed_writes_are_reported_once_writing_works),
        cmocka_unit_test(stuck_write_does_not_hold_up_the_end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
