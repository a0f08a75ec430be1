#include "node/config/host_port.h"

#include <stdlib.h>
#include <string.h>
#include "node/base/ip.h"

bool host_port_parse(struct text_span text, char host[CONFIG_HOST_SIZE], uint16_t *port,
                     const char **wrong)
{
    const char *end = text.at + text.size, *colon = memrchr(text.at, ':', text.size);
    char digits[6] = "";
    struct ip ip;
    *wrong = "has no valid port (1 to 65535)";
    if (colon == NULL || end - colon - 1 >= (ptrdiff_t)sizeof(digits))
        return false;
    memcpy(digits, colon + 1, (size_t)(end - colon - 1));
    unsigned long number = strtoul(digits, NULL, 10);
    if (digits[strspn(digits, "0123456789")] != '\0' || number == 0 || number > UINT16_MAX)
        return false;
    const char *name = text.at;
    size_t size = (size_t)(colon - name);
    bool is_ipv6 = size > 2 && name[0] == '[' && name[size - 1] == ']';
    *wrong = "has no valid host before the port";
    if (is_ipv6 ? !ip_parse_host(name, size, &ip) : memchr(name, ':', size) != NULL)
        return false;
    name += is_ipv6 ? 1 : 0;
    size -= is_ipv6 ? 2 : 0;
    if (size == 0 || size >= CONFIG_HOST_SIZE)
        return false;
    memcpy(host, name, size);
    host[size] = '\0';
    *port = (uint16_t)number;
    return strcspn(host, " \t@[]") == size;
}
