# Finds the libraries of the node. The minimum versions are those of Debian 12, the oldest system
# on which the tests run; of libcurl and libsecp256k1, the first with all that the node uses.
include(CheckIncludeFile)

# No package can fix these two, so they come before the advice on libraries.
if(CMAKE_SIZEOF_VOID_P LESS 8)
  message(FATAL_ERROR " shoal needs a 64-bit system, but this compiler builds 32-bit programs.")
endif()
check_include_file(gnu/libc-version.h HAS_GLIBC)
if(NOT HAS_GLIBC)
  unset(HAS_GLIBC CACHE)
  message(FATAL_ERROR " shoal needs glibc, but this system has another C library, such as musl.\n"
    " Use the container instead (docs/reference/platforms.md, Containers).")
endif()

set(missing "")

if(NOT PKG_CONFIG_FOUND)
  string(APPEND missing " shoal needs pkg-config to find its libraries (Debian: pkg-config).\n")
endif()

# shoal_needs(TARGET MODULE VERSION DEBIAN_PACKAGE): defines PkgConfig::TARGET.
function(shoal_needs target module version package)
  pkg_check_modules(${target} QUIET IMPORTED_TARGET GLOBAL ${module}>=${version})
  if(${target}_FOUND)
    return()
  endif()
  execute_process(COMMAND ${PKG_CONFIG_EXECUTABLE} --modversion ${module}
    OUTPUT_VARIABLE found OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  execute_process(COMMAND ${PKG_CONFIG_EXECUTABLE} --print-errors --exists ${module}
    ERROR_VARIABLE errors)
  if(NOT PKG_CONFIG_FOUND)
    set(problem "cannot look for it (Debian: ${package})")
  elseif(errors MATCHES "'([^']+)', required by '[^']+', not found"
      AND NOT CMAKE_MATCH_1 STREQUAL module)
    set(problem "it requires ${CMAKE_MATCH_1}, whose development files are not installed")
  elseif(found)
    set(problem "this system has ${found}")
  else()
    set(problem "its development files are not installed (Debian: ${package})")
  endif()
  set(missing "${missing} shoal needs ${module} ${version} or later, but ${problem}.\n"
    PARENT_SCOPE)
endfunction()

shoal_needs(CRYPTO libcrypto 3.0 libssl-dev)
shoal_needs(CURL libcurl 7.87 libcurl4-openssl-dev)
shoal_needs(GNUTLS gnutls 3.7 libgnutls28-dev)
shoal_needs(LMDB lmdb 0.9.24 liblmdb-dev)
shoal_needs(MICROHTTPD libmicrohttpd 0.9.75 libmicrohttpd-dev)
shoal_needs(MINIUPNPC miniupnpc 2.2 libminiupnpc-dev)
shoal_needs(OPENSSL openssl 3.0 libssl-dev)
shoal_needs(SECP256K1 libsecp256k1 0.2 libsecp256k1-dev)
shoal_needs(SODIUM libsodium 1.0.18 libsodium-dev)
shoal_needs(UV libuv 1.44 libuv1-dev)
shoal_needs(ZLIB zlib 1.2 zlib1g-dev)

# LMDB 1.0 has another file format, and so have its previews, which call themselves 0.9.90. The
# version is not taken from the cache, which survives an update of the library.
set(SHOAL_LMDB_BELOW 0.9.90 CACHE INTERNAL "The first LMDB that shoal refuses")
execute_process(COMMAND ${PKG_CONFIG_EXECUTABLE} --modversion lmdb
  OUTPUT_VARIABLE lmdb_version OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
if(lmdb_version VERSION_GREATER_EQUAL SHOAL_LMDB_BELOW)
  string(APPEND missing " shoal needs lmdb 0.9, but this system has ${lmdb_version}, which has the "
    "file format of LMDB 1.0. Install 0.9 beside it, and name its folder in PKG_CONFIG_PATH.\n")
endif()

# The pkg-config file of version 6.0.1 (Debian 13) names a wrong path.
find_library(MSGPACK_LIBRARY NAMES msgpack-c msgpackc)
if(NOT MSGPACK_LIBRARY)
  string(APPEND missing " shoal needs msgpack-c, but its development files are not installed "
    "(Debian: libmsgpack-dev).\n")
endif()

if(missing)
  message(FATAL_ERROR "${missing}"
    " On Debian 12 and later, `node/packaging/install-packages build` installs all of these.")
endif()
