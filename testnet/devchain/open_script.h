// "Open" scripts, which any transaction may spend. The daemon has no script interpreter, so these
// are the only outputs that can be spent; spending any other is refused. An open script is `02 n n
// OP_DROP OP_TRUE` with any two bytes n, bare or as P2WSH.
#ifndef SHOAL_TESTNET_DEVCHAIN_OPEN_SCRIPT_H
#define SHOAL_TESTNET_DEVCHAIN_OPEN_SCRIPT_H

#include <stddef.h>
#include <stdint.h>
#include "node/coin/script.h"
#include "testnet/devchain/tx_view.h"

#define OPEN_SCRIPT_SIZE 5

void open_script(uint16_t number, uint8_t out[OPEN_SCRIPT_SIZE]);
// The P2WSH output script of an open script.
void open_script_witness(uint16_t number, struct script *script);
// True if the input spends an open script correctly: bare with an empty scriptSig and no witness,
// or P2WSH with the open script as the only witness item.
bool open_script_is_spent_by(const uint8_t *script, size_t script_size,
                             const struct tx_input *input);

#endif
