"""node/packaging/toolchain with Debian's real packages, on a system whose own tools are too old."""

import os
import pathlib
import shutil

from checks import ROOT, Checks, run

OLD = {"gcc": "gcc (Debian 12.2.0-14) 12.2.0", "gcc-16": "", "cmake": "cmake version 3.25.1"}
PROJECT = f"""cmake_minimum_required(VERSION 4.4)
project(sample C)
include("{ROOT}/node/compiler.cmake")
find_library(ZLIB z REQUIRED)
add_executable(sample sample.c)
target_link_libraries(sample ${{ZLIB}})
"""
SAMPLE = """#include <stdio.h>
#include <string.h>
#include <zlib.h>
int main(int count, char **)
{
    unsigned _BitInt(256) large = (unsigned _BitInt(256))count << 200;
    printf("%d %d %g\\n", __GNUC__, strcmp(zlibVersion(), ZLIB_VERSION), (double)(large / 4));
}
"""
BUILD = "cmake -B build -G Ninja --fresh >&2 && cmake --build build --clean-first >&2"


def sources() -> dict[pathlib.Path, bytes]:
    return {path: path.read_bytes() for path in pathlib.Path("/etc/apt").rglob("*")
            if path.is_file() and os.access(path, os.R_OK)}


def test(checks: Checks, folder: pathlib.Path) -> None:
    top = folder / "my code"
    shutil.copytree(ROOT / "node/packaging", top / "node/packaging")
    (top / "CMakeLists.txt").write_text(PROJECT)
    (top / "sample.c").write_text(SAMPLE)
    for name, version in OLD.items():
        (folder / name).write_text(f"#!/bin/sh\necho '{version}'\n")
        (folder / name).chmod(0o755)
    (folder / "apt.conf").write_text('APT::Default-Release "bookworm";\n')  # as some owners have
    environment = {**os.environ, "PATH": f"{folder}:{os.environ['PATH']}",
                   "APT_CONFIG": str(folder / "apt.conf")}
    before = sources()

    def check_build(name: str, downloads: bool) -> None:
        said = run("node/packaging/toolchain", "sh", "-c", f"{BUILD} && build/sample", cwd=top,
                   env=environment).stdout
        checks.check(name, said.endswith(f"\n16 0 {2.0**198:g}\n") and
                     ("Downloading" in said) == downloads, said[-2000:])

    check_build("an old system builds C23 with the unpacked tools, and its own libraries", True)
    checks.check("the program has no path into them",
                 "toolchain" not in run("readelf", "-dl", top / "build/sample").stdout)
    checks.check("a build without a change has no work",
                 "Linking" not in run("ninja", "-n", "-C", top / "build").stdout)
    check_build("the second build downloads nothing", False)
    top = top.rename(folder / "moved")
    check_build("a checkout that has moved gets working tools again", True)
    checks.check("the settings of apt are unchanged", sources() == before)
