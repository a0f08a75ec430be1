#include "node/config/values/daemon_setting.h"
#include <ctype.h>
#include <string.h>
#include <strings.h>

#define NAME_SIZE 64

#define NOT_OURS  "a setting of the full node, not of shoal: "
#define WRITE_URL "write daemon = http://HOST:PORT (for Dogecoin: aux-daemon)"
#define IN_URL    NOT_OURS WRITE_URL
#define REMOVE    NOT_OURS "remove it here, and keep it in the full node's own configuration"

// The first row that fits counts. A name that ends in * stands for all that begin with it.
static const struct {
    const char *name, *advice;
} settings[] = {
    {"rpcuser", NOT_OURS "set daemon-user to its value (for Dogecoin: aux-daemon-user)"},
    {"rpcpassword",
     NOT_OURS "set daemon-password to its value (for Dogecoin: aux-daemon-password)"},
    {"rpcauth", NOT_OURS "set daemon-user to the name in it, and daemon-password to the text that "
                         "rpcauth.py printed after \"Your password\" (for Dogecoin: "
                         "aux-daemon-user, aux-daemon-password)"},
    {"rpccookiefile", NOT_OURS "set daemon-cookie to its value (for Dogecoin: aux-daemon-cookie)"},
    {"rpcconnect", IN_URL},
    {"rpchost", IN_URL},
    {"rpcport", IN_URL},
    {"rpc*", REMOVE},
    {"zmqpub*", REMOVE},
    {"addnode", REMOVE},
    {"blockfilterindex", REMOVE},
    {"blockmaxweight", REMOVE},
    {"blocknotify", REMOVE},
    {"blocksonly", REMOVE},
    {"chipnet", NOT_OURS "set pool = chipnet instead"},
    {"dbcache", REMOVE},
    {"disablewallet", REMOVE},
    {"maxconnections", REMOVE},
    {"maxmempool", REMOVE},
    {"prune", REMOVE},
    {"regtest", REMOVE},
    {"server", REMOVE},
    {"signet", REMOVE},
    {"testnet*", REMOVE},
    {"txindex", REMOVE},
    {"whitelist", REMOVE},
};

// Reduces "main.rpcport=8332" and "AUX_DAEMON_RPC_PORT" alike to "rpcport".
static const char *reduce(const char *text, char letters[NAME_SIZE])
{
    static const char *const prefixes[] = {"aux", "daemon"};
    size_t size = 0;
    for (; *text != '\0' && *text != '=' && size + 1 < NAME_SIZE; text++) {
        if (*text == '.')
            size = 0;
        else if (*text != '-' && *text != '_')
            letters[size++] = (char)tolower((unsigned char)*text);
    }
    letters[size] = '\0';
    const char *name = letters;
    for (size_t i = 0; i < sizeof(prefixes) / sizeof(prefixes[0]); i++) {
        if (strncmp(name, prefixes[i], strlen(prefixes[i])) == 0)
            name += strlen(prefixes[i]);
    }
    return name;
}

const char *daemon_setting_advice(const char *text)
{
    char letters[NAME_SIZE];
    const char *name = reduce(text, letters);
    if (name != letters && (strcmp(name, "port") == 0 || strcmp(name, "host") == 0))
        return "part of the full node's URL: " WRITE_URL; // daemon-port, aux-daemon-host
    for (size_t i = 0; i < sizeof(settings) / sizeof(settings[0]); i++) {
        size_t size = strcspn(settings[i].name, "*");
        if (strncmp(name, settings[i].name, size) == 0 &&
            (settings[i].name[size] == '*' || name[size] == '\0'))
            return settings[i].advice;
    }
    return nullptr;
}

bool daemon_setting_is_network(const char *section)
{
    static const char *const networks[] = {"main", "test", "testnet4", "chip", "signet", "regtest"};
    for (size_t i = 0; i < sizeof(networks) / sizeof(networks[0]); i++) {
        if (strcasecmp(section, networks[i]) == 0)
            return true;
    }
    return false;
}
