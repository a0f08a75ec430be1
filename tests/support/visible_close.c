// Linked into every program of the tsan build: lets ThreadSanitizer see libuv close a descriptor.
//
// The sanitizer remembers the last uses of each descriptor number until close() is called. libuv
// closes with syscall(SYS_close) instead. If another thread then gets the same number from a call
// that the sanitizer does not intercept either, such as fcntl(F_DUPFD_CLOEXEC) or memfd_create, its
// first use is reported as a race with the old descriptor.
//
// Nothing is suppressed: a close by libuv that races with a use of the descriptor is reported, too.
#include <dlfcn.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#define ARGUMENTS_MAX 6

typedef long system_call(long number, ...);

// Relaxed, because any stronger order would synchronise the callers and hide their races.
static system_call *find_real(void)
{
    static _Atomic(void *) known;
    void *symbol = atomic_load_explicit(&known, memory_order_relaxed);
    if (symbol == nullptr) {
        symbol = dlsym(RTLD_NEXT, "syscall");
        atomic_store_explicit(&known, symbol, memory_order_relaxed);
    }
    system_call *real;
    memcpy(&real, &symbol, sizeof(real));
    return real;
}

// Like the C library, it passes on six arguments however many the caller gave.
long syscall(long sysno, ...)
{
    long word[ARGUMENTS_MAX];
    va_list arguments;
    va_start(arguments, sysno);
    for (size_t i = 0; i < ARGUMENTS_MAX; i++)
        word[i] = va_arg(arguments, long);
    va_end(arguments);
    if (sysno == SYS_close)
        return close((int)word[0]);
    return find_real()(sysno, word[0], word[1], word[2], word[3], word[4], word[5]);
}
