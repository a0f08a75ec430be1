# The layers of the program `shoal`, from the bottom. Each links only those below it.
include(dependencies.cmake)

# shoal_layer(FOLDER libraries...): the library shoal_FOLDER, of all C files below that folder.
function(shoal_layer folder)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${folder}/*.c)
  list(FILTER sources EXCLUDE REGEX /coin/pow/)
  shoal_library(shoal_${folder} SOURCES ${sources} LINKS ${ARGN})
endfunction()

add_subdirectory(coin/pow) # its files depend on the processor
add_subdirectory(web)

shoal_layer(base PkgConfig::SODIUM Threads::Threads m)
shoal_layer(coin shoal_base shoal_pow PkgConfig::SECP256K1)
shoal_layer(config shoal_coin PkgConfig::CURL)
shoal_layer(io shoal_config shoal_sharechain PkgConfig::UV PkgConfig::CURL PkgConfig::OPENSSL
  PkgConfig::MINIUPNPC PkgConfig::MICROHTTPD PkgConfig::GNUTLS PkgConfig::ZLIB Threads::Threads)
shoal_layer(books shoal_io shoal_stratum)
shoal_layer(mining shoal_books shoal_dht)
shoal_layer(view shoal_mining)
shoal_layer(notify shoal_view)
shoal_layer(api shoal_notify shoal_web PkgConfig::CRYPTO)
shoal_library(shoal_node SOURCES node.c LINKS shoal_api)
shoal_layer(client shoal_api)
shoal_layer(setup shoal_client)
shoal_layer(cli shoal_node shoal_setup)

# The words that a fault report may contain.
set(script ${CMAKE_CURRENT_SOURCE_DIR}/vocabulary.cmake)
file(GLOB_RECURSE worded CONFIGURE_DEPENDS
  *.[ch] ../dht/*.[ch] ../sharechain/*.[ch] ../stratum/*.[ch])
add_custom_command(OUTPUT vocabulary.stamp BYPRODUCTS vocabulary.c DEPENDS ${script} ${worded}
  COMMAND ${CMAKE_COMMAND} -DOUT=vocabulary.c -DTOP=${CMAKE_SOURCE_DIR} -P ${script}
  COMMAND ${CMAKE_COMMAND} -E touch vocabulary.stamp VERBATIM)
target_sources(shoal_api PRIVATE vocabulary.stamp vocabulary.c)

# Only the program has the commit, so that a commit links nothing else again.
set(commit ${CMAKE_CURRENT_BINARY_DIR}/commit.c)
add_custom_target(commit BYPRODUCTS ${commit}
  COMMAND ${CMAKE_COMMAND} -DTREE=${CMAKE_SOURCE_DIR} -DOUT=${commit}
    -P ${CMAKE_CURRENT_SOURCE_DIR}/commit.cmake
  COMMENT "Looking up the commit" VERBATIM)
# Without paths, this object is the same if a compiler cache has it from another checkout.
set_source_files_properties(${commit} PROPERTIES COMPILE_OPTIONS "-g0;-fno-sanitize=all")
shoal_program(shoal SOURCES main.c ${commit} LINKS shoal_cli)

# The description of the HTTP API. In a cross build, CMake runs the program by the emulator.
add_executable(write_openapi write_openapi.c)
target_link_libraries(write_openapi shoal_api)
set_target_properties(write_openapi PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
add_custom_command(OUTPUT ${CMAKE_BINARY_DIR}/openapi.json
  COMMAND write_openapi ${CMAKE_BINARY_DIR}/openapi.json DEPENDS write_openapi VERBATIM)
add_custom_target(openapi ALL DEPENDS ${CMAKE_BINARY_DIR}/openapi.json)

set_source_files_properties(coin/curve.c PROPERTIES COMPILE_OPTIONS "${KERNEL_OPTIONS}")
# The date of the manual pages; SOURCE_DATE_EPOCH decides where it is set. A developer's build keeps
# its first date, because tests run again if their programs change.
if(NOT manual_date OR CMAKE_BUILD_TYPE STREQUAL Release OR DEFINED ENV{SOURCE_DATE_EPOCH})
  string(TIMESTAMP today "%Y-%m-%d" UTC)
  set(manual_date ${today} CACHE INTERNAL "")
endif()
set_source_files_properties(cli/command/man.c
  PROPERTIES COMPILE_DEFINITIONS SHOAL_DATE="${manual_date}")

add_subdirectory(packaging)
