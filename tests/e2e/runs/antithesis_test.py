#!/usr/bin/env python3
"""What programs with an Antithesis SDK rely on: libvoidstar.so, the setup signal, and time for a final check."""

import os
import re
import subprocess
import unittest
from pathlib import Path

from stack import Image, Layer, StackTestCase, busybox, save

TEST = "gyre test --compose compose.yaml --images app.tar --seed 1"
FALSE = ('{"antithesis_assert": {"assert_type": "always", "hit": true, "must_hit": true, "condition": false, '
         '"message": "the balance is positive"}}')
SETUP = '{"antithesis_setup": {"status": "complete"}}'
STUB = "void fuzz_json_data(const char *text, unsigned long size) {}\nvoid fuzz_flush(void) {}\n"
LINKS = "void fuzz_json_data(const char *, size_t);\nvoid report(const char *line) { fuzz_json_data(line, strlen(line)); }"
LOADS = """void report(const char *line) {
  ((void (*)(const char *, size_t))dlsym(dlopen("/usr/lib/libvoidstar.so", RTLD_NOW), "fuzz_json_data"))(line, strlen(line));
}"""
# Compiled programs are larger than the scripts that usually send the signal.
APPENDS = """const volatile char padding[2000000] = {1};
void report(const char *line) { dprintf(open(getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), O_WRONLY | O_APPEND), "%s\\n", line); }"""


def report(line):
    return 'report("' + line.replace('"', '\\"') + '");'


class Sdk(StackTestCase):
    def app(self, channel, body, *flags, first="true"):
        headers = "".join(f"#include <{name}.h>\n" for name in ("dlfcn", "fcntl", "stdio", "stdlib", "string", "unistd"))
        self.write("app.c", f"{headers}{channel}\nint main(void) {{ {body} pause(); }}\n")
        self.write("stub.c", STUB)
        self.sh(f"cc -shared -fPIC stub.c -o libvoidstar.so && cc app.c -o app {' '.join(flags)}")
        files = {path: Path(path).read_bytes() for path in re.findall(r"/\S+", subprocess.getoutput("ldd /bin/true"))}
        files |= {"/app": Path(self.path("app")).read_bytes(), "/usr/lib/libvoidstar.so": Path(self.path("libvoidstar.so")).read_bytes()}
        files["/opt/antithesis/test/v1/main/first_check"] = f"#!/bin/sh\n{first}\n".encode()
        save(self.path("app.tar"), Image("app", [busybox(), Layer(files)], {"Cmd": ["/app"]}))
        self.write("compose.yaml", "services:\n  app: {image: app}\n")

    def test_the_stub_of_an_image_does_not_swallow_assertions(self):
        for channel, flags in (LOADS, ()), (LINKS, ("-L.", "-lvoidstar")):
            with self.subTest(flags):
                self.app(channel, report(SETUP) + "sleep(1);" + report(FALSE), *flags)
                self.assertIn("the balance is positive", self.sh(f"{TEST} --time-limit 3 --doublecheck", status=1))

    def test_commands_wait_for_the_signal_of_a_large_program(self):
        self.app(APPENDS, 'sleep(25); creat("/tmp/schema", 0644);' + report(SETUP), first="test -e /tmp/schema")
        self.sh(f"{TEST} --time-limit 3")

    def test_a_sweep_needs_a_success_of_each_command_in_each_template(self):
        self.image("app.tar", "app")
        self.write("compose.yaml", "services:\n  app: {image: app, command: sleep 9999, volumes: ['./v1:/opt/antithesis/test/v1']}\n")
        self.sh("mkdir -p v1/a v1/b")
        self.write("v1/a/parallel_driver_check", "#!/bin/sh\nsleep 1\n", 0o755)
        sweep = "gyre sweep --compose compose.yaml --images app.tar --time-limit 1 --setup-timeout 0 --seeds 1-4 --jobs 1"
        self.write("v1/b/parallel_driver_check", "#!/bin/sh\nsleep 1\n", 0o755)
        self.sh(sweep)
        self.write("v1/b/parallel_driver_check", "#!/bin/sh\nsleep 9999\n", 0o755)
        self.write("v1/b/anytime_look", "#!/bin/sh\nsleep 1\n", 0o755)
        self.assertIn("No seed had a successful app/parallel_driver_check in b/", self.sh(sweep, status=2))
        os.mkdir(self.path("v1/b/checks"))
        self.write("v1/b/checks/eventually_check", "#!/bin/sh\nfalse\n", 0o755)
        self.assertIn("is in a subdirectory of its template", self.sh(f"{sweep} 2>&1", status=254))
        os.rename(self.path("v1/b/checks/eventually_check"), self.path("v1/eventually_check"))
        self.assertIn("is not in a template", self.sh(f"{sweep} 2>&1", status=254))

    def test_a_driver_finishes_its_final_check(self):
        driver = f"""#!/bin/sh
say() {{ echo "$1" >> "$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"; }}
say '{SETUP}'
sleep 2
"$ANTITHESIS_STOP_FAULTS" 3600
sleep WAIT
say '{FALSE}'
"""
        self.image("app.tar", "app")
        self.write("first", "#!/bin/sh\n", 0o755)
        self.write("compose.yaml", "services:\n  app: {image: app}\n  driver: {image: app, command: /driver, volumes: "
                                   "['./driver:/driver', './first:/opt/antithesis/test/v1/main/first_nothing']}\n")
        for wait, status in ("30", 1), ("3000", 2):
            with self.subTest(wait):
                self.write("driver", driver.replace("WAIT", wait), 0o755)
                self.sh(f"{TEST} --time-limit 5", status=status)


if __name__ == "__main__":
    unittest.main()
