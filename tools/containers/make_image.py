#!/usr/bin/env python3
"""Makes container images for tests, without Docker or Podman.

    from make_image import Image, Layer, busybox, save
    save("kv.tar", Image("kv:1", [busybox(), Layer({"/kv": b"#!/bin/sh\\n..."})], {"Entrypoint": ["/kv"]}))

usage: make_image.py ARCHIVE NAME [FOLDER [CONFIG]]
  Writes the image NAME to ARCHIVE, in the format of `docker save`. The image contains the files of FOLDER, or
  busybox if there is no FOLDER. CONFIG is JSON, such as '{"Cmd": ["/bin/server"]}'.
"""

import gzip
import hashlib
import io
import json
import os
import platform
import subprocess
import sys
import tarfile
from dataclasses import dataclass, field
from typing import Any, Callable, Mapping, Optional, Sequence, Union

ARCHITECTURE = {"aarch64": "arm64", "x86_64": "amd64"}.get(platform.machine(), platform.machine())
TIME = 1700000000


@dataclass(frozen=True)
class File:
    """A file of a layer. `link` makes it a symbolic link, or with `hard` another name of that file."""
    content: bytes = b""
    mode: int = 0o644
    user: int = 0
    group: int = 0
    link: str = ""
    hard: bool = False
    directory: bool = False
    device: bool = False
    time: float = TIME


@dataclass(frozen=True)
class Layer:
    """Files by their paths; bytes alone are an executable file, a text alone is a symbolic link."""
    files: Mapping[str, Union[File, bytes, str]]

    def tar(self) -> bytes:
        out = io.BytesIO()
        with tarfile.open(fileobj=out, mode="w", format=tarfile.PAX_FORMAT) as archive:
            for path, value in self.files.items():
                file = value
                if isinstance(file, bytes):
                    file = File(file, 0o755)
                elif isinstance(file, str):
                    file = File(link=file)
                # A path that begins otherwise is written as it is: for archives that are wrong.
                entry = tarfile.TarInfo(path[1:] if path.startswith("/") and path != "/" else path)
                entry.mode, entry.uid, entry.gid = file.mode, file.user, file.group
                entry.mtime = file.time  # type: ignore[assignment]  # fractions are written, too
                entry.size = len(file.content)
                entry.linkname = file.link
                if file.directory:
                    entry.type = tarfile.DIRTYPE
                elif file.device:
                    entry.type = tarfile.CHRTYPE
                elif file.link:
                    entry.type = tarfile.LNKTYPE if file.hard else tarfile.SYMTYPE
                archive.addfile(entry, io.BytesIO(file.content))
        return out.getvalue()


@dataclass(frozen=True)
class Image:
    """`config` is what the image says of its containers: Cmd, Entrypoint, Env, ..."""
    name: str
    layers: Sequence[Layer]
    config: Mapping[str, Any] = field(default_factory=dict)
    architecture: str = ARCHITECTURE


def folder(path: str) -> Layer:
    """A layer with the files of a folder, which belong to root there."""
    files: dict[str, Union[File, bytes, str]] = {}
    for above, folders, names in os.walk(path):
        for name in sorted(folders + names):
            whole = os.path.join(above, name)
            inside = "/" + os.path.relpath(whole, path)
            mode = os.lstat(whole).st_mode & 0o7777
            if os.path.islink(whole):
                files[inside] = os.readlink(whole)
            elif os.path.isdir(whole):
                files[inside] = File(mode=mode, directory=True)
            else:
                with open(whole, "rb") as file:
                    files[inside] = File(file.read(), mode)
    return Layer(files)


def busybox() -> Layer:
    """A shell and the usual programs, from Debian's busybox-static, with users and a place for temporary files."""
    program = "/bin/busybox"
    with open(program, "rb") as file:
        files: dict[str, Union[File, bytes, str]] = {program: file.read()}
    listed = subprocess.run([program, "--list-full"], capture_output=True, text=True, check=True).stdout.split()
    files.update({"/" + path: program for path in listed if "/" + path != program})
    files["/etc/passwd"] = File(b"root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/:/bin/false\n")
    files["/etc/group"] = File(b"root:x:0:\nnogroup:x:65534:\n")
    files["/root"] = File(mode=0o700, directory=True)
    files["/tmp"] = File(mode=0o1777, directory=True)
    return Layer(files)


def digits(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()


def config_of(image: Image, layers: Sequence[bytes]) -> bytes:
    return json.dumps({
        "architecture": image.architecture, "os": "linux", "config": dict(image.config),
        "rootfs": {"type": "layers", "diff_ids": ["sha256:" + digits(layer) for layer in layers]},
    }).encode()


def docker_files(images: Sequence[Image]) -> dict[str, bytes]:
    """The files of an archive of `docker save` before Docker 25, and of `podman save`."""
    files: dict[str, bytes] = {}
    manifests = []
    for image in images:
        layers = [layer.tar() for layer in image.layers]
        config = config_of(image, layers)
        paths = [digits(layer) + "/layer.tar" for layer in layers]
        files.update(zip(paths, layers))
        files[digits(config) + ".json"] = config
        manifests.append({"Config": digits(config) + ".json", "RepoTags": [image.name] if image.name else None, "Layers": paths})
    return {**files, "manifest.json": json.dumps(manifests).encode()}


def oci_files(images: Sequence[Image], compress: Callable[[bytes], bytes] = gzip.compress,
              with_manifest: bool = False) -> dict[str, bytes]:
    """The files of an OCI layout; with the manifest those of `docker save` since Docker 25."""
    files = {"oci-layout": b'{"imageLayoutVersion": "1.0.0"}'}

    def blob(content: bytes, kind: str) -> dict[str, Any]:
        files["blobs/sha256/" + digits(content)] = content
        return {"mediaType": f"application/vnd.oci.image.{kind}+json", "digest": "sha256:" + digits(content), "size": len(content)}

    index, manifests = [], []
    for image in images:
        plain = [layer.tar() for layer in image.layers]
        layers = [blob(compress(layer), "layer.v1.tar") for layer in plain]
        config = blob(config_of(image, plain), "config.v1")
        manifest = blob(json.dumps({"schemaVersion": 2, "config": config, "layers": layers}).encode(), "manifest.v1")
        index.append({**manifest, "platform": {"architecture": image.architecture, "os": "linux"},
                      "annotations": {"io.containerd.image.name": image.name}})
        manifests.append({"Config": "blobs/sha256/" + config["digest"][7:], "RepoTags": [image.name],
                          "Layers": ["blobs/sha256/" + layer["digest"][7:] for layer in layers]})
    files["index.json"] = json.dumps({"schemaVersion": 2, "manifests": index}).encode()
    if with_manifest:
        files["manifest.json"] = json.dumps(manifests).encode()
    return files


def pack(files: Mapping[str, Union[File, bytes]]) -> bytes:
    """One archive of all files."""
    return Layer({"/" + name: file if isinstance(file, File) else File(file) for name, file in files.items()}).tar()


def save(path: str, *images: Image) -> None:
    """Writes an archive as `docker save` does."""
    with open(path, "wb") as file:
        file.write(pack(docker_files(images)))


def main(words: Sequence[str]) -> Optional[str]:
    if len(words) not in (2, 3, 4):
        return __doc__
    layer = busybox() if len(words) == 2 else folder(words[2])
    save(words[0], Image(words[1], [layer], json.loads(words[3]) if len(words) == 4 else {}))
    return None


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
