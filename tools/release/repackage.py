#!/usr/bin/env python3
"""Makes the packages for pip, npm, Go, Cargo and Maven from the release archives in a directory.

usage: repackage.py DIRECTORY VERSION

Each archive gives one wheel. The npm package has the binaries of all archives. The Maven artifact needs javac.
"""

from __future__ import annotations

import base64
import gzip
import hashlib
import io
import json
import subprocess
import sys
import tarfile
import tempfile
import zipfile
from pathlib import Path
from typing import NamedTuple

NAME = "gyre-sim"
SUMMARY = "Deterministic simulation testing for distributed systems"
LICENSE = "Apache-2.0"
MACHINES = {"amd64": "x86_64", "arm64": "aarch64"}
LIBRARIES = "share/gyre/libraries/workload/"
README = f"""# gyre

{SUMMARY}. gyre runs unmodified Linux programs in virtual time, injects faults, and replays
any failure from its seed.

    gyre new python workload    # or go, java, javascript, rust, typescript
    gyre sweep

`gyre doc manual` prints the directory of the manual.
"""


class File(NamedTuple):
    data: bytes
    mode: int = 0o644


Files = dict[str, File]


def text(content: str) -> File:
    return File(content.encode())


def read_archive(path: Path) -> Files:
    """Returns the regular files by their paths below the top directory."""
    files = {}
    with tarfile.open(path) as archive:
        for member in archive:
            name = member.name.partition("/")[2]
            stream = None if member.issym() else archive.extractfile(member)
            if stream is not None:
                files[name] = File(stream.read(), member.mode)
    return files


def below(directory: str, files: Files) -> Files:
    return {f"{directory}/{name}": file for name, file in files.items()}


def write_zip(path: Path, files: Files) -> None:
    with zipfile.ZipFile(path, "w") as archive:
        for name, file in files.items():
            entry = zipfile.ZipInfo(name)
            entry.external_attr = (0o100000 | file.mode) << 16
            archive.writestr(entry, file.data, zipfile.ZIP_DEFLATED)


def write_tar(path: Path, files: Files) -> None:
    stream = io.BytesIO()
    with tarfile.open(mode="w", fileobj=stream) as archive:
        for name, file in files.items():
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode, entry.mtime = len(file.data), file.mode, 1_000_000_000
            archive.addfile(entry, io.BytesIO(file.data))
    path.write_bytes(gzip.compress(stream.getvalue(), compresslevel=6, mtime=0))


def license_and_readme(release: Files) -> Files:
    return {"LICENSE": release["share/doc/gyre/LICENSE"], "README.md": text(README)}


def shared_data(release: Files) -> Files:
    return {name: file for name, file in release.items() if name.startswith("share/")}


def write_wheel(output: Path, version: str, machine: str, release: Files) -> None:
    stem = f"{NAME.replace('-', '_')}-{version}"
    platforms = [f"manylinux_2_17_{machine}", f"musllinux_1_1_{machine}"]  # A static binary runs with either C library.
    metadata = (f"Metadata-Version: 2.1\nName: {NAME}\nVersion: {version}\nSummary: {SUMMARY}\nLicense: {LICENSE}\n"
                f"Requires-Python: >=3.9\nDescription-Content-Type: text/markdown\n\n{README}")
    tags = "".join(f"Tag: py3-none-{platform}\n" for platform in platforms)
    files = {"gyre/__init__.py": release[LIBRARIES + "gyre.py"], "gyre/py.typed": text(""),
             f"{stem}.data/scripts/gyre": release["bin/gyre"], **below(f"{stem}.data/data", shared_data(release)),
             f"{stem}.dist-info/LICENSE": release["share/doc/gyre/LICENSE"], f"{stem}.dist-info/METADATA": text(metadata),
             f"{stem}.dist-info/WHEEL": text(f"Wheel-Version: 1.0\nGenerator: gyre\nRoot-Is-Purelib: false\n{tags}")}
    rows = [f"{name},sha256={base64.urlsafe_b64encode(hashlib.sha256(file.data).digest()).decode().rstrip('=')},{len(file.data)}\n"
            for name, file in files.items()]
    record = f"{stem}.dist-info/RECORD"
    write_zip(output / f"{stem}-py3-none-{'.'.join(platforms)}.whl", {**files, record: text(f"{''.join(rows)}{record},,\n")})


def write_npm_package(output: Path, version: str, releases: dict[str, Files]) -> None:
    release = next(iter(releases.values()))
    # Without "os" and "cpu", since those would make `npm install` fail for a project's developers on macOS.
    manifest = {"name": NAME, "version": version, "description": SUMMARY, "license": LICENSE, "type": "commonjs",
                "main": "gyre.js", "types": "gyre.d.ts", "bin": {"gyre": "bin/gyre"}, "engines": {"node": ">=26"}}
    files = {"package.json": text(json.dumps(manifest, indent=2) + "\n"), **license_and_readme(release),
             "gyre.js": release[LIBRARIES + "gyre.js"], "gyre.d.ts": release[LIBRARIES + "gyre.d.ts"],
             "bin/gyre": File(Path(__file__).with_name("npm-launcher").read_bytes(), 0o755),
             **{f"bin/gyre-{machine}": each["bin/gyre"] for machine, each in releases.items()}, **shared_data(release)}
    write_tar(output / f"{NAME}-{version}.tgz", below("package", files))


def write_go_module(output: Path, version: str, release: Files) -> None:
    source = release[LIBRARIES + "gyre.go"].data.replace(b"\n\npackage main\n", b"\npackage gyre\n")
    files = {"go.mod": text(f"module {NAME}\n\ngo 1.18\n"), "gyre.go": File(source), **license_and_readme(release)}
    write_zip(output / f"{NAME}-{version}-go.zip", below(NAME, files))


def write_crate(output: Path, version: str, release: Files) -> None:
    manifest = (f'[package]\nname = "{NAME}"\nversion = "{version}"\nedition = "2021"\nrust-version = "1.63"\n'
                f'description = "{SUMMARY}"\nlicense = "{LICENSE}"\n\n[lib]\nname = "gyre"\n')
    files = {"Cargo.toml": text(manifest), "src/lib.rs": release[LIBRARIES + "gyre.rs"], **license_and_readme(release)}
    write_tar(output / f"{NAME}-{version}.crate", below(f"{NAME}-{version}", files))


def write_maven_artifact(output: Path, version: str, release: Files) -> None:
    pom = text(f"""<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>{NAME}</groupId>
  <artifactId>{NAME}</artifactId>
  <version>{version}</version>
  <description>{SUMMARY}</description>
  <licenses><license><name>{LICENSE}</name></license></licenses>
</project>
""")
    source = release[LIBRARIES + "Gyre.java"]
    with tempfile.TemporaryDirectory() as scratch:
        Path(scratch, "Gyre.java").write_bytes(source.data)
        subprocess.run(["javac", "--release", "17", "-d", ".", "Gyre.java"], cwd=scratch, check=True)
        classes = {path.name: File(path.read_bytes()) for path in sorted(Path(scratch, "gyre").iterdir())}
    about = {"META-INF/MANIFEST.MF": text("Manifest-Version: 1.0\nAutomatic-Module-Name: gyre\n"),
             "META-INF/LICENSE": release["share/doc/gyre/LICENSE"], f"META-INF/maven/{NAME}/{NAME}/pom.xml": pom}
    write_zip(output / f"{NAME}-{version}.jar", {**about, **below("gyre", classes)})
    write_zip(output / f"{NAME}-{version}-sources.jar", {"gyre/Gyre.java": source})
    (output / f"{NAME}-{version}.pom").write_bytes(pom.data)


def main(output: Path, version: str) -> None:
    archives = {machine: output / f"gyre-{version}-{architecture}.tar.gz" for architecture, machine in MACHINES.items()}
    releases = {machine: read_archive(path) for machine, path in archives.items() if path.exists()}
    if not releases:
        sys.exit(f"{output} has no archive of gyre {version}. Run tools/release/package first.")
    for machine, release in releases.items():
        write_wheel(output, version, machine, release)
    write_npm_package(output, version, releases)
    for write in write_go_module, write_crate, write_maven_artifact:
        write(output, version, next(iter(releases.values())))


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(Path(sys.argv[1]), sys.argv[2])
