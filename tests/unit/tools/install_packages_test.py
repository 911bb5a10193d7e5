#!/usr/bin/env python3
"""tools/install-packages on machines of every kind, with an apt that only notes what it is asked for."""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
import unittest

SCRIPT = pathlib.Path(sys.argv.pop()) / "tools/install-packages"
INSTALL = "install --yes --no-install-recommends -o DPkg::Lock::Timeout=600"
UPDATE = "update --error-on=any"

APT_CACHE = """for package in "${@:2}"; do
  case $package in
    new) installed=2 ;; old) installed=1 ;; missing) installed="(none)" ;; *) continue ;;
  esac
  printf '%s:\\n  Installed: %s\\n  Candidate: 2\\n  Version table:\\n     2 500\\n' "$package" "$installed"
done
"""
APT_GET = """echo "$*" >>"$MACHINE/calls"
echo "apt-get $1 says this"
case " $FAILING " in *" $1 "*) exit 100 ;; esac
case " $FAILING " in *" ${*: -1} "*) exit 100 ;; esac
"""


class Machine:
    """Where nothing but the tools that the script needs can be found."""

    def __init__(self, test, lists_days=0, failing="", user=0, sudo=True, ci="1"):
        self.path = pathlib.Path(tempfile.mkdtemp(prefix="install-packages-"))
        test.addCleanup(shutil.rmtree, self.path)
        self.failing = failing
        self.ci = ci
        (self.path / "bin").mkdir()
        for tool in ("awk", "bash", "cat", "env", "find", "mktemp", "rm"):
            (self.path / "bin" / tool).symlink_to(shutil.which(tool))
        self.program("apt-cache", APT_CACHE)
        self.program("apt-get", APT_GET)
        self.program("apt-config", f"echo \"lists='{self.path}/lists/'\"\n")
        self.program("id", f"echo {user}\n")
        if sudo:
            self.program("sudo", 'case $1 in -*) exit 0 ;; esac\necho "sudo" >>"$MACHINE/calls"\nexec "$@"\n')
        if lists_days is not None:
            (self.path / "lists/partial").mkdir(parents=True)
            then = time.time() - lists_days * 86_400
            os.utime(self.path / "lists/partial", (then, then))

    def program(self, name, text):
        file = self.path / "bin" / name
        file.unlink(missing_ok=True)  # It may be a link to the machine's own program.
        file.write_text("#!/usr/bin/env bash\n" + text, encoding="utf-8")
        file.chmod(0o755)

    def install(self, *packages):
        """The exit status, what apt-get was asked for, and what the script said."""
        done = subprocess.run([SCRIPT, *packages], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
                              env={"PATH": str(self.path / "bin"), "MACHINE": str(self.path), "FAILING": self.failing,
                                   "GYRE_CI": self.ci})
        calls = self.path / "calls"
        return done.returncode, calls.read_text().splitlines() if calls.exists() else [], done.stdout


class InstallPackages(unittest.TestCase):
    def test_nothing_to_do(self):
        self.assertEqual(Machine(self).install("new"), (0, [], ""))

    def test_lists_older_than_a_day_are_updated_first(self):
        for days in (2, None):
            self.assertEqual(Machine(self, lists_days=days).install("new"), (0, [UPDATE], ""))

    def test_missing_and_outdated_packages(self):
        self.assertEqual(Machine(self).install("old", "new", "missing", "unknown"),
                         (0, [f"{INSTALL} missing unknown old"], "Installing missing unknown\nUpgrading old\n"))

    def test_only_ci_upgrades(self):
        self.assertEqual(Machine(self, ci="", lists_days=2).install("old"), (0, [], ""))
        self.assertEqual(Machine(self, ci="", lists_days=2).install("old", "missing")[1], [UPDATE, f"{INSTALL} missing"])

    def test_alternatives(self):
        self.assertEqual(Machine(self).install("missing|new"), (0, [], ""))
        self.assertEqual(Machine(self).install("unknown|missing")[1], [f"{INSTALL} missing"])

    def quickstart(self, manager, meson):
        """Runs tools/quickstart on a machine that has this package manager instead of apt."""
        machine = Machine(self)
        (machine.path / "bin/apt-get").rename(machine.path / "bin" / manager)
        (machine.path / "bin/dirname").symlink_to(shutil.which("dirname"))
        shutil.copytree(SCRIPT.parent / "compile", machine.path / "tools/compile")
        (machine.path / "build").mkdir()
        for name, text in {"meson": meson, "nproc": "echo 2", "ninja": "echo built",
                           "../build/gyre": "echo ran $1; [ $1 = doctor ]"}.items():
            machine.program(name, text)
        return subprocess.run([shutil.copy(SCRIPT.parent / "quickstart", machine.path / "tools")], capture_output=True,
                              text=True, check=False, env={"PATH": str(machine.path / "bin")})

    def test_quickstart_without_apt(self):
        done = self.quickstart("dnf", "true")
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertRegex(done.stdout, r"(?s)built.*ran doctor.*ran test.*found the bug")
        for manager, command in (("dnf", "sudo dnf install ccache .* glibc-static .* llhttp-devel "),
                                 ("pacman", "sudo pacman -S --needed ccache .* llhttp "), ("zypper", "libsimdjson-dev")):
            done = self.quickstart(manager, "echo no simdjson; exit 1")
            self.assertEqual(done.returncode, 254)
            self.assertRegex(done.stderr, f"^no simdjson\n.*\n.*{command}")

    def test_offline_with_everything_installed(self):
        status, calls, said = Machine(self, lists_days=2, failing="update install").install("new", "old")
        self.assertEqual((status, calls), (0, [UPDATE, f"{INSTALL} old"]))
        self.assertEqual(said, "Warning: could not update the package lists; using the existing lists.\n"
                               "Upgrading old\n"
                               "Warning: apt-get could not upgrade old; using the installed versions.\n")

    def test_offline_with_a_package_missing(self):
        status, calls, said = Machine(self, failing="update install").install("missing")
        self.assertEqual((status, calls), (254, [f"{INSTALL} missing", UPDATE, f"{INSTALL} missing"]))
        self.assertIn("apt-get install says this\n", said)
        self.assertTrue(said.endswith("apt-get could not install missing: see its output above\n"))

    def test_an_upgrade_that_fails_does_not_keep_others_from_being_installed(self):
        status, calls, _ = Machine(self, failing="old").install("missing", "old")
        self.assertEqual((status, calls), (0, [f"{INSTALL} missing old", UPDATE, f"{INSTALL} missing"]))

    def test_services_are_not_started(self):
        # The fake apt-get runs as the user of this test, who may write the policy of the machine only as root.
        machine = Machine(self)
        # tee reads its input, or the writer may die of SIGPIPE.
        for tool, reads in ("mv", ""), ("tee", "read -rd '' text || true\n"), ("chmod", ""):
            machine.program(tool, f'{reads}echo "{tool} ${{*: -1}}" >>"$MACHINE/calls"\n')
        machine.program("rm", f'echo "rm ${{*: -1}}" >>"$MACHINE/calls"\nexec {shutil.which("rm")} "${{@/%policy-rc.d/none}}"\n')
        status, calls, _ = machine.install("--no-services", "missing")
        asked = [call for call in calls if "policy-rc.d" in call or call.startswith("install")]
        earlier = ["mv /usr/sbin/policy-rc.d.before-gyre"] if os.path.exists("/usr/sbin/policy-rc.d") else []
        self.assertEqual((status, asked), (0, [*earlier, "tee /usr/sbin/policy-rc.d", "chmod /usr/sbin/policy-rc.d",
                                               f"{INSTALL} missing", "rm /usr/sbin/policy-rc.d"]))

    def test_an_ordinary_user_is_asked_only_for_what_is_missing(self):
        self.assertEqual(Machine(self, user=1000, lists_days=2).install("old", "new"), (0, [], ""))
        status, calls, said = Machine(self, user=1000).install("missing", "old")
        self.assertEqual((status, calls[-2:]), (0, ["sudo", f"{INSTALL} missing"]))
        self.assertEqual(said, "Missing packages: missing\nInstalling missing\n")

    def test_an_ordinary_user_without_sudo_learns_the_other_ways(self):
        ways = ("Without root, you can:\n"
                "  - ask an administrator to run: apt-get install missing\n"
                "  - unpack a release archive, or an archive built by tools/release/package on another machine (no installation needed)\n"
                "  - run gyre in Docker or Podman with tools/release/container/gyre\n")
        self.assertEqual(Machine(self, user=1000, sudo=False, lists_days=2).install("missing", "old"),
                         (254, [], f"Missing packages: missing\nsudo is not available to install them. {ways}"))
        refusing = Machine(self, user=1000)
        refusing.program("sudo", "exit 1\n")
        self.assertEqual(refusing.install("missing"), (254, [], "Missing packages: missing\n"
                         f"To install them, sudo may ask for your password.\nsudo denied permission. {ways}"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
