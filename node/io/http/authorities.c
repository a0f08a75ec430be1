#include "node/io/http/authorities.h"
#include <curl/curl.h>
#include <dirent.h>
#include <limits.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/io/bundle.h"
#include "node/io/net/lane.h"
#include "node/base/memory.h"

#define OWN_FILE    "SSL_CERT_FILE"
#define OWN_FOLDERS "SSL_CERT_DIR" // separated by colons
#define BUNDLED     "ca-certificates.crt"
#define WAIT_MS     5000
#define LIFE_MS     (24 * 3600 * 1000)

// As in libcurl 7.88 and 8.14 (lib/vtls/openssl.c), so that the same certificates are accepted. A
// certificate in the trust store is accepted even if no trusted authority has signed it.
#define FLAGS (X509_V_FLAG_TRUSTED_FIRST | X509_V_FLAG_PARTIAL_CHAIN)

struct authorities {
    struct net_loop *loop;
    struct net_lane *lane;
    void (*ready)(void *context);
    void *context;
    X509_STORE *store; // nullptr: not read yet, or libcurl reads them itself
    struct mono_time due;
    bool is_reading;
    const char *unreadable; // as load_own returns it
};

// Owned by the thread.
struct authorities_read {
    const char *path; // constant text; nullptr if libcurl does not use OpenSSL
    X509_STORE *store;
    const char *unreadable;
};

void authorities_outlast_exit(void)
{
    (void)OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, nullptr);
}

static bool has_openssl(void)
{
    const char *library = curl_version_info(CURLVERSION_NOW)->ssl_version;
    return library != nullptr && strncmp(library, "OpenSSL/", 8) == 0;
}

// Reads PEM or DER. False if the file has no certificate.
static bool load_file(X509_STORE *store, const char *path)
{
    X509_LOOKUP *lookup = X509_STORE_add_lookup(store, X509_LOOKUP_file());
    bool is_loaded =
        lookup != nullptr && (X509_LOOKUP_load_file(lookup, path, X509_FILETYPE_PEM) > 0 ||
                              X509_LOOKUP_load_file(lookup, path, X509_FILETYPE_ASN1) > 0);
    ERR_clear_error(); // libcurl would take these errors for its own
    return is_loaded;
}

// Reads all files now. OpenSSL would read them during a handshake, and only under hashed names.
static bool load_folder(X509_STORE *store, const char *name, size_t name_size)
{
    char path[PATH_MAX];
    bool is_loaded = false;
    snprintf(path, sizeof(path), "%.*s", (int)name_size, name);
    DIR *folder = opendir(path);
    if (folder == nullptr)
        return false;
    for (const struct dirent *entry; (entry = readdir(folder)) != nullptr;) {
        struct stat status;
        int size = snprintf(path, sizeof(path), "%.*s/%s", (int)name_size, name, entry->d_name);
        if (size < (int)sizeof(path) && stat(path, &status) == 0 && S_ISREG(status.st_mode))
            is_loaded = load_file(store, path) || is_loaded;
    }
    closedir(folder);
    return is_loaded;
}

// Adds the operator's certificates. Returns the name of a variable that leads to none, or nullptr.
static const char *load_own(X509_STORE *store)
{
    const char *file = getenv(OWN_FILE), *folders = getenv(OWN_FOLDERS);
    bool has_folder = folders == nullptr || folders[0] == '\0';
    while (folders != nullptr && folders[0] != '\0') {
        size_t size = strcspn(folders, ":");
        has_folder = load_folder(store, folders, size) || has_folder;
        folders += size + (folders[size] == ':');
    }
    if (file != nullptr && file[0] != '\0' && !load_file(store, file))
        return OWN_FILE;
    return has_folder ? nullptr : OWN_FOLDERS;
}

static void run(void *data, struct net_call *)
{
    struct authorities_read *reading = data;
    reading->store = X509_STORE_new();
    if (reading->store == nullptr)
        return;
    char path[PATH_MAX];
    bundle_choose(reading->path, BUNDLED, path, sizeof(path));
    // May fail: a container may have only the operator's certificates.
    (void)load_file(reading->store, path);
    reading->unreadable = load_own(reading->store);
    STACK_OF(X509) *certificates = X509_STORE_get1_all_certs(reading->store);
    int count = sk_X509_num(certificates);
    sk_X509_pop_free(certificates, X509_free);
    if (count > 0 && X509_STORE_set_flags(reading->store, FLAGS) == 1)
        return;
    X509_STORE_free(reading->store);
    reading->store = nullptr;
}

static void free_reading(void *data)
{
    X509_STORE_free(((struct authorities_read *)data)->store);
    free(data);
}

static void done(void *context, void *data)
{
    struct authorities *authorities = context;
    struct authorities_read *reading = data;
    authorities->is_reading = false;
    authorities->due = mono_after(net_loop_now(authorities->loop).mono, LIFE_MS);
    if (reading != nullptr)
        authorities->unreadable = reading->unreadable;
    if (reading != nullptr && reading->store != nullptr) {
        X509_STORE_free(authorities->store);
        authorities->store = reading->store;
    }
    if (authorities->store == nullptr) // libcurl would try to read them on the loop
        authorities->store = X509_STORE_new();
    free(reading);
    authorities->ready(authorities->context);
}

struct authorities *authorities_new(struct net_loop *loop, void (*ready)(void *context),
                                    void *context)
{
    struct authorities *authorities = memory_new(1, sizeof(*authorities));
    *authorities = (struct authorities){.loop = loop, .ready = ready, .context = context};
    authorities->lane = net_lane_new(&(struct net_lane_options){.loop = loop, .load_max = 1});
    return authorities;
}

void authorities_free(struct authorities *authorities)
{
    if (authorities == nullptr)
        return;
    (void)net_lane_free(authorities->lane, 0);
    X509_STORE_free(authorities->store);
    free(authorities);
}

bool authorities_are_ready(struct authorities *authorities)
{
    if (authorities->is_reading || !mono_is_due(authorities->due, net_loop_now(authorities->loop)))
        return !authorities->is_reading;
    struct authorities_read *reading = memory_new(1, sizeof(*reading));
    // The file that libcurl would read.
    if (has_openssl())
        reading->path = curl_version_info(CURLVERSION_NOW)->cainfo;
    const struct net_task task = {.run = run,
                                  .done = done,
                                  .free_data = free_reading,
                                  .context = authorities,
                                  .data = reading,
                                  .limit_ms = WAIT_MS};
    authorities->is_reading = reading->path != nullptr && net_lane_submit(authorities->lane, &task);
    if (!authorities->is_reading)
        free(reading);
    return !authorities->is_reading;
}

void authorities_doubt(struct authorities *authorities)
{
    authorities->due.ms = 0;
}

static CURLcode on_tls(CURL *, void *context, void *authorities)
{
    SSL_CTX_set1_cert_store(context, ((const struct authorities *)authorities)->store);
    return CURLE_OK;
}

void authorities_use(struct authorities *authorities, void *easy)
{
    if (authorities->store == nullptr)
        return;
    curl_easy_setopt(easy, CURLOPT_SSL_CTX_FUNCTION, on_tls);
    curl_easy_setopt(easy, CURLOPT_SSL_CTX_DATA, authorities);
    // libcurl before 8.3 would keep the first store for later connections, in place of a newer one.
    curl_easy_setopt(easy, CURLOPT_CA_CACHE_TIMEOUT, 0L);
    curl_easy_setopt(easy, CURLOPT_CAINFO, nullptr);
    curl_easy_setopt(easy, CURLOPT_CAPATH, nullptr);
}

static CURLcode on_thread_tls(CURL *, void *context, void *)
{
    load_own(SSL_CTX_get_cert_store(context)); // libcurl adds those of the system
    return CURLE_OK;
}

void authorities_use_on_thread(void *easy)
{
    if (!has_openssl())
        return;
    curl_easy_setopt(easy, CURLOPT_SSL_CTX_FUNCTION, on_thread_tls);
    const char *system = curl_version_info(CURLVERSION_NOW)->cainfo;
    if (system == nullptr)
        return;
    char path[PATH_MAX];
    bundle_choose(system, BUNDLED, path, sizeof(path));
    // A system may have only the operator's certificates, and libcurl fails on a file that it
    // cannot read.
    curl_easy_setopt(easy, CURLOPT_CAINFO, access(path, R_OK) == 0 ? path : nullptr);
}

static const char *find_unreadable(void)
{
    X509_STORE *store = X509_STORE_new();
    const char *variable = store != nullptr ? load_own(store) : nullptr;
    X509_STORE_free(store);
    return variable;
}

void authorities_advise(const struct authorities *authorities, void *easy, char *text,
                        size_t capacity)
{
    const char *variable = authorities != nullptr ? authorities->unreadable : find_unreadable();
    size_t size = strlen(text);
    char *end = text + size;
    long code = X509_V_OK;
    curl_easy_getinfo(easy, CURLINFO_SSL_VERIFYRESULT, &code);
    // libcurl checks the name itself, so a wrong name has no specific code of OpenSSL.
    if (code == X509_V_OK || code == X509_V_ERR_UNSPECIFIED)
        snprintf(end, capacity - size, "; use a host name or address that the certificate names");
    else if (code == X509_V_ERR_CERT_HAS_EXPIRED || code == X509_V_ERR_CERT_NOT_YET_VALID)
        snprintf(end, capacity - size, "; check the clock, or have the certificate renewed");
    else if (variable != nullptr)
        snprintf(end, capacity - size, "; cannot read a certificate from %s=%s", variable,
                 getenv(variable));
    else
        snprintf(end, capacity - size,
                 "; to trust it, set " OWN_FILE " to a file with the certificate");
}
