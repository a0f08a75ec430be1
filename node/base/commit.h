// The commit that the program is built from. node/commit.cmake defines it for `shoal`.
#ifndef SHOAL_NODE_BASE_COMMIT_H
#define SHOAL_NODE_BASE_COMMIT_H

// 40 hex digits, followed by "-modified" if the tree had changes; or "unknown".
extern const char commit_id[];

#endif
