set(sources cpu.c pow.c roots.c scrypt.c scrypt_portable.c sha256.c sha256_openssl.c target.c)

# Each instruction set beyond the base has a file of its own, whose code may run only after a check
# of cpu_features().
set_source_files_properties(scrypt_portable.c sha256.c sha256_openssl.c
  PROPERTIES COMPILE_OPTIONS "${KERNEL_OPTIONS}")
if(CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|amd64|AMD64)$")
  list(APPEND sources roots_avx2.c roots_avx512.c scrypt_avx2.c scrypt_avx512.c scrypt_sse2.c
    sha256_sha_ni.c)
  set_source_files_properties(cpu.c PROPERTIES COMPILE_OPTIONS "-mxsave")
  set_source_files_properties(scrypt_sse2.c PROPERTIES COMPILE_OPTIONS "${KERNEL_OPTIONS}")
  set_source_files_properties(roots_avx2.c
    PROPERTIES COMPILE_OPTIONS "${KERNEL_OPTIONS};-funroll-loops;-mavx2")
  set_source_files_properties(roots_avx512.c PROPERTIES
    COMPILE_OPTIONS "${KERNEL_OPTIONS};-funroll-loops;-mavx512vl;-mprefer-vector-width=256")
  set_source_files_properties(scrypt_avx2.c
    PROPERTIES COMPILE_OPTIONS "${KERNEL_OPTIONS};-mavx2")
  set_source_files_properties(scrypt_avx512.c
    PROPERTIES COMPILE_OPTIONS "${KERNEL_OPTIONS};-mavx512f")
  set_source_files_properties(sha256_sha_ni.c
    PROPERTIES COMPILE_OPTIONS "${KERNEL_OPTIONS};-msha;-msse4.1")
elseif(CMAKE_SYSTEM_PROCESSOR MATCHES "^(aarch64|arm64)$")
  list(APPEND sources scrypt_neon.c sha256_armv8.c)
  set_source_files_properties(scrypt_neon.c PROPERTIES COMPILE_OPTIONS "${KERNEL_OPTIONS}")
  set_source_files_properties(sha256_armv8.c
    PROPERTIES COMPILE_OPTIONS "${KERNEL_OPTIONS};-march=armv8-a+crypto")
endif()

shoal_library(shoal_pow SOURCES ${sources} LINKS shoal_base PkgConfig::CRYPTO)
