// The linker takes this file only for a test program that has no main function of its own.
// With a path from the top of the tree as its argument, the program runs only that file's tests.
#include "tests/support/unit.h"

int main(int argc, char **argv)
{
    return argc > 1 ? unit_run_file(argv[1]) : unit_run("tests", nullptr);
}
