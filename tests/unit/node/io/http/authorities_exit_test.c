// A program of its own, because only the first use of OpenSSL in a process decides about its exit.
#include <openssl/crypto.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>
#include "node/io/http/authorities.h"
#include "tests/support/unit.h"

static bool *is_exiting(void)
{
    static bool value;
    return &value;
}

static void on_free(void *memory, const char *, int)
{
    if (*is_exiting() && memory != nullptr)
        _exit(EXIT_FAILURE);
    free(memory);
}

static int status_of_exit(bool is_cleaned_up)
{
    int status;
    assert_int_equal(fflush(nullptr), 0);
    pid_t child = fork();
    if (child == 0) {
        CRYPTO_set_mem_functions(nullptr, nullptr, on_free);
        authorities_outlast_exit();
        OPENSSL_init_crypto(OPENSSL_INIT_ADD_ALL_DIGESTS, nullptr);
        *is_exiting() = true;
        if (is_cleaned_up)
            OPENSSL_cleanup();
        exit(EXIT_SUCCESS);
    }
    assert_int_equal(waitpid(child, &status, 0), child);
    return status;
}

UNIT_TEST(exit_frees_nothing_that_an_abandoned_thread_may_use)
{
    assert_int_not_equal(status_of_exit(true), 0);
    assert_int_equal(status_of_exit(false), 0);
}
