// The result of a read that may need the disk. A caller that takes "later" for "absent" loses data,
// so the compiler refuses a call that drops it, and tests/lint/spelling.py a cast to void.
#ifndef SHOAL_NODE_BASE_FOUND_H
#define SHOAL_NODE_BASE_FOUND_H

enum [[nodiscard]] found {
    FOUND_NO,    // it does not exist
    FOUND_YES,   // the output is complete
    FOUND_LATER, // unknown for now: ignore the output, and ask again in a later turn of the loop
};

static inline enum found found_if(bool exists)
{
    return exists ? FOUND_YES : FOUND_NO;
}

#endif
