"""The store of images, as its user meets it: which files an image has on this machine, and what is said about bad ones."""

import ctypes
import gzip
import json
import os
import pwd
import random
import shutil
import struct
import subprocess
import unicodedata
import unittest

from golden import Message
from store_case import GYRE, SMALL, StoreTest  # also puts make_image on the path
from make_image import File, Image, Layer, config_of, digits, docker_files, oci_files, pack, save

FOREIGN = "arm64" if os.uname().machine == "x86_64" else "amd64"
OURS = "amd64" if os.uname().machine == "x86_64" else "arm64"
BIG = Layer({"/bin/big": random.Random(1).randbytes(2000000)})


def zstd(content: bytes) -> bytes:
    """The format of zstd, with blocks that are not compressed: so the test needs no program for it."""
    blocks = [content[at:at + 131072] for at in range(0, len(content), 131072)]
    headers = [(len(block) << 3 | (number == len(blocks))).to_bytes(3, "little") for number, block in enumerate(blocks, 1)]
    return b"\x28\xb5\x2f\xfd\x00\x38" + b"".join(header + block for header, block in zip(headers, blocks))


class Files(StoreTest):
    def test_layers_one_over_the_other(self) -> None:
        root = self.added(
            Layer({"/etc/a": File(b"a"), "/etc/b": File(b"b"), "/data/x": File(b"x"), "/data/y": File(b"y"), "/run/z": File(b"z"),
                   "/lib": "usr/lib", "/usr/lib/old": File(), "/var/log/x": File()}),
            Layer({"/etc/.wh.a": File(), "/etc/b": File(b"new"), "/data/w": File(b"w"), "/data/.wh..wh..opq": File(),
                   "/run": File(b"a file now"), "/lib/.wh.old": File(), "/lib/new": File(), "/var/.wh.log": File()}),
            Layer({"/var/log/y": File(), "/.wh..wh.plnk/1.2": File()}))
        self.assertEqual(sorted(os.listdir(root)), ["data", "etc", "lib", "run", "usr", "var"])
        self.assertEqual(os.listdir(root + "/etc"), ["b"])
        self.assertEqual(self.read(root + "/etc/b"), "new")
        self.assertEqual(os.listdir(root + "/data"), ["w"])
        self.assertEqual(self.read(root + "/run"), "a file now")
        # As in an overlay, a directory covers the link below it, and what is hidden in it was never behind the link.
        self.assertEqual(os.listdir(root + "/lib"), ["new"])
        self.assertEqual(os.listdir(root + "/usr/lib"), ["old"])
        self.assertEqual(os.listdir(root + "/var/log"), ["y"])

    def test_equal_layers(self) -> None:
        self.assertEqual(self.read(self.added(SMALL, Layer({"/bin/kv": b"another"}), SMALL) + "/bin/kv"), "a program")
        self.assertEqual(os.listdir(self.added(Layer({}), SMALL, Layer({})) + "/bin"), ["kv"])

    def test_what_a_file_is(self) -> None:
        decomposed = unicodedata.normalize("NFD", "/caf\u00e9")
        root = self.added(Layer({
            "/bin/su": File(b"x", 0o4755, time=1000000000.25), "/tmp": File(mode=0o1777, directory=True, time=5),
            "/bin/link": "su", "/bin/hard": File(link="bin/su", hard=True), "/dev/null": File(device=True),
            decomposed: File(), "/read-only": File(mode=0o555, directory=True), "/read-only/file": File(b"1", 0o400)}))
        su, tmp, hard = (os.stat(root + path) for path in ("/bin/su", "/tmp", "/bin/hard"))
        self.assertEqual((su.st_mode & 0o7777, su.st_mtime), (0o4755, 1000000000.25))
        self.assertEqual((tmp.st_mode & 0o7777, tmp.st_mtime), (0o1777, 5))
        self.assertEqual(hard.st_ino, su.st_ino)
        self.assertEqual(os.readlink(root + "/bin/link"), "su")
        self.assertEqual(os.listdir(root + "/dev"), [])
        self.assertTrue(os.path.exists(root + decomposed))
        self.assertEqual(os.stat(root + "/read-only").st_mode & 0o777, 0o555)
        self.assertEqual(os.stat(root + "/dev").st_mtime, 0)

    def test_names_from_the_root_and_links_within_the_image(self) -> None:
        root = self.added(Layer({"//app/kv": File(b"1"), "/run/a": File(b"a"), "/var/run": "/run", "/var/run/b": File(b"b")}))
        self.assertEqual(self.read(root + "/app/kv"), "1")
        self.assertEqual(sorted(os.listdir(root + "/run")), ["a", "b"])

    def test_a_link_to_a_lower_layer(self) -> None:
        root = self.added(SMALL, Layer({"/bin/other": File(link="bin/kv", hard=True)}))
        self.assertEqual(self.read(root + "/bin/other"), "a program")


class Archives(StoreTest):
    def test_all_forms(self) -> None:
        image = Image("kv:1", [SMALL])
        docker = pack(docker_files([image]))
        forms = {
            "docker-save.tar": docker, "docker-save.tar.gz": gzip.compress(docker), "docker-save.tar.zst": zstd(docker),
            "today.tar": pack(oci_files([image], with_manifest=True)), "gzip.tar": pack(oci_files([image])),
            "zstd.tar": pack(oci_files([image], zstd)), "plain.tar": pack(oci_files([image], lambda layer: layer)),
            "dots.tar": pack({"./" + name: content for name, content in oci_files([image]).items()}),
        }
        for name, content in forms.items():
            with self.subTest(name):
                self.write(name, content)
                self.assertRegex(self.add(name), r"^kv:1 +[0-9a-f]{12} +0.0 MB  2\d\d\d-\d\d-\d\d \d\d:\d\d\n$")
                self.assertEqual(self.read(self.find("kv:1") + "/bin/kv"), "a program")
                self.assertEqual(self.run_program(GYRE, "images", "remove", "kv:1").stderr, "")

    def test_a_folder(self) -> None:
        for name, content in oci_files([Image("", [SMALL])]).items():
            os.makedirs(os.path.dirname(os.path.join(self.place, "Layout", name)), exist_ok=True)
            self.write("Layout/" + name, content)
        self.assertRegex(self.add("Layout/"), "^layout:latest ")
        self.assertEqual(self.read(self.find("layout") + "/bin/kv"), "a program")

    def test_podman_writes_links_and_a_folder_of_its_own(self) -> None:
        files = docker_files([Image("localhost/kv:1", [SMALL])])
        layer = next(iter(files))
        archive = {**files, "kv.tar": File(files[layer]), "VERSION": File(b"1.0"), layer: File(link="../kv.tar")}
        self.write("docker-archive.tar", pack(archive))
        self.assertRegex(self.add("docker-archive.tar"), "^localhost/kv:1 ")
        self.assertEqual(self.read(self.find("kv:1") + "/bin/kv"), "a program")
        files = oci_files([Image("", [SMALL])])
        manifest = json.loads(files["index.json"])["manifests"][0]["digest"]
        os.mkdir(self.place + "/docker-dir")
        for name, content in files.items():
            self.write("docker-dir/" + name.rpartition("/")[2].replace(manifest[7:], "manifest.json"), content)
        os.remove(self.place + "/docker-dir/index.json")
        self.assertRegex(self.add("docker-dir"), "^docker-dir:latest ")

    def test_several_images_and_platforms(self) -> None:
        self.write("both.tar", pack(docker_files([Image("kv:1", [SMALL]), Image("kv:2", [SMALL, Layer({"/new": File()})])])))
        self.assertRegex(self.add("both.tar"), r"^kv:1 .*\nkv:2 .*\n$")
        self.assertEqual(sorted(os.listdir(self.find("kv:1"))), ["bin", "etc"])
        foreign = Image("kv:3", [Layer({"/foreign": File()})], architecture=FOREIGN)
        self.write("platforms.tar", pack(oci_files([foreign, Image("kv:3", [SMALL])])))
        self.add("platforms.tar")
        self.assertEqual(self.read(self.find("kv:3") + "/bin/kv"), "a program")

    def test_the_passes_over_an_archive_do_not_grow_with_its_images(self) -> None:
        images = [Image(f"kv:{i}", [SMALL, Layer({"/own": b"%d" % i, "/etc/.wh.kv.conf" if i else "/more": File()})]) for i in range(6)]
        self.write("many.tar.gz", gzip.compress(pack(docker_files(images))))
        libc = ctypes.CDLL(None)
        watch = libc.inotify_init1(os.O_NONBLOCK)
        self.addCleanup(os.close, watch)
        in_open, in_close = 0x20, 0x10  # the kernel merges equal events that follow each other, so both are needed
        libc.inotify_add_watch(watch, f"{self.place}/many.tar.gz".encode(), in_open | in_close)
        self.assertEqual(self.add("many.tar.gz").count("\n"), 6)
        self.assertEqual([mask for _, mask, _, _ in struct.iter_unpack("iIII", os.read(watch, 4096))].count(in_open), 2)
        for i, configs in ((0, ["kv.conf"]), (5, [])):
            root = self.find(f"kv:{i}")
            self.assertEqual((self.read(root + "/own"), self.read(root + "/bin/kv")), (str(i), "a program"))
            self.assertEqual(os.listdir(root + "/etc"), configs)
        self.assertEqual([name for name in os.listdir(self.store) if name.startswith(".partial")], [])


class Indexes(StoreTest):
    """Archives of Docker's containerd store. An image has an index that lists more than the archive contains."""
    def setUp(self) -> None:
        super().setUp()
        self.files = {}

    def blob(self, content, is_present=True, **fields):
        content = content if isinstance(content, bytes) else json.dumps(content).encode()
        if is_present:
            self.files["blobs/sha256/" + digits(content)] = content
        return {"digest": "sha256:" + digits(content), **fields}

    def image(self, architecture, variant="", has_manifest=True, has_content=True):
        layer = Layer({"/built-for": (architecture + variant).encode()}).tar()
        config = config_of(Image("", [], architecture=architecture), [layer])
        manifest = {"config": self.blob(config, has_content), "layers": [self.blob(layer, has_content)]}
        return self.blob(manifest, has_manifest, platform={"os": "linux", "architecture": architecture, "variant": variant})

    def chosen(self, listed, next_to_it=()):
        """The platform of the image that is unpacked, or the error."""
        index = self.blob({"manifests": listed}, annotations={"io.containerd.image.name": "kv:1"})
        self.write("kv.tar", pack({**self.files, "index.json": json.dumps({"manifests": [index, *next_to_it]}).encode()}))
        self.files = {}
        said = self.add("kv.tar")
        return self.read(self.find("kv:1") + "/built-for") if said.startswith("kv:1") and said.count("\n") == 1 else said

    def test_only_another_platform_was_pulled(self) -> None:
        for has_manifest in (False, True):
            listed = [self.image(name, "", has_manifest, False) for name in (OURS, "s390x")] + [self.image(FOREIGN)]
            self.assertEqual(self.chosen(listed), Message("kv-tar-unpacked-machine", foreign=FOREIGN, ours=OURS))
        Message("lacks-file-blobs").assert_in(
            self.chosen([self.image(name, "", False, False) for name in (OURS, FOREIGN)]))

    def test_the_baseline_is_preferred_to_variants(self) -> None:
        self.assertEqual(self.chosen([self.image(OURS, "v4"), self.image(OURS), self.image(OURS, "v3")]), OURS)
        self.assertEqual(self.chosen([self.image(OURS, "v2"), self.image(OURS, "v4")]), OURS + "v2")
        self.assertEqual(self.chosen([self.image(OURS), self.image(OURS, "v2", False, False)]), OURS)
        for baseline in ("v1", "v8"):
            self.assertEqual(self.chosen([self.image(OURS, "v2"), self.image(OURS, baseline)]), OURS + baseline)

    def test_attestations_and_artifacts_are_skipped(self) -> None:
        large = self.blob(b'{"packages": "%s"}' % (b"x" * (17 << 20)))
        sbom = self.blob({"config": self.blob({}), "layers": [large]}, platform={"os": "unknown", "architecture": "unknown"})
        referrer = self.blob({"config": self.blob({"a": 1}, False)}, annotations={"io.containerd.manifest.subject": "sha256:1"})
        signature = self.blob({"config": self.blob({"b": 1}, False, mediaType="application/vnd.oci.empty.v1+json")})
        self.assertEqual(self.chosen([self.image(OURS), sbom], [referrer, signature]), OURS)

    def test_indexes_that_multiply(self) -> None:
        entry = self.image(OURS)
        for _ in range(5):
            entry = self.blob({"manifests": [entry] * 30})
        self.assertEqual(self.chosen([entry]), Message("kv-tar-lists-more-manifests"))


class Owners(StoreTest):
    """Files of 999, a user of the image."""
    def setUp(self) -> None:
        super().setUp()
        save(os.path.join(self.place, "kv.tar"), Image("kv:1", [SMALL, Layer({"/data": File(user=999, group=998, directory=True)})]))

    def owner(self) -> tuple[int, int]:
        status = os.stat(self.find("kv:1") + "/data")
        return status.st_uid, status.st_gid

    def first_ids(self) -> tuple[int, int]:
        if os.getuid() == 0:
            return 1, 1
        names = (str(os.getuid()), pwd.getpwuid(os.getuid()).pw_name)
        first = []
        for file in ("/etc/subuid", "/etc/subgid"):
            lines = [line.split(":") for line in self.read(file).splitlines()] if os.path.exists(file) else []
            first += [int(line[1]) for line in lines if line[0] in names][:1]
        if len(first) != 2 or not shutil.which("newuidmap"):
            self.skipTest("this user has no subordinate ids, or there is no newuidmap (Debian: uidmap)")
        return first[0], first[1]

    def test_kept(self) -> None:
        users, groups = self.first_ids()
        self.add("kv.tar")
        self.assertEqual(self.owner(), (users + 998, groups + 997))

    def test_unpacked_again_when_they_can_be_kept(self) -> None:
        users, groups = self.first_ids()
        if os.getuid() == 0:
            self.skipTest("root always has all ids")
        whole_path, self.env["PATH"] = self.path, self.place
        without = self.run_program(GYRE, "images", "add", "kv.tar")
        self.assertRegex(without.stdout, "^kv:1 ")
        self.assertEqual(without.stderr, Message("files-images-belong-root"))
        self.assertEqual(self.owner(), (os.getuid(), os.getgid()))
        self.env["PATH"] = whole_path
        self.assertEqual(self.owner(), (users + 998, groups + 997))


    def test_images_of_another_user(self) -> None:
        if os.getuid() == 0:
            self.skipTest("root owns the folder of this test")
        for words in ([], ["add", "kv.tar"], ["remove", "kv:1"]):
            self.env["GYRE_IMAGES"] = "/usr"
            done = self.run_program(GYRE, "images", *words)
            self.assertEqual((done.returncode, done.stderr), (254, Message("images-usr-belong-another")))


class Again(StoreTest):
    def test_an_archive_is_read_once(self) -> None:
        archive = os.path.join(self.place, "kv.tar")
        save(archive, Image("kv:1", [SMALL]))
        first = self.add("kv.tar")
        root = self.find("kv:1")
        before = os.stat(archive)
        # It cannot be read any more, and looks as it did.
        with open(archive, "r+b") as file:
            file.write(bytes(before.st_size))
        os.utime(archive, ns=(before.st_atime_ns, before.st_mtime_ns))
        save(os.path.join(self.place, "other.tar"), Image("kv:1", [SMALL, SMALL]))
        self.add("other.tar")
        self.assertNotEqual(self.find("kv:1"), root)
        self.assertEqual(self.add("kv.tar"), first)
        self.assertEqual(self.find("kv:1"), root)
        os.utime(archive)
        Message("cannot-unpacked").assert_in(self.add("kv.tar"))


class Names(StoreTest):
    def test_references(self) -> None:
        files = oci_files([Image("kv:latest", [SMALL])])
        self.write("kv.tar", pack(files))
        digest = self.add("kv.tar").split()[1]
        manifest = json.loads(files["index.json"])["manifests"][0]["digest"]
        root = self.find("kv")
        for name in ("kv:latest", "docker.io/library/kv", digest, os.path.basename(os.path.dirname(root)), "kv@" + manifest):
            self.assertEqual(self.find(name), root)
        save(os.path.join(self.place, "own.tar"), Image("localhost/own:latest", [SMALL]))
        self.add("own.tar")
        self.assertEqual(self.find("own"), self.find("localhost/own:latest"))

    def test_list_and_remove(self) -> None:
        self.assertEqual(self.run_program(GYRE, "images").stdout, Message("no-images-yet"))
        for name in ("b:1", "a:1"):
            save(os.path.join(self.place, "image.tar"), Image(name, [SMALL]))
            self.add("image.tar")
        self.assertRegex(self.run_program(GYRE, "images").stdout, r"^a:1 b:1 +[0-9a-f]{12} .*\n$")
        self.assertEqual(self.run_program(GYRE, "images", "remove", "a:1").stderr, "")
        self.assertRegex(self.run_program(GYRE, "images").stdout, r"^b:1 .*\n$")
        self.assertEqual(self.run_program(GYRE, "images", "remove", "b:1").stderr, "")
        self.assertEqual(sorted(os.listdir(self.store)), [".lock", "names.json"])
        vague = self.run_program(GYRE, "images", "remove")
        self.assertEqual(vague.stderr, Message("images-images-add-file"))
        again = self.run_program(GYRE, "images", "remove", "b:1")
        self.assertEqual((again.returncode, again.stderr), (254, Message("no-image-3")))


class BadInput(StoreTest):
    def refused(self, name: str, why: Message) -> None:
        self.assertEqual(self.add(name), why)
        left = os.listdir(self.store) if os.path.exists(self.store) else []
        self.assertEqual([each for each in left if not each.startswith(("names", ".lock"))], [])

    def test_no_image(self) -> None:
        self.write("notes.txt", b"to do: save the image\n")
        self.write("empty.tar", b"")
        self.write("files.tar", SMALL.tar())
        for name in ("notes.txt", "empty.tar", "files.tar"):
            self.refused(name, Message("no-archive-save-podman", file=name))
        self.assertEqual(self.add("absent.tar"), Message("no-file-absent-tar"))

    def test_another_processor(self) -> None:
        for files in (docker_files, oci_files):
            self.write("kv.tar", pack(files([Image("kv:1", [SMALL], architecture=FOREIGN)])))
            self.refused("kv.tar", Message("machine", foreign=FOREIGN, ours=OURS, file="kv.tar"))

    def test_a_way_out(self) -> None:
        self.write("outside", b"safe")
        bad = {
            Message("file-leads-image-outside"): Layer({"../../outside": File(b"x")}),
            Message("file-leads-image-outside-2"): Layer({"/b": File(link="a/../../../outside", hard=True)}),
            Message("file-leads-through-link-out"): Layer({"/out": self.place, "/out/outside": File(b"x")}),
            Message("whiteout-file-wh-not"): Layer({"/.wh...": File()}),
            Message("whiteout-file-etc-wh"): Layer({"/etc/.wh..": File()}),
            Message("whiteout-file-wh-not-2"): Layer({"/\x1b/.wh.": File()}),
        }
        for why, layer in bad.items():
            save(os.path.join(self.place, "evil.tar"), Image("evil:1", [layer]))
            self.refused("evil.tar", why)
            self.assertEqual(self.read(self.place + "/outside"), "safe")

    def test_damage(self) -> None:
        whole = pack(docker_files([Image("kv:1", [BIG])]))
        self.write("kv.tar", whole[:len(whole) // 2])
        self.refused("kv.tar", Message("cut-off-damaged", file="kv.tar"))
        files = docker_files([Image("kv:1", [SMALL])])
        self.write("kv.tar", pack(files).replace(b"manifest.json", b"manifast.json", 1))  # the header's checksum is wrong
        self.refused("kv.tar", Message("cut-off-damaged", file="kv.tar"))
        self.write("kv.tar.gz", gzip.compress(whole)[:500000])
        self.refused("kv.tar.gz", Message("cut-off-damaged", file="kv.tar.gz"))
        name = next(iter(files))
        other = Layer({"/bin/kv": b"changed"}).tar()
        self.write("kv.tar", pack({**files, name: other}))
        self.refused("kv.tar", Message("layer-digest-configuration-says", name=name, other=digits(other), name2=digits(files[name]), file="kv.tar"))

    def test_nonsense_in_descriptions(self) -> None:
        loop = "sha256:" + "a" * 64
        index = json.dumps({"manifests": [{"digest": loop}]}).encode()
        config = b'{"architecture": "%s", "os": "linux"}' % OURS.encode()
        manifest = b'[{"Config": "c", "Layers": ["x"]}]'
        bad = {
            Message("indexes-lead-one-another"): {"index.json": index, "blobs/sha256/" + "a" * 64: index},
            Message("no-image-2"): {"manifest.json": b"[]"},
            Message("lacks-file"): {"manifest.json": manifest},
            Message("manifest-names-layers"): {"manifest.json": manifest, "c": config},
            Message("file-manifest-json-not"): {"manifest.json": b"["},
        }
        for why, files in bad.items():
            self.write("bad.tar", pack(files))
            self.refused("bad.tar", why)

    def test_any_damage(self) -> None:
        """Whatever an archive holds, it is unpacked or refused in one sentence."""
        whole = pack(docker_files([Image("kv:1", [SMALL, Layer({"/etc/.wh.kv.conf": File(), "/bin/link": "kv"})])]))
        for seed in range(50):
            draw = random.Random(seed)
            damaged = bytearray(whole)
            for _ in range(draw.choice((1, 2, 20))):
                at = draw.randrange(len(damaged))
                damaged[at:at + draw.choice((1, 1, 100))] = draw.randbytes(draw.choice((1, 1, 50)))
            with self.subTest(seed):
                self.write("kv.tar", damaged)
                self.assertRegex(self.add("kv.tar"), r"\A(\S+ +[0-9a-f]{12} .*\n|gyre: (?s:.*kv\.tar.*))\Z")

    def test_full_disk(self) -> None:
        save(os.path.join(self.place, "kv.tar"), Image("kv:1", [BIG]))
        os.mkdir(self.store)
        in_namespace = ("/usr/bin/unshare", "--user", "--map-root-user", "--mount", "/bin/sh", "-c")
        mount = "/bin/mount -t tmpfs -o size=1m disk images"
        if self.run_program(*in_namespace, mount).returncode != 0:
            self.skipTest("this machine allows no mounts in a user namespace")
        done = self.run_program(*in_namespace, f"{mount} && {GYRE} images add kv.tar; /bin/ls images")
        self.assertEqual((done.stdout, done.stderr), ("", Message("kv-tar-no-space-left", store=self.store)))


class Interruptions(StoreTest):
    def test_two_at_once(self) -> None:
        save(os.path.join(self.place, "kv.tar"), Image("kv:1", [BIG]))
        both = [subprocess.Popen([GYRE, "images", "add", "kv.tar"], cwd=self.place, env=self.env, stdout=subprocess.DEVNULL)
                for _ in range(2)]
        self.assertEqual([each.wait() for each in both], [0, 0])
        self.assertEqual(len([name for name in os.listdir(self.store) if len(name) == 64]), 1)
        self.assertEqual([name for name in os.listdir(self.store) if name.startswith(".partial")], [])

    def test_killed_half_way(self) -> None:
        whole = pack(docker_files([Image("kv:1", [BIG])]))
        os.mkfifo(self.place + "/pipe")
        with subprocess.Popen([GYRE, "images", "add", "pipe"], cwd=self.place, env=self.env) as killed:
            with open(self.place + "/pipe", "wb") as pipe:
                pipe.write(whole[:1000000])  # returns when most of that was taken
                killed.kill()
        partial, = [name for name in os.listdir(self.store) if name.startswith(".partial")]
        self.assertEqual(self.run_program(GYRE, "images").stdout, Message("no-images-yet"))
        self.write("kv.tar", whole)
        self.assertRegex(self.add("kv.tar"), "^kv:1 ")
        self.assertNotIn(partial, os.listdir(self.store))


if __name__ == "__main__":
    unittest.main(verbosity=2)
