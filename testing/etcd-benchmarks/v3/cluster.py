"""A real etcd cluster of three members behind a network that can fail."""
import json
import os
import re
import shutil
import signal
import subprocess
import threading
import time
import urllib.request

HERE = os.path.dirname(os.path.abspath(__file__))
BUILD = os.environ.get("BENCH_V3_BUILD", os.path.join(HERE, "../target/v3"))
DATA = os.environ.get("BENCH_V3_DATA", "/dev/shm/pinwheel-v3")
ETCD = os.environ.get("ETCD", "etcd")
ETCDCTL = os.environ.get("ETCDCTL", "etcdctl")
TOOLS = os.path.join(BUILD, "fault-tools")
MEMBERS = range(3)
WITHOUT_PROXY = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def url(port):
    return f"http://127.0.0.1:{port}"


class Member:
    """One etcd process. Its peers reach it through the network."""

    def __init__(self, ports, index):
        self.url = url(ports.member[index])
        self.process = None
        data = f"{DATA}/{ports.first}-m{index}"
        shutil.rmtree(data, ignore_errors=True)
        os.makedirs(DATA, exist_ok=True)
        self.log = data + ".log"
        self.command = [
            ETCD, "--name", f"m{index}", "--data-dir", data, "--log-level", "error",
            "--listen-client-urls", self.url, "--advertise-client-urls", self.url,
            "--listen-peer-urls", url(ports.peer[index]), "--initial-advertise-peer-urls", url(ports.forwarded_peer[index]),
            "--initial-cluster", ",".join(f"m{i}={url(ports.forwarded_peer[i])}" for i in MEMBERS),
            "--initial-cluster-token", str(ports.first)]

    def start(self):
        with open(self.log, "ab") as log:
            self.process = subprocess.Popen(self.command, stdout=log, stderr=log)

    def pause(self):
        self.process.send_signal(signal.SIGSTOP)

    def resume(self):
        self.process.send_signal(signal.SIGCONT)

    def expired_leases(self):
        """Returns how many leases this member has revoked since its start, because it took them for expired."""
        with WITHOUT_PROXY.open(f"{self.url}/metrics", timeout=10) as response:
            return int(re.search(r"^etcd_debugging_server_lease_expired_total (\d+)", response.read().decode(), re.MULTILINE)[1])

    def terminate(self):
        self.process.terminate()
        self.process.wait()

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()


class Ports:
    """The ports of one cluster."""

    def __init__(self, first):
        self.first = first
        self.member, self.peer, self.forwarded_peer, self.endpoint = (
            [first + offset + i for i in MEMBERS] for offset in (1, 11, 21, 31))


class Output(threading.Thread):
    """A program whose lines are collected, split into words."""

    def __init__(self, command, errors=subprocess.DEVNULL, environment=None):
        super().__init__(daemon=True)
        self.lines = []
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors, text=True,
                                        env={**os.environ, **(environment or {})})
        self.start()

    def run(self):
        for line in self.process.stdout:
            self.lines.append(line.split())

    def end(self):
        self.process.kill()
        self.process.wait()
        self.join(10)


class Network:
    """Forwards ports, until it is told not to; see tools/network.go for the commands."""

    def __init__(self):
        self.process = subprocess.Popen([TOOLS, "network"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def __call__(self, *command):
        print(*command, file=self.process.stdin, flush=True)
        answer = self.process.stdout.readline().strip()
        if not answer or answer.startswith("error"):
            raise RuntimeError(f"{command}: {answer or 'the network has ended'}")
        return answer


class Cluster:
    """Three members with default settings. The client under test uses the endpoints, which the network forwards."""

    def __init__(self, first_port):
        self.ports = Ports(first_port)
        self.members = [Member(self.ports, i) for i in MEMBERS]
        self.network = Network()
        self.past = []  # The history that a compaction has deleted.
        self.ids = []
        self.leader = 0
        for i in MEMBERS:
            self.network("listen", self.ports.forwarded_peer[i], self.ports.peer[i])
        for member in self.members:
            member.start()
        self.await_leader()

    def urls(self):
        return [member.url for member in self.members]

    def await_leader(self):
        """Waits until all three members know the same leader."""
        end = time.time() + 30
        while not self.has_leader():
            if time.time() > end:
                raise RuntimeError("the cluster has no leader, see " + self.members[0].log)
            time.sleep(0.1)

    def has_leader(self):
        result = subprocess.run(
            [ETCDCTL, "--endpoints", ",".join(self.urls()), "--command-timeout=2s", "endpoint", "status", "-w", "json"],
            stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        if result.returncode:
            return False
        statuses = [member["Status"] for member in json.loads(result.stdout)]
        self.ids = [status["header"]["member_id"] for status in statuses]
        leaders = {status.get("leader") for status in statuses}
        if len(statuses) < 3 or len(leaders) > 1 or not leaders <= set(self.ids):
            return False
        self.leader = self.ids.index(leaders.pop())
        return True

    def history(self, member):
        """Every change since the beginning, as that member knows it: [revision, "put" or "delete", key, =value, version]."""
        first = int(self.past[-1][0]) + 1 if self.past else 1
        for _ in range(10):
            result = subprocess.run([TOOLS, "history", self.members[member].url, str(first)],
                                    stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
            if result.returncode == 0:
                return self.past + [line.split() for line in result.stdout.splitlines()]
        raise RuntimeError("the history could not be read")

    def compact(self, member):
        """Deletes the history, after saving it."""
        self.past = self.history(member)
        subprocess.run([ETCDCTL, "--endpoints", self.members[member].url, "compact", self.past[-1][0]],
                       check=True, stdout=subprocess.DEVNULL)

    def stop(self):
        for member in self.members:
            member.kill()
        self.network.process.kill()
        self.network.process.wait()
