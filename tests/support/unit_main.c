// The linker takes this file only for a test program that has no main function of its own.
#include "tests/support/unit.h"

int main(void)
{
    return unit_run("tests", NULL);
}
