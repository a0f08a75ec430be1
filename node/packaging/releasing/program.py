"""Builds the programs and the Debian packages for one processor.

Whatever this machine runs, the compiler is that of tools.py. The libraries are those of Debian 12,
so that the result also runs on later releases. Package, archive and image contain the same program.
"""

import pathlib
import re
import shutil
import subprocess
from collections.abc import Iterable

from mirror import PACKAGING, Mirror, Package, build_dependencies, output, owners, unpack
from tools import GCC_SUITE, provide_gcc

TOP = PACKAGING.parents[1]
SUITE = "bookworm"
PROCESSORS = {"amd64": "x86_64", "arm64": "aarch64"}
# Linked statically, because Debian 13 has them under other names. It provides the old names of
# all others: libcurl4t64 provides libcurl4.
STATIC = ["libminiupnpc", "libmsgpackc", "libsecp256k1"]
COMPILER = "compiler"  # a file beside the licences
# For the archive.
DATA = ["base-files", "ca-certificates", "tzdata"]


def find(pattern: str, path: pathlib.Path) -> str:
    found = re.search(pattern, path.read_text(), re.MULTILINE)
    assert found is not None, f"{path} lacks {pattern}"
    return found[1]


def version_in(cmake_lists: str) -> str:
    (version,) = re.findall(r"^project\(shoal VERSION (\S+)", cmake_lists, re.MULTILINE)
    return str(version)


def needed_by(binary: pathlib.Path) -> list[str]:
    """The file names of the shared libraries that a program or library loads itself."""
    return re.findall(r"\(NEEDED\).*\[(.*)\]", output("readelf", "--dynamic", binary))


class Program:
    def __init__(self, architecture: str) -> None:
        self.architecture = architecture
        self.version = version_in((TOP / "CMakeLists.txt").read_text())
        self.folder = TOP / "build/dist-work" / architecture
        self.tree = self.folder / "build"
        self.file = self.tree / "bin/shoal"
        self.testnet_files = [self.tree / "bin/devchain", self.tree / "bin/miner"]
        self.root = self.folder / "root"
        self.libraries = self.root / f"usr/lib/{PROCESSORS[architecture]}-linux-gnu"
        self.mirror = Mirror(self.folder / "apt", SUITE, architecture)
        self.packages = self.mirror.download([*build_dependencies(), *DATA])
        self.compiler = (f"Built with these packages of Debian {GCC_SUITE}:\n"
                         f"{provide_gcc(PROCESSORS[architecture])}")
        # Debian's files keep their old dates, so ninja would miss a changed library or compiler.
        last = self.folder / "licenses" / COMPILER
        is_same_compiler = last.exists() and last.read_text() == self.compiler
        if unpack(self.packages, self.root) or not is_same_compiler:
            shutil.rmtree(self.tree, ignore_errors=True)
        self.owners = owners(self.packages, self.root)

    def build(self) -> None:
        for name in STATIC:
            (self.libraries / f"{name}.so").unlink(missing_ok=True)
        licenses = self.folder / "licenses"
        shutil.rmtree(licenses, ignore_errors=True)
        scripts = [package for package in self.packages if package.name.startswith("node-")]
        self.write_licenses([*scripts, *(self.owners[f"{name}.a"] for name in STATIC)], licenses)
        (licenses / COMPILER).write_text(self.compiler)
        variables = {
            "CMAKE_SYSROOT": self.root,
            "CMAKE_SYSTEM_PROCESSOR": PROCESSORS[self.architecture],
            "SHOAL_D3_PATH": self.root / "usr/share/nodejs",
            "SHOAL_QRCODE_PATH": self.root / "usr/share/nodejs/qrcode-generator",
            "SHOAL_LICENSES": licenses,
        }
        output("cmake", "-S", TOP, "-B", self.tree, "--preset", "dist",
               *(f"-D{name}={value}" for name, value in variables.items()))
        subprocess.run(["cmake", "--build", self.tree, "--target", "extras", "testnet_extras"],
                       check=True)

    def write_licenses(self, packages: Iterable[Package], folder: pathlib.Path) -> None:
        """One file for each source package, with its version."""
        folder.mkdir(parents=True, exist_ok=True)
        for package in packages:
            name, version = package.source().split()
            text = (self.root / "usr/share/doc" / package.name / "copyright").read_bytes()
            head = f"From the source package {name} {version} of Debian 12.\n\n"
            (folder / f"{name}.txt").write_bytes(head.encode() + text)

    def dependencies(self, config: pathlib.Path, files: list[pathlib.Path]) -> str:
        """The field Depends. dpkg-shlibdeps would look at the libraries of this machine."""
        libraries = {self.owners[name] for file in files for name in needed_by(file)}
        others = find(r'CPACK_DEBIAN_PACKAGE_DEPENDS\s+"(.*)"', config)
        # Two numbers of the version: the updates of a Debian release change no interface.
        wanted = [f"{one.name} (>= {'.'.join(re.split('[.-]', one.version)[:2])})"
                  for one in libraries]
        return ", ".join([others, *sorted(wanted)])

    def write_package(self, name: str, dist: pathlib.Path) -> pathlib.Path:
        config, files = {
            "shoal": (self.tree / "CPackConfig.cmake", [self.file]),
            "shoal-testnet": (self.tree / "CPackTestnet.cmake", self.testnet_files),
        }[name]
        output("cpack", "--config", config, "-B", self.folder,
               "-D", "CPACK_DEBIAN_PACKAGE_SHLIBDEPS=OFF",
               "-D", f"CPACK_DEBIAN_PACKAGE_ARCHITECTURE={self.architecture}",
               "-D", f"CPACK_DEBIAN_PACKAGE_DEPENDS={self.dependencies(config, files)}")
        return (self.folder / f"{name}.deb").rename(
            dist / f"{name}_{self.version}_{self.architecture}.deb")
