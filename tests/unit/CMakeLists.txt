# Mirrors the tree.

add_compile_options(${TEST_OPTIONS})

shoal_library(unit SOURCES ../support/unit.c ../support/unit_main.c
  LINKS PkgConfig::CMOCKA PkgConfig::SODIUM)

# shoal_test(NAME SOURCES ... LINKS ...): a cmocka program, run by ctest and by tests/run.
function(shoal_test name)
  cmake_parse_arguments(arg "" "" "SOURCES;LINKS" ${ARGN})
  add_executable(${name} ${arg_SOURCES})
  target_link_libraries(${name} PRIVATE unit ${arg_LINKS})
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests/unit)
  add_test(NAME ${name} COMMAND ${name})
  shoal_label_test(${name} ${name})
endfunction()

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
