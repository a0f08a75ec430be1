# The compiler's warnings, and where they are errors. -DSHOAL_WERROR=ON or OFF overrides the choice.
add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wstrict-prototypes
  -Wmissing-prototypes -Wcast-qual -Wvla -Wundef)

# The target, and the compilers of Debian 12 and 13. Another compiler, or the libraries of its
# system, may have new warnings, which must not stop a build.
set(tested_compilers "GNU 16.2" "GNU 12.2" "GNU 14.2" "Clang 14.0" "Clang 19.1")

if(NOT DEFINED SHOAL_WERROR)
  string(REGEX MATCH "^[0-9]+\\.[0-9]+" compiler_version "${CMAKE_C_COMPILER_VERSION}")
  # A warning never stops an installation. The code that sanitizers put into expressions makes gcc
  # warn of conversions that the source does not have.
  if("${CMAKE_C_COMPILER_ID} ${compiler_version}" IN_LIST tested_compilers
      AND NOT (CMAKE_BUILD_TYPE STREQUAL Release OR SHOAL_SANITIZE OR SHOAL_TSAN))
    set(SHOAL_WERROR ON)
  else()
    set(SHOAL_WERROR OFF)
  endif()
endif()
if(SHOAL_WERROR)
  add_compile_options(-Werror)
endif()
