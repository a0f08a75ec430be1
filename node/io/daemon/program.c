#include "node/io/daemon/program.h"
#include <stdio.h>
#include <string.h>
#include "node/base/addresses/url.h"

// bchd is derived from btcd, and has the same options and ports. btcd has no getnetworkinfo, so
// only its port identifies it.
#define OTHER_PORT      8334
#define OTHER_TEST_PORT 18334

static const char *find_other_name(const struct chain_params *params)
{
    static const struct {
        const char *usual, *other;
    } names[] = {{"Bitcoin Cash Node", "bchd"}, {"Bitcoin Core", "btcd"}};
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        if (strcmp(params->daemon_product, names[i].usual) == 0)
            return names[i].other;
    }
    return nullptr;
}

// other_name: nullptr for the usual program
static struct daemon_program describe(const struct chain_params *params, const char *other_name)
{
    if (other_name != nullptr)
        return (struct daemon_program){.name = other_name,
                                       .port =
                                           params->coin != nullptr ? OTHER_PORT : OTHER_TEST_PORT,
                                       .to_serve = "rpcuser, rpcpass and notls=1",
                                       .listen_advice = "set rpclisten",
                                       .login_advice = "check rpcuser and rpcpass",
                                       .for_more_calls = "rpcmaxclients",
                                       .for_cache = "utxocachemaxsize"};
    return (struct daemon_program){
        .name = params->daemon_product,
        .is_usual = true,
        .port = params->rpc_port,
        .to_serve = params->daemon_rpc_option,
        .listen_advice = "set rpcbind and rpcallowip",
        .login_advice = "check rpcuser and rpcpassword, or configure its cookie file",
        .for_more_calls = "rpcthreads and rpcworkqueue",
        .for_cache = "dbcache"};
}

struct daemon_program program_guess(const struct chain_params *params, const char *url)
{
    struct url parts = url_split(url);
    uint16_t port;
    bool is_other = url_read_port(&parts, &port) && (port == OTHER_PORT || port == OTHER_TEST_PORT);
    return describe(params, is_other ? find_other_name(params) : nullptr);
}

struct daemon_program program_identify(const struct chain_params *params, const char *subversion)
{
    const char *other = params->other_subversion;
    bool is_other = other != nullptr && strncmp(subversion, other, strlen(other)) == 0;
    return describe(params, is_other ? find_other_name(params) : nullptr);
}

// Up to 0.21 a release has four parts, of which the last is omitted if it is 0: 210201 is 0.21.2.1.
// Later releases have three: 240001 is 24.0.1.
void program_write_version(const struct chain_params *params, uint32_t version,
                           char out[PROGRAM_VERSION_SIZE])
{
    version /= params->daemon_version_has_build ? 100 : 1;
    unsigned first = version / 10000, second = version / 100 % 100, third = version % 100;
    if (first > 21 || params->daemon_version_has_build)
        snprintf(out, PROGRAM_VERSION_SIZE, "%u.%u.%u", first, second, third);
    else if (third == 0)
        snprintf(out, PROGRAM_VERSION_SIZE, "0.%u.%u", first, second);
    else
        snprintf(out, PROGRAM_VERSION_SIZE, "0.%u.%u.%u", first, second, third);
}
