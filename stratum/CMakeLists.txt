# Stratum V1 and V2 as an engine without I/O, and the parts of both that clients use.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.c)
shoal_library(shoal_stratum SOURCES ${sources} LINKS shoal_base shoal_pow shoal_coin m)
