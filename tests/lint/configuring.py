"""What CMake decides on other systems: node/compiler.cmake and node/dependencies.cmake."""

import os
import pathlib
import subprocess
import tempfile
from collections.abc import Iterator

from linters import ROOT

# Compiler, version, a setting, and whether warnings are errors then. None: CMake refuses it.
COMPILERS = [
    ("GNU", "16.2.0", "CMAKE_BUILD_TYPE=Debug", True),
    ("GNU", "16.3.0", "CMAKE_BUILD_TYPE=Debug", False),
    ("GNU", "16.2.0", "CMAKE_BUILD_TYPE=Release", False),
    ("GNU", "16.2.0", "SHOAL_WERROR=OFF", False),
    ("GNU", "16.2.0", "CMAKE_SYSROOT=ubuntu", False),
    ("GNU", "99.1.0", "SHOAL_WERROR=ON", True),
    ("GNU", "15.2.0", "CMAKE_BUILD_TYPE=Debug", None),
    ("GNU", "99.1.0", "SHOAL_FUZZ=ON", None),
    ("Clang", "22.1.8", "SHOAL_FUZZ=ON", True),
    ("Clang", "21.1.0", "SHOAL_FUZZ=ON", None),
    ("Clang", "22.1.8", "CMAKE_BUILD_TYPE=Debug", None),
]
# An older gcc, for CMake's check of the compiler.
OLD_GCC = '#!/bin/sh\nexec gcc -w -U__GNUC__ -D__GNUC__=12 "$@"\n'
REMEDY = "node/packaging/toolchain cmake -B build --fresh"
PRINT_OPTIONS = """cmake_minimum_required(VERSION 4.4)
function(add_compile_options)
  message("${ARGV}")
endfunction()
cmake_path(ABSOLUTE_PATH CMAKE_SYSROOT BASE_DIRECTORY ${CMAKE_CURRENT_LIST_DIR})
include(node/compiler.cmake)
"""
# The only modules that pkg-config has, and what the one message must contain then.
MODULES = {
    "libuv": "Version: 1.43",
    "lmdb": "Version: 1.0.0",
    "libcurl": "Version: 8.0\nRequires: libabsent",
}
NAMED = ["libuv 1.44 or later, but this system has 1.43", "LMDB 1.0", "libabsent", "libsodium-dev"]


def cmake(folder: pathlib.Path, *arguments: str) -> str:
    """Returns the messages."""
    environment = {**os.environ, "PKG_CONFIG_LIBDIR": str(folder), "PKG_CONFIG_PATH": ""}
    return subprocess.run(
        ["cmake", *arguments], cwd=ROOT, env=environment, capture_output=True, text=True
    ).stderr


def check_warnings(folder: pathlib.Path) -> Iterator[str]:
    script = folder / "options.cmake"
    script.write_text(PRINT_OPTIONS, encoding="utf-8")
    for system, release in {"debian": "13", "ubuntu": "24.04"}.items():
        (folder / system / "etc").mkdir(parents=True)
        (folder / system / "etc/os-release").write_text(f'ID={system}\nVERSION_ID="{release}"\n')
    for name, version, setting, is_strict in COMPILERS:
        compiler = [f"-DCMAKE_C_COMPILER_ID={name}", f"-DCMAKE_C_COMPILER_VERSION={version}"]
        options = cmake(folder, *compiler, "-DCMAKE_SYSROOT=debian", f"-D{setting}",
                        "-P", str(script))
        if (None if "CMake Error" in options else "-Werror" in options) != is_strict:
            yield f"{name} {version} with {setting} gets the wrong options: {options}"


def check_old_tools(folder: pathlib.Path) -> Iterator[str]:
    compiler = folder / "old-gcc"
    compiler.write_text(OLD_GCC, encoding="utf-8")
    compiler.chmod(0o755)
    script = folder / "old.cmake"
    script.write_text("set(CMAKE_VERSION 4.3.4)\ninclude(CMakeLists.txt)\n", encoding="utf-8")
    for found, arguments in {"GNU 12.": ["-B", f"{folder}/old", f"-DCMAKE_C_COMPILER={compiler}"],
                             "4.3.4": ["-P", str(script)]}.items():
        message = cmake(folder, *arguments)
        if message.count("CMake Error") != 1 or found not in message or REMEDY not in message:
            yield f"one message must name {found} and the remedy: {message}"


def check_libraries(folder: pathlib.Path) -> Iterator[str]:
    for name, fields in MODULES.items():
        text = f"Name: {name}\nDescription: -\n{fields}\n"
        (folder / f"{name}.pc").write_text(text, encoding="utf-8")
    message = cmake(folder, "-B", str(folder / "build"))
    if message.count("CMake Error") != 1 or not all(part in message for part in NAMED):
        yield f"one message must name {NAMED}: {message}"


def failures() -> list[str]:
    with tempfile.TemporaryDirectory() as folder:
        return [failure for check in (check_warnings, check_old_tools, check_libraries)
                for failure in check(pathlib.Path(folder))]
