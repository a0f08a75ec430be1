"""Writes the archive: the program with all that it needs except the C library.

The C library is the system's own, because it resolves names as the system is configured to. The
program finds the other libraries by its RPATH, so it needs no wrapper and can start itself again.
"""

import pathlib
import shutil

import tarball
from mirror import PACKAGING, output
from program import Program, needed_by

# The script `install` replaces it by the user's folder.
USER_PREFIX = "/PREFIX"


def install(program: Program, prefix: str, folder: pathlib.Path, *options: str) -> pathlib.Path:
    output("env", f"DESTDIR={folder}", "cmake", "--install", program.tree, "--strip",
           "--prefix", prefix, *options)
    return folder / prefix.lstrip("/")


def add_program(program: Program, stage: pathlib.Path, top: pathlib.Path) -> None:
    """The files of `cmake --install`, with unit and configuration for both kinds of service."""
    system = install(program, "/usr/local", stage)
    install(program, "/usr/local", stage, "--component", "testnet")
    user = install(program, USER_PREFIX, stage)
    (top / "lib").mkdir(parents=True)
    for folder in ["bin", "lib/shoal-testnet", "share"]:
        (system / folder).rename(top / folder)
    for kind, files in {
        "system": [system / "lib/systemd/system/shoal.service", stage / "etc/shoal/shoal.conf"],
        "user": [user / "share/systemd/user/shoal.service", user / "etc/shoal/shoal.conf"],
    }.items():
        (top / "service" / kind).mkdir(parents=True)
        for file in files:
            shutil.copy(file, top / "service" / kind)
    shutil.copytree(PACKAGING / "archive", top, dirs_exist_ok=True)


def add_libraries(program: Program, folder: pathlib.Path) -> list[str]:
    """Returns their file names."""
    folder.mkdir(parents=True)
    wanted = [name for file in [program.file, *program.testnet_files] for name in needed_by(file)]
    while wanted:
        name = wanted.pop()
        if program.owners[name].name != "libc6" and not (folder / name).exists():
            shutil.copyfile(program.libraries / name, folder / name)
            wanted += needed_by(folder / name)
    return [path.name for path in folder.iterdir()]


def certificates(root: pathlib.Path) -> str:
    """The file that the package ca-certificates makes when it is installed."""
    files = sorted(root.glob("usr/share/ca-certificates/mozilla/*.crt"))
    return "".join(path.read_text().rstrip("\n") + "\n" for path in files)


def add_data(program: Program, folder: pathlib.Path) -> None:
    """For a system without them: see node/io/bundle.h."""
    shutil.copytree(program.root / "usr/share/zoneinfo", folder / "zoneinfo", symlinks=True,
                    ignore=shutil.ignore_patterns("localtime", "posix", "right"))
    (folder / "ca-certificates.crt").write_text(certificates(program.root))


def write(program: Program, dist: pathlib.Path) -> None:
    name = f"shoal-{program.version}-linux-{program.architecture}"
    stage = program.folder / "archive"
    shutil.rmtree(stage, ignore_errors=True)
    top = stage / "packed" / name
    add_program(program, stage, top)
    libraries = add_libraries(program, top / "lib/shoal")
    add_data(program, top / "share/shoal")
    licenses = top / "share/doc/shoal/licenses"
    bundled = [*libraries, "tzdata.zi", "update-ca-certificates"]
    program.write_licenses([program.owners[file] for file in bundled], licenses)
    shutil.copytree(program.root / "usr/share/common-licenses", licenses / "common-licenses")
    (dist / f"{name}.tar.gz").write_bytes(tarball.compress(tarball.pack(top.parent, {})))
