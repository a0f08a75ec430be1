# Programs that tests run; those in bin/ are for users.
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
# mold links the test programs ten times faster than GNU ld, and gold three times. The
# build keeps all cores busy, so more threads would only wait for each other.
include(CheckLinkerFlag)
check_linker_flag(C -fuse-ld=mold HAS_MOLD)
check_linker_flag(C -fuse-ld=gold HAS_GOLD)
if(HAS_MOLD)
  add_link_options(-fuse-ld=mold -Wl,--no-threads)
elseif(HAS_GOLD)
  add_link_options(-fuse-ld=gold)
endif()
# The build id is a hash of the whole program, and takes a quarter of the time of linking.
add_link_options(-Wl,--build-id=none)

# The default target leaves out the test programs, so ctest builds them as its first test.
add_custom_target(ctest_programs)
include(ProcessorCount)
ProcessorCount(cores)
math(EXPR jobs "${cores} + 1") # the count is 0 if it is unknown
add_test(NAME build_test_programs
  COMMAND ${CMAKE_COMMAND} --build ${CMAKE_BINARY_DIR} --target ctest_programs --parallel ${jobs})
set_tests_properties(build_test_programs PROPERTIES FIXTURES_SETUP programs TIMEOUT 7200)

# shoal_test_needs(TEST targets...). The limit only ends a test that hangs, also in an emulator.
function(shoal_test_needs test)
  set_tests_properties(${test} PROPERTIES FIXTURES_REQUIRED programs TIMEOUT 1800)
  add_dependencies(ctest_programs ${ARGN})
endfunction()

# shoal_test_data(PROGRAM paths...): the files and folders of the tree that a test program reads.
# The folder PROGRAM.data has links to just these, and tests/run repeats the tests if they change.
# The macro TEST_DATA names that folder, so a test fails if this list lacks one of its files.
function(shoal_test_data program)
  get_target_property(folder ${program} RUNTIME_OUTPUT_DIRECTORY)
  set(data ${folder}/${program}.data)
  file(REMOVE_RECURSE ${data})
  foreach(path IN LISTS ARGN)
    get_filename_component(parent ${data}/${path} DIRECTORY)
    file(MAKE_DIRECTORY ${parent})
    file(CREATE_LINK ${CMAKE_SOURCE_DIR}/${path} ${data}/${path} SYMBOLIC)
  endforeach()
  target_compile_definitions(${program} PRIVATE TEST_DATA="${data}")
endfunction()

# shoal_skipped_test(NAME): a line in ctest's summary for tests that this system cannot run.
function(shoal_skipped_test name)
  add_test(NAME ${name} COMMAND ${CMAKE_COMMAND} -E false)
  set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 1)
endfunction()

include(speeds.cmake)

# Tests compile in a third of the time; the code under test stays optimised.
# Without optimisation gcc knows no ranges of values, and warns of truncations that cannot occur.
# _FORTIFY_SOURCE needs optimisation. The preset dev has it, so that tests meet a release's checks.
set(TEST_OPTIONS -O0 -U_FORTIFY_SOURCE $<$<C_COMPILER_ID:GNU>:-Wno-format-truncation>)

# ThreadSanitizer must see libuv close descriptors, in the programs and in all tests.
add_library(visible_close OBJECT support/visible_close.c)
if(SHOAL_TSAN)
  foreach(program shoal devchain miner)
    target_link_libraries(${program} PRIVATE visible_close)
  endforeach()
  link_libraries($<TARGET_OBJECTS:visible_close>)
endif()

# Tests of every kind use the store in memory.
shoal_library(store_memory SOURCES support/store_memory.c LINKS shoal_store)
link_libraries(store_memory)
shoal_library(scaffolding SOURCES support/test_folder.c support/test_log.c LINKS shoal_base)
shoal_library(share_maker SOURCES support/share_maker.c LINKS shoal_sharechain)
shoal_library(cheap_pow SOURCES support/cheap_pow.c LINKS shoal_pow)
target_link_options(cheap_pow INTERFACE
  -Wl,--wrap=sha256d_80,--wrap=roots_hash,--wrap=pow_hash,--wrap=pow_hash_many)
shoal_library(mainline_model SOURCES support/mainline_model.c LINKS shoal_mainline)
shoal_library(flights SOURCES support/flights.c LINKS shoal_transport)
shoal_library(dht_toynet SOURCES support/dht_toynet.c LINKS flights shoal_kademlia)
shoal_library(network_toynet SOURCES support/network_attacker.c support/network_look.c
  support/network_toynet.c support/plain_chain.c support/toy_loans.c LINKS flights shoal_dht)
pkg_check_modules(CMOCKA IMPORTED_TARGET cmocka)
if(CMOCKA_FOUND)
  add_subdirectory(unit EXCLUDE_FROM_ALL)
  add_subdirectory(world EXCLUDE_FROM_ALL)
else()
  message(STATUS "cmocka not found: no unit tests (node/packaging/install-packages test)")
  shoal_skipped_test(unit_and_world_tests_need_cmocka)
endif()
# These programs have the names of their folders, so the folders in the build are called otherwise.
add_subdirectory(vectors vectors-build)
add_subdirectory(sim sim-build)
add_subdirectory(chain_data chain_data-build)
add_subdirectory(e2e)
add_subdirectory(bench)
add_subdirectory(wire)
add_subdirectory(docs)
add_subdirectory(fuzz)

# tests/run has a step for each of these.
add_test(NAME vectors COMMAND vectors ${CMAKE_CURRENT_SOURCE_DIR}/vectors/cases)
shoal_test_needs(vectors vectors)
add_test(NAME sim_search COMMAND sim --scenario search-short)
shoal_test_needs(sim_search sim)
find_package(Python3 3.11 QUIET)
if(Python3_FOUND AND NOT CMAKE_CROSSCOMPILING)
  add_test(NAME smoke
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/smoke/run --build ${CMAKE_BINARY_DIR})
  shoal_test_needs(smoke shoal devchain miner)
else()
  shoal_skipped_test(smoke_needs_python)
endif()
