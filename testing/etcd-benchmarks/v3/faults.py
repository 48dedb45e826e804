#!/usr/bin/env python3
"""Measures clients of the v3 API while members of a real etcd cluster fail.

Each run has its own cluster of three members, one client and one fault. At first the client can reach only one member,
the victim, so that its watch, lease and lock are there when the fault begins. What the client reports is then compared
with the history of the cluster. docs/production/faults.md describes the faults, and drivers.md the drivers and the table.
"""
import argparse
import concurrent.futures
import json
import os
import queue
import random
import subprocess
import sys
import time
from typing import Callable, NamedTuple

import evaluation
import table
from access import Balancer, OneName, ThreeEndpoints
from cluster import BUILD, DATA, MEMBERS, TOOLS, Cluster, Member, Output

FIRST_PORT = int(os.environ.get("BENCH_V3_PORT", 23000))
DRIVERS = ["jdk", "apache", "okhttp", "jetty", "jetcd", "clientv3"]
WORKING = {("get", "ok"), ("put", "ok"), ("cas", "ok"), ("watch", "event"), ("lease", "renewed"), ("lock", "held")}


def stopping(stop, seconds, resume):
    """Returns a fault that stops the victim for some time."""
    def inject(cluster, victim):
        stop(cluster.members[victim])
        time.sleep(seconds)
        resume(cluster.members[victim])
    return inject


kill = stopping(Member.kill, 12, Member.start)
terminate = stopping(Member.terminate, 12, Member.start)
pause = stopping(Member.pause, 15, Member.resume)


def pause_and_compact(cluster, victim):
    cluster.members[victim].pause()
    time.sleep(10)
    cluster.compact(cluster.leader)
    time.sleep(5)
    cluster.members[victim].resume()


def pause_two(cluster, victim):
    for member in (victim, cluster.leader):
        cluster.members[member].pause()
    time.sleep(12)
    for member in (victim, cluster.leader):
        cluster.members[member].resume()


def restart_all(cluster, victim):
    for i in MEMBERS:
        member = cluster.members[(victim + i) % 3]
        member.terminate()
        member.start()
        cluster.await_leader()
        time.sleep(2)


def cut_off_from_peers(cluster, victim):
    cluster.network("cut", cluster.ports.forwarded_peer[victim])
    cluster.network("cut-member", f"{cluster.ids[victim]:x}")
    time.sleep(15)
    cluster.network("heal")


def cut_off_from_client(cluster, victim):
    cluster.network("cut", cluster.ports.endpoint[victim])
    time.sleep(15)
    cluster.network("heal")


def reset_connections(cluster, victim):
    end = time.time() + 10
    while time.time() < end:
        for port in cluster.ports.endpoint:
            cluster.network("reset", port)
        time.sleep(random.uniform(0.3, 1.3))


def forget_connections(cluster, victim):
    cluster.network("forget", cluster.ports.endpoint[0])
    time.sleep(45)  # Longer than any client's default for keep-alives. The connections never come back.


class Fault(NamedTuple):
    inject: Callable
    on_leader: bool
    observed_after: int = 9  # Seconds.
    access: type = ThreeEndpoints


FAULTS = {
    "kill-follower": Fault(kill, on_leader=False),
    "kill-leader": Fault(kill, on_leader=True),
    "terminate-leader": Fault(terminate, on_leader=True),
    "restart-all": Fault(restart_all, on_leader=False),
    "pause-follower": Fault(pause, on_leader=False),
    "pause-leader": Fault(pause, on_leader=True),
    "pause-and-compact": Fault(pause_and_compact, on_leader=False),
    "no-quorum": Fault(pause_two, on_leader=False),
    # TCP sends lost data again up to 10.4 s after a cut of 15 s.
    "cut-from-peers": Fault(cut_off_from_peers, on_leader=False, observed_after=14),
    "cut-from-client": Fault(cut_off_from_client, on_leader=False, observed_after=14),
    "resets": Fault(reset_connections, on_leader=False),
    "pause-behind-balancer": Fault(pause, on_leader=False, access=Balancer),
    "forgotten-connections": Fault(forget_connections, on_leader=False, observed_after=0, access=Balancer),
    "pause-behind-name": Fault(pause, on_leader=False, access=OneName),
}


def run(first_port, name, settings, fault_name, round_):
    """One client, one cluster, one fault. Returns the figures."""
    fault = FAULTS[fault_name]
    cluster = Cluster(first_port)
    outputs = []
    victim = cluster.leader if fault.on_leader else (cluster.leader + 1) % 3
    access = fault.access(cluster, victim)
    try:
        feed = Output([TOOLS, "feed", ",".join(cluster.urls())])
        outputs.append(feed)
        access.open(victim)
        with open(f"{DATA}/{first_port}-driver.err", "w") as errors:
            driver = Output([f"{BUILD}/{name}", "--endpoints", ",".join(access.endpoints), "--settings", settings], errors, access.environment)
        outputs.append(driver)
        await_all_workers(driver, name)
        for member in MEMBERS:
            if member != victim:
                access.open(member)
        end = time.time() + 5  # Some clients use one endpoint only.
        while 0 in access.connections() and time.time() < end:
            time.sleep(0.1)
        connections = access.connections()
        time.sleep(2)

        begin = micros()
        fault.inject(cluster, victim)
        healed = micros()
        time.sleep(fault.observed_after)
        times = evaluation.Fault(begin, healed, micros())
        feed.process.stdin.close()  # It stops writing, but late events may still come.
        time.sleep(3)
        driver.end()
        feed.end()
        history = cluster.history(victim)
        expired = cluster.members[victim].expired_leases()
    finally:
        for output in outputs:
            output.end()
        access.close()
        cluster.stop()
    write_log(f"{DATA}/{fault_name}-{name}-{settings}-{round_}.log", times, driver.lines, history)
    figures = evaluation.evaluate(driver.lines, feed.lines, history, times)
    figures["lease"]["revoked_by_victim"] = expired
    return {"driver": name, "settings": settings, "fault": fault_name, "round": round_, "connections": connections, **figures}


def await_all_workers(driver, name):
    end = time.time() + 40
    while missing := WORKING - {(line[0], line[3]) for line in list(driver.lines) if len(line) > 3}:
        if time.time() > end:
            raise RuntimeError(f"{name} has not done {missing}; its last lines: {driver.lines[-3:]}")
        time.sleep(0.1)


def micros():
    return int(time.time() * 1e6)


def write_log(path, times, results, history):
    """Keeps the lines from which the figures come."""
    with open(path, "w") as log:
        print("fault", *times, file=log)
        log.writelines(" ".join(line) + "\n" for line in results)
        log.writelines("history " + " ".join(line) + "\n" for line in history)


def run_all(options):
    """Runs several clusters side by side. The clients take turns, so that all have the same conditions."""
    slots = queue.Queue()
    for slot in range(options.parallel):
        slots.put(slot)

    def run_in_slot(*arguments):
        slot = slots.get()
        try:
            return run(FIRST_PORT + 100 * slot, *arguments)
        finally:
            slots.put(slot)

    plan = [(driver, settings, fault, round_) for round_ in range(options.rounds) for fault in options.faults
            for settings in options.settings for driver in options.drivers]
    rows = []
    with open(options.out, "a") as out, concurrent.futures.ThreadPoolExecutor(options.parallel) as pool:
        runs = {pool.submit(run_in_slot, *arguments): arguments for arguments in plan}
        try:
            for done in concurrent.futures.as_completed(runs):
                try:
                    rows.append(done.result())
                except (RuntimeError, OSError, subprocess.SubprocessError, StopIteration) as failure:
                    print(*runs[done], f"failed: {failure!r}", file=sys.stderr)
                    continue
                print(json.dumps(rows[-1]), file=out, flush=True)
                print(f"{len(rows)} of {len(plan)} runs", file=sys.stderr)
        except KeyboardInterrupt:
            print("Starts no more runs, and waits until the current ones have ended.", file=sys.stderr)
            pool.shutdown(cancel_futures=True)
    return rows


def main():
    def names(text):
        return text.split(",")

    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--drivers", type=names, default=DRIVERS, help="default: " + ",".join(DRIVERS))
    parser.add_argument("--settings", type=names, default=["default"], help="default, expert or default,expert")
    parser.add_argument("--faults", type=names, default=list(FAULTS), help="default: " + ",".join(FAULTS))
    parser.add_argument("--rounds", type=int, default=1)
    parser.add_argument("--parallel", type=int, default=2, help="clusters side by side; each takes about one core")
    parser.add_argument("--out", default=os.path.join(BUILD, "faults.jsonl"), help="the file to which the figures are added")
    parser.add_argument("--print", metavar="FILE", help="only prints the table of earlier figures")
    options = parser.parse_args()
    if unknown := set(options.faults) - set(FAULTS):
        parser.error(f"unknown faults {unknown}; choose from {', '.join(FAULTS)}")
    if options.print:
        with open(options.print) as lines:
            rows = [json.loads(line) for line in lines]
    else:
        rows = run_all(options)
    table.print_table(rows, list(FAULTS), DRIVERS)


if __name__ == "__main__":
    main()
