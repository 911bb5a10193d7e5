"""The behavior of Docker's API. These cases run inside `gyre run --docker`, or against any engine at DOCKER_HOST."""

import base64
import io
import json
import os
import socket
import tarfile
import tempfile
import time
import unittest

from docker_api import ADDRESS, Container, ask, call, connect, start_redis, tar, wait_for

ECHO = "while :; do echo $(hostname) | nc -l -p 7; done"


def in_network(name, *aliases):
    return {"host": {"NetworkMode": name}, "NetworkingConfig": {"EndpointsConfig": {name: {"Aliases": aliases}}}}


class EngineCase(unittest.TestCase):
    def tearDown(self):
        for container in call("GET", "/containers/json", all=1).json:
            call("DELETE", "/containers/" + container["Id"], force=1)


class Lifecycle(EngineCase):
    def test_system(self):
        self.assertEqual(call("GET", "/_ping").body, b"OK")
        self.assertEqual(call("GET", "/version").json["Os"], "linux")
        self.assertEqual(call("GET", "/info").json["OSType"], "linux")
        self.assertEqual(call("GET", "/images/busybox/json").json["Config"]["Cmd"], ["sh"])
        self.assertIn(call("GET", "/images/busybox/json").json["Id"], [i["Id"] for i in call("GET", "/images/json").json])
        self.assertEqual(call("GET", "/images/absent/json").status, 404)
        self.assertEqual(call("GET", "/containers/absent/json").status, 404)

    def test_exit_status_and_streams(self):
        container = Container("echo out; echo $A >&2; pwd; id -u; printf end; exit 3", Env=["A=a b"],
                              WorkingDir="/tmp", User="nobody")
        self.assertEqual(container.inspect()["State"]["Status"], "created")
        self.assertEqual(container.do("start").wait(), 3)
        self.assertEqual(container.logs(), ("out\n/tmp\n65534\nend", "a b\n"))
        self.assertEqual(container.call("GET", "logs", stdout=1, tail=1).streams()[0], "end")
        state = container.inspect()["State"]
        self.assertEqual((state["Status"], state["Running"], state["ExitCode"]), ("exited", False, 3))
        self.assertEqual(container.call("POST", "stop").status, 304)
        self.assertEqual(container.call("POST", "kill").status, 409)

    def test_followed_log_ends_with_the_container(self):
        container = Container("echo one; sleep 1; echo two").do("start")
        self.assertEqual(container.logs(follow=1)[0], "one\ntwo\n")

    def test_stop_has_a_grace_period(self):
        polite = Container("trap 'exit 5' TERM; echo up; while :; do sleep 0.1; done").do("start")
        deaf = Container("trap '' TERM; echo up; while :; do sleep 0.1; done").do("start")
        wait_for(lambda: polite.logs()[0] and deaf.logs()[0])
        self.assertEqual(polite.do("stop").wait(), 5)
        begun = time.monotonic()
        self.assertEqual(deaf.do("stop", t=2).wait(), 137)
        self.assertGreaterEqual(time.monotonic() - begun, 2)

    def test_restart_keeps_files(self):
        container = Container("echo x >> /count; exec sleep 1000").do("start")
        wait_for(lambda: container.run("cat /count")[1])
        container.do("restart", t=0)
        wait_for(lambda: container.run("cat /count")[1] == "x\nx\n")
        self.assertEqual(container.do("kill").wait(), 137)

    def test_names_filters_and_removal(self):
        container = Container(name="web", Labels={"team": "a"}).do("start")
        Container(Labels={"team": "b"})
        self.assertEqual(call("POST", "/containers/create", {"Image": "busybox"}, name="web").status, 409)
        listed = call("GET", "/containers/json", all=1, filters=json.dumps({"label": ["team=a"]})).json
        self.assertEqual([each["Names"] for each in listed], [["/web"]])
        self.assertEqual(call("GET", f"/containers/{container.id[:12]}/json").json["Name"], "/web")
        self.assertEqual(call("DELETE", "/containers/web").status, 409)
        self.assertEqual(call("DELETE", "/containers/web", force=1).status, 204)
        self.assertEqual(container.call("GET", "json").status, 404)

    def test_name_filter_is_a_regular_expression(self):
        for name in ("app-db-1", "app-db-12", "my-app-db-1", "a" * 100):
            Container(name=name)
        for pattern, names in {"^/app-.*-1$": ["/app-db-1"], r"^app-db-\d{2}": ["/app-db-12"],
                               "(?i)MY|-12": ["/app-db-12", "/my-app-db-1"], "(a*)*z": []}.items():
            listed = call("GET", "/containers/json", all=1, filters=json.dumps({"name": [pattern]})).json
            self.assertEqual(sorted(each["Names"][0] for each in listed), names)

    def test_a_long_run_resets_the_restart_delay(self):
        """Seven quick exits raise the delay to 6.4 s. The eighth run is long, and the ninth is the last."""
        script = "echo >> /runs; [ $(wc -l < /runs) != 8 ] || sleep 10; date +%s; exit 1"
        container = Container(script, host={"RestartPolicy": {"Name": "on-failure", "MaximumRetryCount": 8}}).do("start")
        while container.inspect()["State"]["Status"] != "exited":
            time.sleep(5)
        exits = [int(line) for line in container.logs()[0].split()]
        self.assertEqual(len(exits), 9)
        self.assertGreaterEqual(exits[7] - exits[6], 16)
        self.assertLess(exits[8] - exits[7], 6)

    def test_auto_remove_and_restart_policy(self):
        gone = Container("true", host={"AutoRemove": True}).do("start")
        wait_for(lambda: gone.call("GET", "json").status == 404)
        failing = Container("exit 1", host={"RestartPolicy": {"Name": "on-failure", "MaximumRetryCount": 2}}).do("start")
        wait_for(lambda: failing.inspect()["RestartCount"] == 2 and failing.inspect()["State"]["Status"] == "exited")

    def test_missing_program(self):
        started = Container(Cmd=["no-such-program"]).call("POST", "start")
        self.assertGreaterEqual(started.status, 400)
        self.assertIn("executable file", started.json["message"])

    def test_health(self):
        check = {"Test": ["CMD-SHELL", "cat /ok"], "Interval": 10**8, "Retries": 3, "Timeout": 10**9}
        container = Container(Healthcheck=check).do("start")
        for script, status in (("true", "unhealthy"), ("echo fine > /ok", "healthy")):
            container.run(script)
            wait_for(lambda wanted=status: container.inspect()["State"]["Health"]["Status"] == wanted)
        self.assertEqual(container.inspect()["State"]["Health"]["Log"][-1]["Output"].strip(), "fine")

    def test_clock_is_the_tests(self):
        container = Container().do("start")
        for _ in range(5):
            before = int(time.time())
            self.assertIn(int(container.run("date +%s")[1]), range(before, int(time.time()) + 1))
            time.sleep(0.23)


class Processes(EngineCase):
    def test_exec(self):
        container = Container(Env=["A=1"]).do("start")
        self.assertEqual(container.run("echo $A$B $(id -un) $PWD; echo e >&2; exit 4", Env=["B=2"], User="nobody",
                                       WorkingDir="/tmp"), (4, "12 nobody /tmp\n", "e\n"))
        self.assertEqual(len(container.run("seq 100000")[1]), 588895)
        container.do("kill")
        self.assertEqual(container.call("POST", "exec", {"Cmd": ["true"]}).status, 409)

    def test_exec_as_a_new_user(self):
        container = Container().do("start")
        container.run("echo app:x:1234:99::/srv:/bin/sh >> /etc/passwd; echo team:x:77:app >> /etc/group")
        self.assertEqual(container.run("echo $(id -u) $(id -G) $HOME", User="app")[1], "1234 99 77 /srv\n")

    def test_program_is_process_1_for_signals(self):
        container = Container("trap 'echo reloaded' HUP; echo up; while :; do sleep 0.1; done").do("start")
        wait_for(lambda: container.logs()[0])
        self.assertEqual(container.run("kill -HUP 1", User="nobody")[0], 1)
        # Process 1 ignores a signal from inside for which it has no handler.
        self.assertEqual(container.run("kill -USR1 1 && kill -KILL 1 && kill -HUP 1")[0], 0)
        wait_for(lambda: container.logs()[0] == "up\nreloaded\n")

    def test_input_and_upgrade(self):
        container = Container().do("start")
        process = container.call("POST", "exec", {"Cmd": ["wc", "-c"], "AttachStdin": True, "AttachStdout": True})
        with socket.create_connection((ADDRESS.hostname, ADDRESS.port)) as stream:
            stream.sendall(f"POST /exec/{process.json['Id']}/start HTTP/1.1\r\nHost: docker\r\nConnection: Upgrade\r\n"
                           "Upgrade: tcp\r\nContent-Type: application/json\r\nContent-Length: 2\r\n\r\n{}".encode())
            self.assertIn(b" 101 ", stream.recv(1000))
            stream.sendall(b"a \\n\n" * 100000)
            stream.shutdown(socket.SHUT_WR)
            self.assertTrue(stream.makefile("rb").read().endswith(b"500000\n"))

    def test_terminal(self):
        container = Container("test -t 1 && echo terminal", Tty=True).do("start")
        container.wait()
        self.assertEqual(container.call("GET", "logs", stdout=1).body, b"terminal\r\n")


class Files(EngineCase):
    def fetch(self, container, path):
        with tarfile.open(fileobj=io.BytesIO(container.call("GET", "archive", path=path).body)) as archive:
            return {e.name: archive.extractfile(e).read() if e.isfile() else e.linkname for e in archive}

    def test_copies_before_during_and_after_a_run(self):
        content = bytes(range(256)) * 20000
        container = Container("cat /tmp/a/é; exec sleep 1000")
        self.assertEqual(container.call("PUT", "archive", tar({"a/é": b"early\n"}), path="/tmp").status, 200)
        container.do("start")
        self.assertEqual(wait_for(lambda: container.logs()[0]), "early\n")
        self.assertEqual(container.call("PUT", "archive", tar({"a/big": content, "a/l": "big"}), path="/tmp").status, 200)
        self.assertEqual(container.run("stat -c '%a %s' /tmp/a/big")[1], f"750 {len(content)}\n")
        container.do("kill")
        self.assertEqual(self.fetch(container, "/tmp/a"), {"a": "", "a/big": content, "a/l": "big", "a/é": b"early\n"})
        header = container.call("HEAD", "archive", path="/tmp/a/big").headers["X-Docker-Container-Path-Stat"]
        self.assertEqual(json.loads(base64.b64decode(header))["size"], len(content))
        self.assertEqual(container.call("GET", "archive", path="/absent").status, 404)

    def test_copy_stays_inside(self):
        container = Container().do("start")
        with tempfile.TemporaryDirectory() as outside:
            container.call("PUT", "archive", tar({f"../../..{outside}/x": b"x"}), path="/tmp")
            container.call("PUT", "archive", tar({"link": outside, "link/y": b"y"}), path="/tmp")
            self.assertEqual(os.listdir(outside), [])

    def test_named_volume(self):
        self.assertEqual(call("POST", "/volumes/create", {"Name": "shared"}).status, 201)
        writer = Container("echo kept > /v/file", host={"Binds": ["shared:/v"]})
        writer.do("start").wait()
        self.assertEqual(call("DELETE", "/volumes/shared").status, 409)
        writer.call("DELETE", "")
        mount = {"Type": "volume", "Source": "shared", "Target": "/w", "ReadOnly": True}
        reader = Container(host={"Mounts": [mount], "Tmpfs": {"/scratch": "rw,size=1m"}}).do("start")
        self.assertEqual(reader.run("cat /w/file; touch /scratch/x && touch /w/x")[:2], (1, "kept\n"))
        reader.call("DELETE", "", force=1)
        self.assertIn("shared", [each["Name"] for each in call("GET", "/volumes").json["Volumes"]])
        self.assertEqual(call("DELETE", "/volumes/shared").status, 204)
        self.assertEqual(Container(host={"Binds": ["shared:/v"]}).do("start").run("ls /v")[1], "")

    def test_bind_mount_of_files_that_the_test_made(self):
        with tempfile.TemporaryDirectory() as directory:
            with open(directory + "/setting", "w", encoding="utf-8") as file:
                file.write("on")
            binds = [directory + ":/d:ro", directory + "/setting:/f", os.path.abspath(__file__) + ":/own"]
            container = Container(host={"Binds": binds}).do("start")
            self.assertEqual(container.run("cat /d/setting /f; head -c 3 /own")[1], 'onon"""')


class Networks(EngineCase):
    def test_published_port_and_pause(self):
        redis = start_redis()
        with connect(redis) as connection:
            self.assertEqual(ask(connection, "PING"), "+PONG")
            redis.do("pause")
            self.assertRaises(TimeoutError, ask, connection, "PING")
            redis.do("unpause")
            self.assertEqual(connection.recv(100), b"+PONG\r\n")
        port = redis.port("6379/tcp")
        taken = Container(host={"PortBindings": {"7/tcp": [{"HostPort": str(port)}]}}, ExposedPorts={"7/tcp": {}})
        self.assertEqual(taken.call("POST", "start").status, 500)
        redis.do("stop")
        self.assertRaises(ConnectionRefusedError, socket.create_connection, ("127.0.0.1", port))

    def test_port_of_the_test_is_not_taken_over(self):
        for protocol, kind in ("tcp", socket.SOCK_STREAM), ("udp", socket.SOCK_DGRAM):
            with socket.socket(type=kind) as own:
                own.bind(("", 0))
                if protocol == "tcp":
                    own.listen()
                container = Container(host={"PortBindings": {f"7/{protocol}": [{"HostPort": str(own.getsockname()[1])}]}})
                started = container.call("POST", "start")
                self.assertEqual(started.status, 500)
                self.assertIn("address already in use", started.json["message"])
            container.do("start")

    def test_published_port_on_the_gateway(self):
        ports = {"7/tcp": [{}], "8/tcp": [{"HostIp": "127.0.0.1"}]}
        server = Container("nc -ll -p 8 -e echo private & exec nc -ll -p 7 -e echo public", host={"PortBindings": ports})
        gateway = server.do("start").inspect()["NetworkSettings"]["Gateway"]
        for client in (Container().do("start"), server):
            wait_for(lambda: client.run(f"nc {gateway} {server.port('7/tcp')}")[1] == "public\n")
        wait_for(lambda: server.run("nc localhost 8")[1] == "private\n")
        self.assertEqual(server.run(f"nc {gateway} {server.port('8/tcp')}")[:2], (1, ""))
        with socket.create_connection((gateway, server.port("7/tcp"))) as connection:
            self.assertEqual(connection.getpeername(), (gateway, server.port("7/tcp")))
            self.assertEqual(connection.recv(100), b"public\n")

    def test_each_network_has_its_own_aliases(self):
        clients = {}
        for name in ("left", "right"):
            self.assertEqual(call("POST", "/networks/create", {"Name": name}).status, 201)
            server = Container(ECHO, Hostname=name + "-db", **in_network(name, "db")).do("start")
            clients[name] = Container(**in_network(name)).do("start")
        for name, client in clients.items():
            wait_for(lambda: client.run("nc -w 1 db 7")[1] == name + "-db\n")
        address = server.inspect()["NetworkSettings"]["Networks"]["right"]["IPAddress"]
        self.assertEqual(clients["left"].run(f"nc -w 1 {address} 7")[1], "")
        self.assertEqual(len(call("GET", "/networks/right").json["Containers"]), 2)
        self.assertEqual(call("DELETE", "/networks/right").status, 403)
        call("POST", "/networks/right/disconnect", {"Container": server.id})
        self.assertEqual(clients["right"].run(f"nc -w 1 {address} 7")[1], "")
        call("POST", "/networks/right/connect", {"Container": server.id, "EndpointConfig": {"Aliases": ["again"]}})
        wait_for(lambda: clients["right"].run("nc -w 1 again 7")[1] == "right-db\n")

    def test_container_reaches_the_test(self):
        with socket.create_server(("", 0)) as server:
            script = f"echo hello | nc host.docker.internal {server.getsockname()[1]}"
            Container(script, host={"ExtraHosts": ["host.docker.internal:host-gateway"]}).do("start")
            server.settimeout(10)
            with server.accept()[0] as connection:
                self.assertEqual(connection.recv(100), b"hello\n")


class OnlyInGyre(EngineCase):
    def refusal(self, response):
        self.assertIn(response.status, (500, 501), response.body)
        self.assertTrue(response.json["message"].startswith("gyre: "))
        return response.json["message"]

    def test_refusals(self):
        self.assertIn("cannot be built", call("POST", "/build", tar({"Dockerfile": b""})).json["error"])
        self.assertIn("GET /events", self.refusal(call("GET", "/events")))
        self.assertIn("regular expression", self.refusal(call("GET", "/volumes", filters=json.dumps({"name": [r"\pL"]}))))
        for word, host in {"privileged": {"Privileged": True}, "host's network": {"NetworkMode": "host"},
                           "socket": {"Binds": ["/var/run/docker.sock:/s"]}, "pid": {"PidMode": "host"}}.items():
            self.assertIn(word, self.refusal(call("POST", "/containers/create", {"Image": "busybox", "HostConfig": host})))
        self.assertIn("gyre images pull absent:1", call("POST", "/images/create", fromImage="absent", tag="1").json["message"])

    def test_archive_limit(self):
        entry = tarfile.TarInfo("large")
        entry.size = (128 << 20) + 1
        self.assertIn("128 MiB", self.refusal(Container().call("PUT", "archive", entry.tobuf(), path="/")))

    def test_bind_mount_is_copy_on_write(self):
        here = os.path.dirname(os.path.abspath(__file__))
        self.assertEqual(Container("echo x > /d/new", host={"Binds": [here + ":/d"]}).do("start").wait(), 0)
        self.assertFalse(os.path.exists(here + "/new"))

    def test_ryuk_is_harmless(self):
        host = {"Privileged": True, "Binds": ["/var/run/docker.sock:/var/run/docker.sock"], "PublishAllPorts": True}
        ryuk = Container(Image="testcontainers/ryuk:0.11.0", host=host, ExposedPorts={"8080/tcp": {}}).do("start")
        self.assertIn("Started", ryuk.logs()[0])
        with socket.create_connection(("localhost", ryuk.port("8080/tcp"))) as connection:
            connection.sendall(b"label=a\n")
            self.assertEqual(connection.recv(100), b"ACK\n")


if __name__ == "__main__":
    unittest.main()
