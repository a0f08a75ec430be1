#include "sharechain/rules/locator.h"

#define LOCATOR_DENSE 10 // consecutive ids before the distance grows

size_t locator_heights(int64_t newest, int64_t lowest, int64_t *heights, size_t max)
{
    size_t count = 0;
    int64_t step = 1;
    for (int64_t height = newest; height > lowest && count + 1 < max; height -= step) {
        heights[count] = height;
        count++;
        if (count >= LOCATOR_DENSE && step < INT64_MAX / 4)
            step *= 2;
    }
    heights[count] = lowest;
    return count + 1;
}
