"""A real etcd for measurements of speed, and the CPU time of processes. Needs Linux."""
import collections
import contextlib
import os
import subprocess
import tempfile

from cluster import BUILD, HERE

Server = collections.namedtuple("Server", "client_options pids")


@contextlib.contextmanager
def running_server(members, has_tls, is_on_disk, version="3.6"):
    """Runs a new cluster. Gives the options with which a driver reaches it, and the process ids of its members."""
    with tempfile.TemporaryDirectory(dir=BUILD if is_on_disk else "/dev/shm") as data:
        command = [f"{HERE}/../../../bin/real-etcd", version, "--members", str(members), *(["--tls", data] if has_tls else [])]
        with subprocess.Popen(command, env={**os.environ, "TMPDIR": data}, stdout=subprocess.PIPE, text=True) as process:
            try:
                ready = process.stdout.readline().split()
                if not ready:
                    raise SystemExit("etcd has not started")
                with open(f"/proc/{process.pid}/task/{process.pid}/children") as children:
                    pids = children.read().split()
                yield Server(["--endpoints", ready[1], *(["--cacert", f"{data}/ca.pem"] if has_tls else [])], pids)
            finally:
                process.terminate()


@contextlib.contextmanager
def delayed(server, round_trip_millis):
    """Yields the same cluster behind relays that add a round-trip time."""
    flag, endpoints, *other_options = server.client_options
    with contextlib.ExitStack() as running:
        urls = []
        for endpoint in endpoints.split(","):
            scheme, address = endpoint.split("://")
            command = [f"{BUILD}/fault-tools", "delay", address, f"{round_trip_millis}ms"]
            relay = running.enter_context(subprocess.Popen(command, stdout=subprocess.PIPE, text=True))
            running.callback(relay.terminate)
            urls.append(f"{scheme}://{relay.stdout.readline().strip()}")
        yield Server([flag, ",".join(urls), *other_options], server.pids)


def cpu_micros(*pids):
    """Returns the CPU time of processes. Asking etcd for its metrics would add to it."""
    return sum(_name_and_micros(f"/proc/{pid}")[1] for pid in pids)


def compiler_micros(pid: int) -> dict[str, float]:
    """Returns the CPU time of a JVM's JIT compiler threads, by thread ID. Other processes have none."""
    found = {}
    for thread in os.listdir(f"/proc/{pid}/task"):
        try:
            name, micros = _name_and_micros(f"/proc/{pid}/task/{thread}")
        except (FileNotFoundError, ProcessLookupError):
            continue  # The thread has just ended.
        if "CompilerThre" in name:  # Linux truncates the name.
            found[thread] = micros
    return found


def _name_and_micros(folder: str) -> tuple[str, float]:
    with open(f"{folder}/stat") as stat:
        name, _, fields = stat.read().partition("(")[2].rpartition(")")
    user, system = fields.split()[11:13]
    return name, (int(user) + int(system)) * 1e6 / os.sysconf("SC_CLK_TCK")
