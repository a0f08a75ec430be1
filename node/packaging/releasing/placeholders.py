"""The places that say that shoal is unpublished, and the command `prepare` of
node/packaging/publish, which fills in the project's address and its maintainer."""

import re
import sys
import unicodedata
from typing import NamedTuple

from command import fail, run_command, write_all
from program import TOP

CONTACT_FILE = "node/packaging/CMakeLists.txt"
CONTACT = r'(?<=^set\(SHOAL_CONTACT ").*(?="\)$)'
STORE_FILES = ["node/packaging/umbrel/shoal-bitcoin/umbrel-app.yml",
               "node/packaging/umbrel/shoal-bitcoincash/umbrel-app.yml",
               "node/packaging/start9/startos/manifest/index.ts"]
NO_ADDRESS = "https://shoal.example"
# These also find a placeholder that has been reworded, or added to another page.
SIGNS = (r"@shoal\.invalid|https://shoal\.example[/\w]*|no\s+downloads\s+yet"
         r"|not\s+published\s+anywhere|no\s+public\s+(repository|bug\s+tracker)"
         r"|person\s+who\s+gave\s+you")
# Longer values would make lines that are too long for the linters.
ADDRESS_MAX = 80
MAINTAINER_MAX = 79
# CMake and CPack would interpret others, such as the quote, the semicolon and the dollar sign.
NAME_PUNCTUATION = " .,'\u2019-()&+_"


class Passage(NamedTuple):
    path: str
    old: str  # its lines may be wrapped differently
    new: str  # a link has a line of its own, because the address may be long

    def pattern(self) -> str:
        return r"\s+".join(map(re.escape, self.old.split()))


# A pattern in place of VERSION would also match an earlier download in the same folder.
PASSAGES = [
    Passage(
        "README.md",
        """There are no downloads yet. On 64-bit Debian 12 or 13, build the package in this folder:
        node/packaging/build-package # installs missing tools; takes a few minutes
        sudo apt install ./build/package/shoal.deb""",
        "On 64-bit Debian 12 or 13, download the package from the\n"
        "[latest release]({address}/releases/latest).\n"
        "For a Raspberry Pi, take `arm64` instead of `amd64`. Then run, with the number in the\n"
        "file's name for `VERSION`:\n\n"
        "    sudo apt install ./shoal_VERSION_amd64.deb"),
    Passage(
        "docs/start/install.md",
        """There are no downloads yet, so you build shoal from your copy of its source code. Work in
        the *source folder*, which contains `CMakeLists.txt` and the README. The build installs any
        missing tools with sudo, downloads a [newer compiler](../reference/platforms.md#compiler) if
        necessary, and takes a few minutes. For the archive or the container, first
        [build the release files](../reference/platforms.md#release-files). Replace `VERSION` below
        with the number in their names.""",
        "Download the file for your system from the\n"
        "[latest release]({address}/releases/latest),\n"
        "and work in the folder where you have saved it. Replace `VERSION` below with the number\n"
        "in its name. For a Raspberry Pi or another ARM\n"
        "machine, take the file with `arm64` instead of `amd64`."),
    Passage(
        "docs/start/install.md",
        "run: ```sh node/packaging/build-package sudo apt install ./build/package/shoal.deb",
        "run:\n\n```sh\nsudo apt install ./shoal_VERSION_amd64.deb"),
    Passage(
        "docs/start/install.md",
        """have. If you build the release files yourself, do so on Debian or Ubuntu, and run these
        commands in `build/dist/`:""",
        "have:"),
    Passage(
        "docs/reference/platforms.md",
        "Releases are not published anywhere yet.",
        "Download these files from the\n"
        "[latest release]({address}/releases/latest).\n"
        "The source code is in the\n"
        "[repository]({address})."),
    Passage(
        "docs/help/fault-report.md",
        """shoal has no public bug tracker yet, so send the file to the person who gave you your
        copy.""",
        "Attach the file to a new issue in the\n"
        "[bug tracker]({address}/issues)."),
    Passage(
        ".github/SECURITY.md",
        """shoal has no public repository or contact address yet. Until it does, report in private
        to the person who gave you your copy.""",
        "Open the repository's\n"
        "[Security tab]({address}/security)\n"
        "and choose **Report a vulnerability**. The report is private. If that button is missing,\n"
        "open an issue that asks the maintainers to turn it on, and leave out all details."),
    Passage(
        "docs/development/releasing.md",
        "The workflows have not run on GitHub yet.",
        "Their results are on the repository's\n"
        "[Actions tab]({address}/actions)."),
]
PATHS = list(dict.fromkeys([CONTACT_FILE, *STORE_FILES, *(each.path for each in PASSAGES)]))


def placeholders_in(path: str, text: str) -> list[str]:
    """The first words of each."""
    patterns = [*(each.pattern() for each in PASSAGES if each.path == path), SIGNS]
    return [" ".join(match[0].split()[:8]) for match in re.finditer("|".join(patterns), text)]


def unquoted(text: str) -> str:
    text = text.strip()
    is_quoted = text[:1] + text[-1:] in ('""', "''", "\u201c\u201d", "\u2018\u2019")
    return text[1:-1].strip() if is_quoted else text


def read_address(text: str) -> str:
    """Accepts the address of the repository's page, and those that git clones from."""
    match = re.fullmatch(r"(?:https?://|ssh://)?(?:[^@/\s]+@)?(?:www\.)?github\.com[:/]"
                         r"([a-z0-9][\w-]*/[\w.-]*?[\w-])(?:\.git)?/*",
                         unquoted(text), re.IGNORECASE | re.ASCII)
    if match is None:
        fail("the first argument must be the address of a repository on GitHub, "
             "as https://github.com/OWNER/NAME or git@github.com:OWNER/NAME.git")
    if match[1].upper() == "OWNER/NAME":
        fail(f"{match[1]} is a placeholder: give the address of your repository")
    address = f"https://github.com/{match[1]}"
    if len(address) > ADDRESS_MAX:
        fail(f"the address has more than {ADDRESS_MAX} characters: use a shorter name")
    return address


def read_maintainer(text: str) -> str:
    match = re.fullmatch(r"([^<>]*)<([^<>]*)>", unquoted(unicodedata.normalize("NFC", text)))
    name = " ".join(unquoted(match[1]).split()) if match else ""
    if match is None or not name:
        fail('the maintainer must be a name and a mail address, as "Ada Lovelace <ada@host.org>"')
    for character in name:
        if unicodedata.category(character) == "Cs":
            fail("the maintainer's name is not in UTF-8: change the terminal's encoding")
        if unicodedata.category(character)[0] not in "LMN" and character not in NAME_PUNCTUATION:
            fail(f"the package cannot have {character!r} in its maintainer's name: leave it out")
    mail = match[2].strip().removeprefix("mailto:")
    if not re.fullmatch(r"[\w.+'=-]+@[\w-]+(\.[\w-]+)+", mail, re.ASCII):
        fail(f"{mail!r} is not a mail address in ASCII, such as ada@host.org")
    if mail.lower().endswith(".invalid"):
        fail(f"{mail} is a placeholder: give an address that receives mail")
    maintainer = f"{name} <{mail}>"
    if len(maintainer) > MAINTAINER_MAX:
        fail(f"the maintainer has more than {MAINTAINER_MAX} characters: use a shorter name")
    return maintainer


def fill_in(texts: dict[str, str], address: str, maintainer: str) -> dict[str, str]:
    """After the first run, the pages may be reworded, and only the two values are replaced."""
    earlier = re.search(r"^repo: (https://github\.com/\S+)$", texts[STORE_FILES[0]], re.MULTILINE)
    texts = dict(texts)
    if earlier:
        pattern = rf"{re.escape(earlier[1])}(?!\.?[\w-])"
        texts = {path: re.sub(pattern, address, text) for path, text in texts.items()}
    for passage in PASSAGES:
        new = passage.new.format(address=address)
        texts[passage.path], count = re.subn(passage.pattern(), new, texts[passage.path])
        if count == 0 and not earlier:
            fail(f'{passage.path} lacks the passage "{" ".join(passage.old.split()[:8])} ...": '
                 "restore it, or change it in node/packaging/releasing/placeholders.py too")
    for path in STORE_FILES:
        text = texts[path].replace(f"{NO_ADDRESS}/support", f"{address}/issues")
        text = text.replace(f"{NO_ADDRESS}/raw/", f"{address}/raw/")
        texts[path] = re.sub(rf"{re.escape(NO_ADDRESS)}[/\w]*", address, text)
    texts[CONTACT_FILE], count = re.subn(CONTACT, maintainer, texts[CONTACT_FILE],
                                         flags=re.MULTILINE)
    if count != 1:
        fail(f"{CONTACT_FILE} must set SHOAL_CONTACT once, in one line")
    return texts


def prepare(repository: str, contact: str) -> None:
    address, maintainer = read_address(repository), read_maintainer(contact)
    old = {path: (TOP / path).read_text(encoding="utf-8") for path in PATHS}
    changed = {path: text for path, text in fill_in(old, address, maintainer).items()
               if text != old[path]}
    write_all(changed)
    print(f"repository: {address}\nmaintainer: {maintainer}")
    print("\n    ".join(["Read and commit these changed files:", *changed]) if changed
          else "The files have these values already.")


if __name__ == "__main__":
    run_command(prepare, *sys.argv[1:])
