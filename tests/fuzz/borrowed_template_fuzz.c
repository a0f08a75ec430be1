// Templates of a lender. One that decodes must have a valid target, and encode to the same bytes.
#include <stdlib.h>
#include "node/coin/block_template.h"
#include "node/coin/pow/target.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct block_template *made = block_template_decode(data, size, &(struct hash256){{1}});
    if (made == nullptr)
        return 0;
    uint8_t bytes[TEMPLATE_ENCODED_SIZE_MAX];
    struct u256 target;
    struct buffer out = buffer_init_fixed(bytes, sizeof(bytes));
    block_template_encode(made, &out);
    if (out.failed || out.size != size || memcmp(bytes, data, size) != 0 ||
        !target_expand(made->bits, &target))
        abort();
    block_template_release(made);
    return 0;
}
