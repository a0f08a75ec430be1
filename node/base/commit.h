// The commit that the program is built from. node/commit.cmake defines it for `shoal`.
#ifndef SHOAL_NODE_BASE_COMMIT_H
#define SHOAL_NODE_BASE_COMMIT_H

// 40 hex digits, followed by "-modified" if the tree had changes; or "unknown". The size is
// fixed, so that the rest of the program is the same for each commit, and tests keep their passes.
extern const char commit_id[40 + sizeof("-modified")];

#endif
