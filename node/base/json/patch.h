// Describes how a JSON value differs from an earlier one. node/web/data/patch.js applies the patch.
// docs/reference/api-reference.md, Patches, has its format. The time is linear in the values' size.
#ifndef SHOAL_NODE_BASE_JSON_PATCH_H
#define SHOAL_NODE_BASE_JSON_PATCH_H

#include "node/base/json/json.h"

// Appends the patch that turns `before` into `after`. True if it contains a text value with other
// characters than digits. Texts are compared whole, so the size of a patch does not reveal how
// similar two texts are.
bool json_patch_write(struct buffer *out, struct json_value before, struct json_value after);

#endif
