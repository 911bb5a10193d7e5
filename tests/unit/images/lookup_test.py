"""Which image a reference means, with mock engines: rebuilt images, added archives and pinned digests."""

import json
import os
import unittest

from golden import Message
from store_case import FIND_IMAGE, GYRE, SMALL, StoreTest  # also puts make_image on the path
from make_image import Image, Layer, config_of, digits, docker_files, oci_files, pack, save


class EngineTest(StoreTest):
    def install(self, engine: str, script: str) -> None:
        path = os.path.join(self.path, engine)
        self.write("path/" + engine, f"#!/bin/sh\necho \"$2 ${{5:-$3}}\" >> {self.place}/asked\n{script}\n".encode())
        os.chmod(path, 0o755)

    def provide(self, archive: bytes, image_id: str = "", engine: str = "docker") -> None:
        """Installs an engine that has this image under any name. Without an id it cannot inspect the image."""
        self.write("engine.tar", archive)
        inspect = f"echo {image_id}" if image_id else "exit 1"
        self.install(engine, f"case $2 in inspect) {inspect};; save) exec /bin/cat {self.place}/engine.tar;; esac")

    def asked(self) -> list[str]:
        """The engine's commands since the last call."""
        lines = self.read(self.place + "/asked").splitlines()
        self.write("asked", b"")
        return lines

    def program(self, *words: str) -> str:
        """The content of /bin/kv in the image that is found last, and any note about it."""
        root, _, note = self.run_program(FIND_IMAGE, *words).stdout.rstrip("\n").partition("\n")
        return (self.read(root + "/bin/kv") + " " + note).strip() if root.startswith("/") else root


def version(text: str, name: str = "kv:1") -> Image:
    return Image(name, [Layer({"/bin/kv": text.encode()})])


def id_of(image: Image) -> str:
    return "sha256:" + digits(config_of(image, [layer.tar() for layer in image.layers]))


class Rebuilds(EngineTest):
    def build(self, text: str) -> None:
        self.provide(pack(docker_files([version(text)])), id_of(version(text)))

    def test_a_rebuilt_image_is_used_at_once(self) -> None:
        self.build("old")
        self.assertEqual((self.program("kv:1", "kv:1"), self.asked()), ("old", ["inspect kv:1", "save kv:1"]))
        self.assertEqual((self.program("docker.io/library/kv:1"), self.asked()), ("old", ["inspect kv:1"]))
        self.build("new")
        self.assertEqual((self.program("kv:1"), self.asked()), ("new", ["inspect kv:1", "save kv:1"]))
        # A stored run finds its image by digest.
        self.assertEqual((self.program(id_of(version("old"))), self.asked()), ("old", []))
        self.build("old")
        self.assertEqual((self.program("kv:1"), self.asked()), ("old", ["inspect kv:1"]))
        self.install("docker", "echo 'Cannot connect to the Docker daemon' >&2; exit 1")
        self.assertEqual(self.program("kv:1"), "old")

    def test_each_kind_of_id_saves_an_image_once(self) -> None:
        layout = oci_files([version("containerd")])
        kinds = (("podman", "podman", pack(docker_files([version("podman", "localhost/kv:1")])), id_of(version("podman"))[7:]),
                 ("docker", "containerd", pack(layout), json.loads(layout["index.json"])["manifests"][0]["digest"]),
                 ("docker", "unlisted", pack(docker_files([version("unlisted")])), "sha256:" + "c" * 64))
        for engine, text, archive, image_id in kinds:
            self.provide(archive, image_id, engine)
            self.assertEqual([self.program("kv:1"), self.program("kv:1")], [text, text])
            self.assertEqual(self.asked().count("save kv:1"), 1)

    def test_a_rebuilt_image_that_cannot_be_saved_is_an_error(self) -> None:
        self.build("old")
        self.find("kv:1")
        self.install("docker", f"[ $2 = inspect ] && echo {'d' * 64} && exit; echo no space >&2; exit 1")
        self.assertEqual(self.program("kv:1"), Message("image-kv-cannot-unpacked"))

    def test_an_archive_of_this_command_wins_for_this_command(self) -> None:
        self.build("engine")
        save(self.place + "/own.tar", version("own"))
        self.assertEqual(self.program("--add", "own.tar", "kv:1"), "own")
        self.assertEqual(self.program("kv:1"), "engine")

    def test_an_added_image_wins_until_the_next_build(self) -> None:
        self.build("engine")
        save(self.place + "/own.tar", version("own"))
        self.add("own.tar")
        self.assertEqual(self.program("kv:1"), Message("own-kv-image-images"))
        self.build("rebuilt")
        self.assertEqual(self.program("kv:1"), "rebuilt")
        self.add("own.tar")
        self.run_program(GYRE, "images", "remove", "kv:1")
        self.assertEqual(self.program("kv:1"), "rebuilt")

    def test_a_borrowed_archive_moves_no_name(self) -> None:
        save(self.place + "/old.tar", version("old"))
        save(self.place + "/new.tar", version("new", "localhost/kv:1"))
        self.add("old.tar")
        self.assertEqual(self.program("--borrow", "new.tar", "kv:1"), "new")
        self.assertEqual(self.program("kv:1"), "old")
        self.assertEqual(self.program(id_of(version("new"))), "new")


class Pins(EngineTest):
    A, B = "sha256:" + "a" * 64, "sha256:" + "b" * 64

    def test_each_digest_has_its_own_image(self) -> None:
        for reference, text in ((f"kv@{self.A}", "a"), (f"kv@{self.B}", "b"), ("kv", "latest")):
            self.provide(pack(docker_files([version(text, "")])))
            self.assertEqual(self.program(reference), text)
        self.asked()
        self.assertEqual((self.program(f"kv:2@{self.A}"), self.asked()), ("a", []))

    def test_without_an_engine_a_name_stands_for_one_digest(self) -> None:
        save(self.place + "/kv.tar", version("a"))
        self.add("kv.tar")
        by_name = Message("archive-kv-not-confirm")
        error = Message("kv-would-same-image", b=self.B, a=self.A)
        self.assertEqual(self.program(f"kv:1@{self.A}"), by_name)
        self.assertEqual(self.program(f"kv:1@{self.B}"), error)
        self.assertEqual(self.program("--add", "kv.tar", f"kv:1@{self.A}", f"kv:1@{self.B}"), error)
        self.assertEqual(self.program("--add", "kv.tar", f"kv:1@{self.B}"), by_name)


class Engines(EngineTest):
    def test_by_digest(self) -> None:
        files = oci_files([Image("", [SMALL])], with_manifest=True)
        manifest = json.loads(files["index.json"])["manifests"][0]["digest"]
        self.provide(pack(files))
        root = self.find(manifest[7:19])  # as an engine calls it that keeps images as registries do
        self.assertEqual(self.read(root + "/bin/kv"), "a program")
        self.assertEqual(self.find(manifest), root)
        self.assertEqual(self.asked(), [f"save {manifest[7:19]}"])
        other = "kv:1@sha256:" + "a" * 64
        for _ in range(2):
            self.assertEqual(self.find(other), root)
        self.assertEqual(self.asked(), [f"save {other}"])

    def test_no_engine_has_it(self) -> None:
        self.assertEqual(self.find("postgres:17"), Message("no-image-postgres-save"))
        self.install("docker", "echo 'Error response from daemon: reference does not exist' >&2; exit 1")
        self.assertEqual(self.find("postgres:17"), Message("no-image-postgres-said"))
        save(os.path.join(self.place, "kv.tar"), Image("localhost/kv:latest", [SMALL]))
        self.install("podman", f"exec /bin/cat {self.place}/kv.tar")
        self.assertEqual(self.read(self.find("kv") + "/bin/kv"), "a program")


if __name__ == "__main__":
    unittest.main()
