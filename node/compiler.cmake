# Refuses other compilers than ours, turns on the warnings, and decides where they are errors.
# -DSHOAL_WERROR=ON or OFF overrides that choice.
if(SHOAL_FUZZ)
  set(wanted_id Clang)
  set(wanted_name clang)
  set(wanted_version 22)
  set(tools_remedy " Run `node/packaging/install-packages fuzz`, and use the preset fuzz.")
else()
  set(wanted_id GNU)
  set(wanted_name gcc)
  set(wanted_version 16)
endif()
if(NOT CMAKE_C_COMPILER_ID STREQUAL wanted_id
    OR CMAKE_C_COMPILER_VERSION VERSION_LESS wanted_version)
  message(FATAL_ERROR " shoal needs ${wanted_name} ${wanted_version} or later, but "
    "${CMAKE_C_COMPILER} is ${CMAKE_C_COMPILER_ID} ${CMAKE_C_COMPILER_VERSION}.\n${tools_remedy}")
endif()

# With a space in the compiler's path, CMake misreads its link line and the linker's list of inputs.
# It would miss the system's libraries, and link all programs again in each build.
if(CMAKE_C_COMPILER MATCHES " ")
  execute_process(COMMAND ${CMAKE_C_COMPILER} -print-multiarch
    OUTPUT_VARIABLE CMAKE_LIBRARY_ARCHITECTURE OUTPUT_STRIP_TRAILING_WHITESPACE)
  set(CMAKE_LINK_DEPENDS_USE_LINKER OFF)
endif()

add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wstrict-prototypes
  -Wmissing-prototypes -Wcast-qual -Wvla -Wundef)
if(NOT SHOAL_FUZZ)
  add_compile_options(-Wflex-array-member-not-at-end -Wduplicated-cond -Wduplicated-branches
    -Wlogical-op -Wjump-misses-init)
endif()

# Another version, or the libraries of another system, may bring warnings, which must not stop a
# build.
set(tested_compilers "GNU 16.2" "Clang 22.1")
set(tested_systems "debian 12" "debian 13")
cmake_host_system_information(RESULT system QUERY DISTRIB_INFO)

if(NOT DEFINED SHOAL_WERROR)
  string(REGEX MATCH "^[0-9]+\\.[0-9]+" compiler_version "${CMAKE_C_COMPILER_VERSION}")
  # A warning never stops an installation. The code that sanitizers put into expressions makes gcc
  # warn of conversions that the source does not have.
  if("${CMAKE_C_COMPILER_ID} ${compiler_version}" IN_LIST tested_compilers
      AND "${system_ID} ${system_VERSION_ID}" IN_LIST tested_systems
      AND NOT (CMAKE_BUILD_TYPE STREQUAL Release OR SHOAL_SANITIZE OR SHOAL_TSAN))
    set(SHOAL_WERROR ON)
  else()
    set(SHOAL_WERROR OFF)
  endif()
endif()
if(SHOAL_WERROR)
  add_compile_options(-Werror)
endif()
