# The compiler's warnings, and where they are errors.
add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wstrict-prototypes
  -Wmissing-prototypes -Wcast-qual -Wvla -Wundef)

# A newer compiler or C library has new warnings, which must not stop an installation.
# What sanitizers put into expressions makes gcc warn of conversions that are none.
set(SHOAL_WERROR ON)
if(CMAKE_BUILD_TYPE STREQUAL Release OR SHOAL_SANITIZE OR SHOAL_TSAN)
  set(SHOAL_WERROR OFF)
endif()
if(SHOAL_WERROR)
  add_compile_options(-Werror)
endif()
