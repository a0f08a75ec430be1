"""Downloads the packages of a Debian release for any processor, and unpacks them into a folder.

Nothing is installed and no script of a package runs, so neither root nor an emulator is needed.
"""

import dataclasses
import os
import pathlib
import re
import shutil
import subprocess
from collections.abc import Iterable

PACKAGING = pathlib.Path(__file__).resolve().parents[1]
LISTS = "var/lib/dpkg/info"


def output(*command: str | pathlib.Path) -> str:
    return subprocess.check_output(command, encoding="utf-8", env={**os.environ, "LC_ALL": "C"})


def sources(suite: str) -> tuple[str, str]:
    """The package sources of a Debian release or its backports: a file name and its text.

    They name this machine's mirrors of Debian, and Debian's own server where it has none.
    """

    def entry(label: str, suites: str) -> str:
        mirrors = output("apt-get", "indextargets", "--format", "$(REPO_URI)", f"Label: {label}")
        uris = [line for line in mirrors.splitlines() if not line.startswith("cdrom:")]
        uri = [*uris, f"http://deb.debian.org/{label.lower()}/"][0]
        return (f"Types: deb\nURIs: {uri}\nSuites: {suites}\nComponents: main\n"
                "Signed-By: /usr/share/keyrings/debian-archive-keyring.gpg\n")

    release = suite.removesuffix("-backports")
    suites = " ".join(dict.fromkeys([release, f"{release}-updates", suite]))
    return "debian.sources", "\n".join([entry("Debian", suites),
                                        entry("Debian-Security", f"{release}-security")])


def build_dependencies() -> list[str]:
    """The libraries and scripts that install-packages lists for a build."""
    table = (PACKAGING / "install-packages").read_text()
    return re.findall(r"^(?:build|web) +(\S+-dev|node-\S+)", table, re.MULTILINE)


@dataclasses.dataclass(frozen=True)
class Package:
    name: str
    version: str
    file: pathlib.Path

    def control(self) -> str:
        return output("dpkg-deb", "--field", self.file)

    def source(self) -> str:
        """Name and version of the source package."""
        return output("dpkg-deb", "--show", "--showformat=${source:Package} ${source:Version}",
                      self.file)


class Mirror:
    """An apt with its own state in a folder, which keeps the downloaded packages."""

    def __init__(self, folder: pathlib.Path, suite: str, architecture: str) -> None:
        self.folder = folder
        for part in ["lists/partial", "archives/partial", "sources"]:
            (folder / part).mkdir(parents=True, exist_ok=True)
        name, text = sources(suite)
        (folder / "sources" / name).write_text(text)
        (folder / "status").touch()
        (folder / "apt.conf").write_text(f"""
            #clear APT::Architectures;
            #clear APT::Default-Release;
            #clear APT::Update::Post-Invoke;
            #clear APT::Update::Post-Invoke-Success;
            #clear Acquire::IndexTargets::deb::DEP-11;
            APT {{ Architecture "{architecture}"; Architectures "{architecture}";
                   Install-Recommends "false"; Sandbox::User "root"; }};
            Acquire::Languages "none";
            Dir {{ State "{folder}"; State::status "{folder}/status";
                   Cache "{folder}"; Cache::pkgcache "pkgcache.bin";
                   Etc::SourceList "/dev/null"; Etc::SourceParts "{folder}/sources";
                   Etc::Preferences "/dev/null"; Etc::PreferencesParts "/dev/null"; }};
        """)
        try:
            self.apt("update", "--error-on=any")
        except subprocess.CalledProcessError:
            if not any(folder.glob("lists/*_Packages*")):
                raise
            print(f"warning: the package lists of {suite} cannot be updated, so the packages are "
                  "those of the last run, and may lack security updates", flush=True)

    def apt(self, *arguments: str) -> str:
        return output("apt-get", "-qq", "-c", self.folder / "apt.conf", *arguments)

    def download(self, names: Iterable[str]) -> list[Package]:
        """The packages and all that they depend on."""
        names = list(names)
        self.apt("install", "--download-only", *names)
        plan = self.apt("install", "--simulate", *names)
        return [
            Package(name, version,
                    next(self.folder.glob(f"archives/{name}_{version.replace(':', '%3a')}_*.deb")))
            for name, version in sorted(re.findall(r"^Inst (\S+) \((\S+)", plan, re.MULTILINE))
        ]


def unpack(packages: list[Package], root: pathlib.Path) -> bool:
    """Makes root a folder with the files of the packages. False if it is that already."""
    stamp = root.with_suffix(".packages")
    names = "".join(f"{package.file.name}\n" for package in packages)
    if root.exists() and stamp.exists() and stamp.read_text() == names:
        return False
    stamp.unlink(missing_ok=True)
    shutil.rmtree(root, ignore_errors=True)
    for merged in ["bin", "lib", "lib64", "sbin"]:
        (root / "usr" / merged).mkdir(parents=True)
        (root / merged).symlink_to(f"usr/{merged}")
    lists = root / LISTS
    lists.mkdir(parents=True)
    for package in packages:
        (lists / f"{package.name}.list").write_text(extract(package.file, root))
    # Outside a chroot, an absolute link would lead to the files of this machine.
    for link in root.rglob("*"):
        if link.is_symlink() and (target := link.readlink()).is_absolute():
            link.unlink()
            link.symlink_to(os.path.relpath(root / target.relative_to("/"), link.parent))
    stamp.write_text(names)
    return True


def extract(package: pathlib.Path, root: pathlib.Path) -> str:
    """Returns the paths of the files, one in each line."""
    with subprocess.Popen(["dpkg-deb", "--fsys-tarfile", package], stdout=subprocess.PIPE) as files:
        return subprocess.check_output(
            ["tar", "-xvp", "-C", root, "--keep-directory-symlink", "--no-same-owner"],
            stdin=files.stdout, encoding="utf-8")


def owners(packages: list[Package], root: pathlib.Path) -> dict[str, Package]:
    """The package of each file name in root."""
    return {
        os.path.basename(path): package
        for package in packages
        for path in (root / LISTS / f"{package.name}.list").read_text().splitlines()
    }
