"""Writes the container image as an OCI archive (OCI Image Format Specification 1.1).

Like the image of the Dockerfile, it is the Debian package on Debian 12, and it takes its settings
from that file. Of Debian it has only what the package needs, a shell, and the basic commands.

umoci cannot write this image. It knows only the settings of the OCI format, so it has no option for
the health check, and drops one that an image has. It also writes no manifest.json for Docker.
"""

import hashlib
import json
import os
import pathlib
import re
import shlex
import shutil
import time
from typing import Any

import tarball
from archive import certificates
from mirror import PACKAGING, Package, extract, unpack
from program import DATA, Program, needed_by

TOOLS = ["coreutils", "dash"]
MEDIA = "application/vnd.oci.image"
PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
NANOSECONDS = {"s": 10**9, "m": 60 * 10**9}

Json = dict[str, Any]


def health_check(text: str) -> Json:
    """Docker's extension of the format."""
    options, command = text.split("CMD ", 1)
    check: Json = {"Test": ["CMD", *json.loads(command)]}
    for name, number, unit in re.findall(r"--([a-z-]+)=(\d+)([sm])\b", options):
        check[name.title().replace("-", "")] = int(number) * NANOSECONDS[unit]
    return check


def read_settings() -> Json:
    """What the Dockerfile sets, from its instruction USER on."""
    text = (PACKAGING / "Dockerfile").read_text().replace("\\\n", "")
    settings: Json = {"Env": [PATH]}
    for name, rest in re.findall(r"^([A-Z]+) (.*)", text[text.index("\nUSER "):], re.MULTILINE):
        match name:
            case "USER":
                settings["User"] = rest
            case "ENV":
                settings["Env"] += shlex.split(rest)
            case "VOLUME":
                settings["Volumes"] = {path: {} for path in rest.split()}
            case "EXPOSE":
                settings["ExposedPorts"] = {port: {} for port in rest.split()}
            case "STOPSIGNAL":
                settings["StopSignal"] = rest
            case "HEALTHCHECK":
                settings["Healthcheck"] = health_check(rest)
            case "ENTRYPOINT" | "CMD":
                settings[name.title()] = json.loads(rest)
            case _:
                raise SystemExit(f"release: {name} of the Dockerfile is not supported after USER")
    return settings


def unpack_files(program: Program, package: pathlib.Path, root: pathlib.Path) -> None:
    libraries = {program.owners[name].name for name in needed_by(program.file)}
    packages = program.mirror.download([*libraries, *DATA, *TOOLS])
    shutil.rmtree(root, ignore_errors=True)
    unpack(packages, root)
    extract(package, root)
    for unused in ["info", "locale", "man"]:
        shutil.rmtree(root / "usr/share" / unused)
    (root / "etc/ssl/certs/ca-certificates.crt").write_text(certificates(root))
    # Scanners for vulnerabilities read this list.
    (root / "var/lib/dpkg/status").write_text("".join(
        f"{one.control().rstrip()}\nStatus: install ok installed\n\n"
        for one in [*packages, Package("shoal", program.version, package)]))


def make_layer(root: pathlib.Path, settings: Json) -> bytes:
    """Adds the user and its data directory."""
    user, group = map(int, settings["User"].split(":"))
    (data,) = settings["Volumes"]
    (root / "etc/passwd").write_text(
        f"root:*:0:0:root:/root:/bin/sh\nshoal:*:{user}:{group}::{data}:/usr/sbin/nologin\n")
    (root / "etc/group").write_text(f"root:*:0:\nshoal:*:{group}:\n")
    (root / data.lstrip("/")).mkdir(mode=0o700)
    return tarball.pack(root, {data.lstrip("/"): (user, group)})


def add_blob(layout: pathlib.Path, kind: str, content: bytes | Json) -> Json:
    """Returns its descriptor."""
    data = content if isinstance(content, bytes) else json.dumps(content).encode()
    digest = hashlib.sha256(data).hexdigest()
    (layout / "blobs/sha256" / digest).write_bytes(data)
    return {"mediaType": f"{MEDIA}.{kind}", "digest": f"sha256:{digest}", "size": len(data)}


def path_of(descriptor: Json) -> str:
    return f"blobs/{descriptor['digest'].replace(':', '/')}"


def write(program: Program, package: pathlib.Path, dist: pathlib.Path) -> None:
    root, layout = program.folder / "image", program.folder / "layout"
    settings = read_settings()
    unpack_files(program, package, root)
    layer = make_layer(root, settings)
    shutil.rmtree(layout, ignore_errors=True)
    (layout / "blobs/sha256").mkdir(parents=True)
    platform = {"architecture": program.architecture, "os": "linux"}
    created = time.gmtime(int(os.environ["SOURCE_DATE_EPOCH"]))
    config = add_blob(layout, "config.v1+json", {
        **platform,
        "created": time.strftime("%Y-%m-%dT%H:%M:%SZ", created),
        "config": settings,
        "rootfs": {"type": "layers", "diff_ids": [f"sha256:{hashlib.sha256(layer).hexdigest()}"]},
    })
    packed = add_blob(layout, "layer.v1.tar+gzip", tarball.compress(layer))
    manifest = add_blob(layout, "manifest.v1+json", {
        "schemaVersion": 2,
        "mediaType": f"{MEDIA}.manifest.v1+json",
        "config": config,
        "layers": [packed],
    })
    # `podman load` names the image after the first, `docker load` after the second.
    names = {"org.opencontainers.image.ref.name": f"shoal:{program.version}",
             "io.containerd.image.name": f"docker.io/library/shoal:{program.version}"}
    (layout / "index.json").write_text(json.dumps({
        "schemaVersion": 2,
        "mediaType": f"{MEDIA}.index.v1+json",
        "manifests": [{**manifest, "platform": platform, "annotations": names}],
    }))
    (layout / "oci-layout").write_text('{"imageLayoutVersion":"1.0.0"}')
    # For `docker load` without the containerd image store, which reads only this file.
    (layout / "manifest.json").write_text(json.dumps([{
        "Config": path_of(config),
        "RepoTags": [f"shoal:{program.version}"],
        "Layers": [path_of(packed)],
    }]))
    name = f"shoal-{program.version}-image-{program.architecture}.oci.tar"
    (dist / name).write_bytes(tarball.pack(layout, {}))
