# Toolchain for the libraries of another Debian release or processor. The caller sets
#   CMAKE_SYSROOT           the folder with the unpacked packages
#   CMAKE_SYSTEM_PROCESSOR  x86_64 or aarch64
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_TRY_COMPILE_PLATFORM_VARIABLES CMAKE_SYSROOT CMAKE_SYSTEM_PROCESSOR)
set(triplet ${CMAKE_SYSTEM_PROCESSOR}-linux-gnu)
# CMake cannot derive this from the output of a cross compiler if the sysroot has a space.
set(CMAKE_LIBRARY_ARCHITECTURE ${triplet})
set(libraries ${CMAKE_SYSROOT}/usr/lib/${triplet})
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_PACKAGE ONLY)
set(ENV{PKG_CONFIG_SYSROOT_DIR} ${CMAKE_SYSROOT})
set(ENV{PKG_CONFIG_LIBDIR} ${libraries}/pkgconfig)
# By its own rules, pkgconf 1.8 doubles a sysroot that has a space.
set(ENV{PKG_CONFIG_FDO_SYSROOT_RULES} 1)

# provide_gcc of releasing/tools.py unpacks it. A compiler of the system may have its own libraries.
cmake_path(SET toolchain NORMALIZE "${CMAKE_CURRENT_LIST_DIR}/../../build/toolchain")
set(CMAKE_C_COMPILER ${toolchain}/gcc-${CMAKE_SYSTEM_PROCESSOR}/usr/bin/${triplet}-gcc)
# Debian's cross compilers prefer their own C library to the one in the sysroot.
add_compile_options(-isystem${CMAKE_SYSROOT}/usr/include/${triplet}
  -isystem${CMAKE_SYSROOT}/usr/include)
add_link_options(-B${libraries} -Wl,-rpath-link,${libraries})

# The build runs its own programs, and so do the tests.
if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL CMAKE_HOST_SYSTEM_PROCESSOR)
  find_program(SHOAL_QEMU REQUIRED
    NAMES qemu-${CMAKE_SYSTEM_PROCESSOR}-static qemu-${CMAKE_SYSTEM_PROCESSOR})
  set(CMAKE_CROSSCOMPILING_EMULATOR ${SHOAL_QEMU} -L ${CMAKE_SYSROOT})
  # The processor of a Raspberry Pi 5. The emulator's default has pointer authentication, which
  # Debian 13's libraries use in every call: tests then take nine times as long.
  if(CMAKE_SYSTEM_PROCESSOR STREQUAL aarch64)
    list(APPEND CMAKE_CROSSCOMPILING_EMULATOR -cpu cortex-a76)
  endif()
else()
  file(GLOB loader ${libraries}/ld-linux-*)
  set(CMAKE_CROSSCOMPILING_EMULATOR ${loader} --library-path ${libraries})
endif()
