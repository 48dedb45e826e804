#!/usr/bin/env python3
"""Measures what reading a large range costs etcd: a scan of Pinwheel, and Go's clientv3 in the form of etcdctl.

One member has its data in memory: a range of small keys, and one with a tenth of them. The clients take turns. Prints
the medians of the member's CPU time and of the time that the client waits. "etcdctl get" reads all in one response,
which jetcd would do, too. Needs Linux.
"""
import argparse
import collections
import contextlib
import glob
import os
import subprocess
import time
from statistics import median

from cluster import HERE
from server import cpu_micros, running_server

REAL_ETCD = f"{HERE}/../../../bin/real-etcd"
TARGET = f"{HERE}/../target"


@contextlib.contextmanager
def pinwheel(endpoint, java_options):
    """Runs ScanDriver. Gives a function that sends it a command, and checks the number of keys."""
    command = ["java", *java_options, "dev.pinwheel.etcd.benchmarks.driver.ScanDriver", endpoint]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        def ask(line, keys):
            print(line, file=process.stdin, flush=True)
            answer = process.stdout.readline().strip()
            if answer != str(keys):
                raise SystemExit(f"{line} gave {answer or 'no'} keys instead of {keys}")
        yield ask


def etcdctl(version, endpoint, *options):
    """Returns a function that reads a prefix."""
    program = subprocess.check_output([REAL_ETCD, "--tool", "etcdctl", version], text=True).strip()
    return lambda prefix, keys: subprocess.run(
        [program, "--endpoints", endpoint, "--command-timeout=60s", "get", prefix, "--prefix", "-w", "protobuf", *options],
        stdout=subprocess.DEVNULL, check=True)


def take_turns(readers, ranges, pid, rounds):
    """Returns the medians of CPU time and waiting time, by reader and prefix.

    A turn reads as many keys of each range. Otherwise the small one would either have a garbage collection or not.
    """
    turns = collections.defaultdict(list)
    for _ in range(rounds):
        for name, read in readers.items():
            for prefix, keys in ranges.items():
                times = max(ranges.values()) // keys
                cpu, start = cpu_micros(pid), time.monotonic()
                for _ in range(times):
                    read(prefix, keys)
                turns[name, prefix].append(((cpu_micros(pid) - cpu) / 1e6 / times, (time.monotonic() - start) / times))
    return {key: [median(column) for column in zip(*figures)] for key, figures in turns.items()}


def print_rows(version, readers, figures):
    """Compares each reader with the first one."""
    base = figures[next(iter(readers)), "large/"][0]
    for name in readers:
        (cpu, waited), (small, _) = figures[name, "large/"], figures[name, "small/"]
        print(f"| {version} | {name} | {cpu:.2f} | {cpu / base:.2f} | {cpu / small:.1f} | {waited:.2f} |", flush=True)


def measure(version, options):
    ranges = {"large/": options.keys, "small/": options.keys // 10}
    jars = [jar for name in ("api", "core", "transport-jdk") for jar in glob.glob(f"{TARGET}/lib/etcd-{name}-[0-9]*.jar")]
    with running_server(1, False, False, version) as server, pinwheel(server.client_options[1], ["-cp", ":".join([f"{TARGET}/classes", *jars])]) as ask:
        for prefix, keys in ranges.items():
            ask(f"fill {prefix} {options.names} {keys}", keys)
        stream = ["--stream"] if version == "3.7" else []
        readers = {" ".join(["etcdctl get", *stream]): etcdctl(version, server.client_options[1], *stream)}
        for way in options.ways:
            readers[way] = lambda prefix, keys, way=way: ask(f"{way} {prefix}", keys)
        print_rows(version, readers, take_turns(readers, ranges, server.pids[0], options.rounds))


def main():
    parser = argparse.ArgumentParser(prog="bench-v3 scans", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--versions", nargs="+", choices=["3.4", "3.5", "3.6", "3.7"], default=["3.7", "3.6"])
    parser.add_argument("--ways", nargs="+", choices=["scan", "mirror"], default=["scan"])
    parser.add_argument("--names", choices=["numbered", "tree"], default="numbered", help="a tree has directories of many sizes")
    parser.add_argument("--keys", type=int, default=1_000_000, help="of the large range; default: %(default)s")
    parser.add_argument("--rounds", type=int, default=3, help="default: %(default)s")
    options = parser.parse_args()
    if options.keys < 10 or options.rounds < 1:
        parser.error("give at least 10 keys and 1 round")
    os.environ["ETCD_MAX_TXN_OPS"] = "1000"  # ScanDriver writes so many keys at once.
    print(f"| etcd | {options.keys:,} keys | etcd's CPU time, s | to etcdctl | to a tenth of the keys | waited, s |\n|---|---|---:|---:|---:|---:|")
    for version in options.versions:
        measure(version, options)


if __name__ == "__main__":
    main()
