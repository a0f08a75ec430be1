# Mirrors the tree.

add_compile_options(${TEST_OPTIONS})

shoal_library(unit SOURCES ../support/unit.c ../support/unit_main.c
  LINKS PkgConfig::CMOCKA PkgConfig::SODIUM)

# shoal_test(NAME SOURCES ... LINKS ...): a cmocka program. groups.cmake gives it to ctest.
function(shoal_test name)
  cmake_parse_arguments(arg "" "" "SOURCES;LINKS" ${ARGN})
  add_executable(${name} ${arg_SOURCES})
  target_link_libraries(${name} PRIVATE unit ${arg_LINKS})
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests/unit)
  set_property(GLOBAL APPEND PROPERTY unit_test_names ${name})
endfunction()

# shoal_test_tree(PREFIX FOLDER libraries...): a program for each *_test.c below the folder, named
# after its path, like stratum_shares_submit_test. A folder with a CMakeLists.txt has its own.
function(shoal_test_tree prefix folder)
  get_filename_component(top ${folder} ABSOLUTE)
  file(GLOB_RECURSE tests CONFIGURE_DEPENDS RELATIVE ${top} ${top}/*_test.c)
  foreach(test IN LISTS tests)
    get_filename_component(below ${prefix}/${test} DIRECTORY)
    get_filename_component(part ${below} NAME)
    get_filename_component(name ${test} NAME_WE)
    string(REGEX REPLACE "^${part}_" "" name ${name})
    string(REPLACE / _ name ${below}/${name})
    if(NOT EXISTS ${top}/${part}/CMakeLists.txt)
      shoal_test(${name} SOURCES ${top}/${test} LINKS ${ARGN})
    endif()
  endforeach()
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
include(groups.cmake)
