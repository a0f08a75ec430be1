# Whole programs, real files, real time.
include(store.cmake)
include(bad_peer.cmake)
# tests/support/at_date builds its own copy. This one gets the project's warnings and clang-tidy.
add_library(shifted_clock OBJECT ../support/shifted_clock.c)
# The node for mocks with real difficulties (lib/cash_network.mjs).
# Only later libraries call the wrappers, so ld and gold would skip them in the archive.
shoal_program(cheap_shoal SOURCES ${CMAKE_SOURCE_DIR}/node/main.c ../support/cheap_pow.c
  LINKS shoal_cli cheap_pow)
if(CMOCKA_FOUND)
  shoal_program(main_pool SOURCES main_pool.c LINKS cheap_pow documents_fixture shoal_cli)
endif()
