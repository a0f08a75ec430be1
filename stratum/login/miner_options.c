#include "stratum/login/miner_options.h"

#include <stdio.h>
#include <stdlib.h>
#include "node/coin/address.h"

#define DECIMALS_MAX 28 // 17 digits of the lowest difficulty that a miner may set

static void write_key(const char *key, size_t begin, struct buffer *out)
{
    write_format(out, "%s%s=", out->size > begin ? "," : "", key);
}

// Uses the fewest digits that read back as the same number, and no exponent: Miningcore would read
// "d=5e-05" as 5.
static void write_difficulty(const char *key, double difficulty, size_t begin, struct buffer *out)
{
    char text[32];
    if (difficulty <= 0)
        return;
    for (int decimals = 0; decimals <= DECIMALS_MAX; decimals++) {
        snprintf(text, sizeof(text), "%.*f", decimals, difficulty);
        if (strtod(text, nullptr) == difficulty)
            break;
    }
    write_key(key, begin, out);
    write_text(out, text);
}

void miner_options_write(const struct miner_options *options, const struct aux_chain *aux,
                         struct buffer *out)
{
    size_t begin = out->size;
    if (aux != nullptr) {
        char address[ADDRESS_SIZE_MAX];
        bool has_address =
            options->aux.size > 0 && address_encode(&aux->params, &options->aux, address);
        write_key(aux->password_key, begin, out);
        write_text(out, has_address ? address : "none");
    }
    if (options->solo_percent > 0) {
        write_key("solo", begin, out);
        write_format(out, "%u", options->solo_percent);
    }
    if (options->team.name[0] != '\0') {
        write_key("team", begin, out);
        write_text(out, options->team.name);
    }
    write_difficulty("d", options->fixed, begin, out);
    write_difficulty("sd", options->start, begin, out);
    write_difficulty("md", options->min, begin, out);
    if (out->size == begin)
        write_text(out, "x");
}
