# shoal: one library for each layer and engine (docs/development/architecture.md), linked into one
# program.
# Presets: dev, release, package, asan, tsan, fuzz, arm64 (CMakePresets.json).
string(CONCAT tools_remedy " On Debian and Ubuntu, this command brings gcc 16 and CMake 4.4:\n"
  "   node/packaging/toolchain cmake -B build --fresh\n"
  " On other systems, install them, and add --fresh to the next command of CMake.")
if(CMAKE_VERSION VERSION_LESS 4.4) # the next command would name no remedy
  message(FATAL_ERROR " shoal needs CMake 4.4 or later, but this is ${CMAKE_VERSION}.\n"
    "${tools_remedy}")
endif()
cmake_minimum_required(VERSION 4.4)
project(shoal VERSION 0.10.0 LANGUAGES C)

option(SHOAL_SANITIZE "AddressSanitizer and UndefinedBehaviorSanitizer" OFF)
option(SHOAL_TSAN "ThreadSanitizer" OFF)
option(SHOAL_FUZZ "link the fuzzers with libFuzzer (clang only)" OFF)
include(node/compiler.cmake)

set(CMAKE_C_STANDARD 23)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_C_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE RelWithDebInfo)
endif()
# Assertions guard against our own bugs and stay on in every build (docs/development/style.md).
foreach(kind RELEASE RELWITHDEBINFO)
  string(REPLACE "-DNDEBUG" "" CMAKE_C_FLAGS_${kind} "${CMAKE_C_FLAGS_${kind}}")
endforeach()

add_compile_options(-fno-strict-aliasing -fstrict-flex-arrays=3)
add_compile_definitions(_GNU_SOURCE SHOAL_VERSION="${PROJECT_VERSION}")
include_directories(${CMAKE_SOURCE_DIR})
if(SHOAL_SANITIZE)
  add_compile_options(-fsanitize=address,undefined -fno-sanitize-recover=all
    -fno-omit-frame-pointer)
  # As shared libraries, gcc's two sanitizers do not both write to the file that log_path names.
  add_link_options(-fsanitize=address,undefined -static-libasan -static-libubsan)
  # Each check of a sanitizer has data with pointers. At a fixed address, these need no relocation
  # at each of the thousands of starts in a test run.
  add_compile_options(-fno-pie)
  add_link_options(-no-pie)
endif()
# The inner loops of hashes and curves must be unrolled and stay in registers, in every build. The
# sanitizer's marks for the scope of variables would keep these in memory.
set(KERNEL_OPTIONS -O3 $<$<BOOL:${SHOAL_SANITIZE}>:-fno-sanitize-address-use-after-scope>)
if(SHOAL_TSAN)
  add_compile_options(-fsanitize=thread)
  # The system lacks the shared library of a compiler that is unpacked in build/toolchain.
  add_link_options(-fsanitize=thread -static-libtsan)
endif()
if(SHOAL_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link,address,undefined -fno-sanitize-recover=all)
  add_link_options(-fsanitize=address,undefined)
endif()

find_package(PkgConfig QUIET) # node/dependencies.cmake names all that is missing
find_package(Threads REQUIRED)

# shoal_library(NAME SOURCES a.c b.c LINKS lower libraries): the link targets are the layers.
function(shoal_library name)
  cmake_parse_arguments(arg "" "" "SOURCES;LINKS" ${ARGN})
  add_library(${name} STATIC ${arg_SOURCES})
  target_link_libraries(${name} PUBLIC ${arg_LINKS})
endfunction()

# shoal_program(NAME SOURCES ... LINKS ...)
function(shoal_program name)
  cmake_parse_arguments(arg "" "" "SOURCES;LINKS" ${ARGN})
  add_executable(${name} ${arg_SOURCES})
  target_link_libraries(${name} PRIVATE ${arg_LINKS})
endfunction()

enable_testing()
add_subdirectory(node)
add_subdirectory(dht)
add_subdirectory(sharechain)
add_subdirectory(stratum)
# The default target is the node alone; testnet/all, tests/all and unit_tests build the rest, and
# ctest builds what it runs.
add_subdirectory(testnet EXCLUDE_FROM_ALL)
add_subdirectory(tests EXCLUDE_FROM_ALL)
include(node/packaging/testnet/rules.cmake) # needs the targets of testnet
