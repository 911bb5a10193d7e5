#!/usr/bin/env python3
"""Makes images of Debian's servers that start like the official images of the same names.

usage: server_images.py ARCHIVE NAME...      such as: busybox redis:7 postgres:15
"""

import glob
import os
import re
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../tools/containers"))
from make_image import File, Image, Layer, busybox, folder, save  # noqa: E402

# Like the official entrypoint, this starts a temporary server without TCP first. Clients wait for the second "ready".
POSTGRES_ENTRYPOINT = b"""#!/bin/sh
set -e
if [ "$(id -u)" = 0 ]; then
  mkdir -p "$PGDATA" /var/run/postgresql
  chown postgres:postgres "$PGDATA" /var/run/postgresql
  exec /usr/bin/setpriv --reuid postgres --regid postgres --clear-groups "$0" "$@"
fi
user=${POSTGRES_USER:-postgres}
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  echo "$POSTGRES_PASSWORD" > /tmp/password
  initdb --username "$user" --pwfile /tmp/password --encoding UTF8 --no-locale
  echo "host all all all ${POSTGRES_HOST_AUTH_METHOD:-scram-sha-256}" >> "$PGDATA/pg_hba.conf"
  echo "listen_addresses = '*'" >> "$PGDATA/postgresql.conf"
  pg_ctl -o "-c listen_addresses=''" -w start
  [ "${POSTGRES_DB:-$user}" = postgres ] || createdb -U "$user" "${POSTGRES_DB:-$user}"
  for script in /docker-entrypoint-initdb.d/*.sql; do
    [ ! -e "$script" ] || psql -v ON_ERROR_STOP=1 -U "$user" -d "${POSTGRES_DB:-$user}" -f "$script"
  done
  pg_ctl -m fast -w stop
fi
case "$1" in -*) set -- postgres "$@" ;; esac
exec "$@"
"""


def programs(*paths):
    """A layer with these programs of this machine and their libraries."""
    listing = subprocess.run(["ldd", *paths], capture_output=True, text=True, check=False).stdout
    files = {}
    for path in {*paths, *re.findall(r"(/\S+) \(0x", listing)}:
        with open(path, "rb") as file:
            # The image has no ld.so.cache, so the loader searches only its own directories.
            is_found = path in paths or path.startswith(("/lib", "/usr/lib"))
            files[path if is_found else "/usr/lib/" + path.rpartition("/")[2]] = file.read()
    return Layer(files)


def tree(path):
    return Layer({path + name: file for name, file in folder(path).files.items()})


def shell(name):
    return Image(name, [busybox()], {"Cmd": ["sh"]})


def redis(name):
    entrypoint = b'#!/bin/sh\ncase "$1" in -*|*.conf) set -- redis-server "$@" ;; esac\n' \
                 b'[ "$1" != redis-server ] || set -- "$@" --protected-mode no\nexec "$@"\n'
    layers = [busybox(), programs("/usr/bin/redis-server", "/usr/bin/redis-cli"), Layer({"/entrypoint": entrypoint})]
    return Image(name, layers, {"Entrypoint": ["/entrypoint"], "Cmd": ["redis-server"], "WorkingDir": "/data",
                                "Volumes": {"/data": {}}, "ExposedPorts": {"6379/tcp": {}}})


def postgres(name):
    home = sorted(glob.glob("/usr/lib/postgresql/*/bin/initdb"))[-1][:-len("/bin/initdb")]
    tools = [f"{home}/bin/{tool}" for tool in ("createdb", "initdb", "pg_ctl", "pg_isready", "postgres", "psql")]
    modules = [f"{home}/lib/{module}.so" for module in ("dict_snowball", "plpgsql")]
    with open("/usr/share/zoneinfo/UTC", "rb") as file:
        utc = File(file.read())
    own = Layer({"/entrypoint": POSTGRES_ENTRYPOINT,
                 "/etc/passwd": File(b"root:x:0:0::/root:/bin/sh\npostgres:x:999:999::/var/lib/postgresql:/bin/sh\n"),
                 "/etc/group": File(b"root:x:0:\npostgres:x:999:\n"),
                 "/usr/share/zoneinfo/UTC": utc, "/usr/share/zoneinfo/Etc/UTC": utc, "/etc/localtime": utc})
    layers = [busybox(), programs(*tools, *modules, "/usr/bin/setpriv"),
              tree("/usr/share/postgresql/" + os.path.basename(home)), own]
    data = "/var/lib/postgresql/data"
    return Image(name, layers, {"Entrypoint": ["/entrypoint"], "Cmd": ["postgres"], "StopSignal": "SIGINT",
                                "Env": [f"PATH={home}/bin:/usr/sbin:/usr/bin:/sbin:/bin", f"PGDATA={data}"],
                                "Volumes": {data: {}}, "ExposedPorts": {"5432/tcp": {}}})


def image(name):
    return {"redis": redis, "postgres": postgres}.get(name.split(":")[0], shell)(name)


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    save(sys.argv[1], *map(image, sys.argv[2:]))
