# Mirrors the tree.

add_compile_options(${TEST_OPTIONS})

# Programs with tests/support/heap.c count what they allocate.
set(HEAP_LINK_OPTIONS -Wl,--wrap=malloc,--wrap=calloc,--wrap=realloc,--wrap=free)
# Any test may use test_folder.h and test_log.h. test_loop.h needs the library test_loop.
shoal_library(test_loop SOURCES ../support/test_loop.c LINKS shoal_io PkgConfig::CMOCKA)
link_libraries(scaffolding)
add_subdirectory(dht)
add_subdirectory(node)
add_subdirectory(sharechain)
add_subdirectory(sim)
add_subdirectory(stratum)
add_subdirectory(testnet)
