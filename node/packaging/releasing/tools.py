"""Unpacks gcc and CMake from newer releases of Debian into build/toolchain, so that they run here.

The programs need their release's C library, so each runs with the loader and the libraries that
were unpacked with it. The programs that gcc builds still use those of this system, or of a sysroot.
"""

import contextlib
import fcntl
import os
import pathlib
import shlex
import shutil
import subprocess
import sys

from mirror import PACKAGING, Mirror, Package, output, unpack

FOLDER = PACKAGING.parents[1] / "build/toolchain"
BIN = FOLDER / "bin"
GCC_SUITE = "forky"
CMAKE_SUITE = "trixie-backports"  # forky has only CMake 4.3
# A root's link to its programs. It is made last and is absolute, like the paths in the scripts,
# so a root that is incomplete or has moved offers none.
READY = "ready"
# With -B, gcc runs its own assembler and linker. Without the plugin, which needs the newer C
# library, it can also run the system's mold or gold.
COMPILER = '''bin=${{0%/*}}/{to_bin}
exec "$bin/{triplet}-gcc-16" -B "$bin" -fno-use-linker-plugin "$@"'''


def write_script(path: pathlib.Path, text: str) -> None:
    new = path.with_name(f"{path.name}.{os.getpid()}")  # a build may be running the old one
    new.write_bytes(os.fsencode(f"#!/bin/sh\n{text}\n"))
    new.chmod(0o755)
    new.replace(path)


def wrap_programs(root: pathlib.Path) -> None:
    """The programs start each other, so a script takes the place of each. LD_LIBRARY_PATH would
    also reach the system's programs, and patchelf 0.18 damages gcc's cc1."""
    (loader,) = root.glob("usr/lib/*/ld-linux-*")
    for path in [*root.glob("usr/bin/*"), *root.glob("usr/libexec/gcc*/*/*/*")]:
        if path.is_symlink() or path.suffix == ".so":
            continue
        with path.open("rb") as file:
            if file.read(4) != b"\x7fELF":
                continue
        real = path.rename(f"{path}.real")
        words = [loader, "--library-path", loader.parent, "--argv0", path, real]
        write_script(path, f'exec {shlex.join(map(str, words))} "$@"')


def provide(root: pathlib.Path, suite: str, names: list[str]) -> list[Package]:
    """Brings root up to date with these packages, whose programs then run in it."""
    architecture = output("dpkg", "--print-architecture").strip()
    BIN.mkdir(parents=True, exist_ok=True)
    with (FOLDER / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # the demo and the tests may start at once
        packages = Mirror(FOLDER / "apt" / suite, suite, architecture).download(names)
        for cache in FOLDER.glob("apt/*/*pkgcache.bin"):  # 180 MB, which apt makes again
            cache.unlink()
        ready, programs = root / READY, root / "usr/bin"
        if ready.resolve() != programs.resolve():
            shutil.rmtree(root, ignore_errors=True)
        if unpack(packages, root):
            wrap_programs(root)
            ready.symlink_to(programs)
    return packages


def write_compiler(path: pathlib.Path, root: pathlib.Path, triplet: str) -> None:
    to_bin = os.path.relpath(root / READY, path.parent)
    write_script(path, COMPILER.format(to_bin=to_bin, triplet=triplet))
    # ccache recognises a compiler by its size and time. Other files keep their package's time.
    packaged = next(root.glob("usr/lib/gcc*/*/16/libgcc.a")).stat().st_mtime
    os.utime(path, (packaged, packaged))


def provide_gcc(processor: str) -> str:
    """Makes the compiler that sysroot.cmake names. Returns its packages with their versions."""
    root, triplet = FOLDER / f"gcc-{processor}", f"{processor}-linux-gnu"
    names = [f"{name}-{triplet.replace('_', '-')}" for name in ("gcc-16", "binutils")]
    # For this machine's processor, gcc runs `as` and `ld` without their prefix.
    plain = ["binutils"] if processor == os.uname().machine else []
    packages = provide(root, GCC_SUITE, [*names, *plain])
    write_compiler(root / f"usr/bin/{triplet}-gcc", root, triplet)
    return "".join(f"{one.name} {one.version}\n" for one in packages if one.name in names)


def add_gcc() -> None:
    processor = os.uname().machine
    provide_gcc(processor)
    for name in ["cc", "gcc"]:
        write_compiler(BIN / name, FOLDER / f"gcc-{processor}", f"{processor}-linux-gnu")


def add_cmake() -> None:
    provide(FOLDER / "cmake", CMAKE_SUITE, [f"cmake/{CMAKE_SUITE}"])
    for name in ["cpack", "ctest", "cmake"]:
        with contextlib.suppress(FileExistsError):
            (BIN / name).symlink_to(f"../cmake/{READY}/{name}")


def main(tools: list[str]) -> None:
    for tool in tools:
        {"gcc": add_gcc, "cmake": add_cmake}[tool]()
        print("toolchain: unpacked", output(BIN / tool, "--version").splitlines()[0])


if __name__ == "__main__":
    try:
        main(sys.argv[1:])
    except KeyboardInterrupt:
        sys.exit("toolchain: interrupted")
    except (subprocess.CalledProcessError, OSError) as error:
        failed = getattr(error, "cmd", None)
        sys.exit(f"toolchain: {f'{failed[0]} failed' if failed else error}. Check the network, the "
                 "free disk space and the errors above, and try again.")
