"""What the results of a client mean, compared with what the cluster has done. All times are in microseconds."""
import bisect
import collections
import re
from typing import NamedTuple


class Result(NamedTuple):
    """One line of a driver."""
    what: str
    start: int
    end: int
    outcome: str
    key: str
    value: str
    message: str


class Change(NamedTuple):
    """One line of the cluster's history."""
    revision: int
    kind: str
    key: str
    value: str


class Fault(NamedTuple):
    """When a fault began and was over, and when the observation ended."""
    begin: int
    healed: int
    end: int


def results(lines):
    return [Result(l[0], int(l[1]), int(l[2]), *l[3:]) for l in lines if len(l) == 7]


def evaluate(driver, feed, history, fault):
    """Returns the figures of a run. The arguments are lines, split into words."""
    by_kind = collections.defaultdict(list)
    for result in results(driver):
        by_kind[result.what].append(result)
    changes = [Change(int(l[0]), l[1], l[2], l[3][1:]) for l in history]
    delivered = {}  # For each revision, when the first member has delivered it.
    for line in feed:
        if line[0] == "event" and len(line) == 3:
            time, revision = int(line[1]), int(line[2])
            delivered[revision] = min(time, delivered.get(revision, time))

    def cluster_gap(kind):
        return longest_gap([int(line[1]) for line in feed if line[0] == kind], fault.begin, fault.end)

    return {
        "cluster": {"get_gap": cluster_gap("get"), "put_gap": cluster_gap("put")},
        **{op: evaluate_calls(by_kind[op], fault) for op in ("get", "put", "cas")},
        "writes": evaluate_writes(by_kind["put"] + by_kind["cas"], changes, delivered),
        "watch": evaluate_watch(by_kind["watch"], changes, delivered, fault),
        "lease": evaluate_lease(by_kind["lease"], changes, delivered, fault),
        "lock": evaluate_lock(by_kind["lock"], changes, delivered, fault),
    }


def longest_gap(times, begin, end):
    """The longest part of the time from begin to end without one of these times, in ms."""
    points = [begin, *sorted(t for t in times if begin < t < end), end]
    return round(max(b - a for a, b in zip(points, points[1:])) / 1000)


def messages(failures):
    """Counts messages, without the numbers that differ from one time to the next."""
    return dict(collections.Counter(re.sub(r"\d{2,}(\.\d+)?|0x[0-9a-f]+", "N", f.message)[:110] for f in failures))


def evaluate_calls(calls, fault):
    succeeded = [call.end for call in calls if call.outcome == "ok"]
    during = [call for call in calls if call.end > fault.begin]

    def rate(begin, end):
        return sum(begin < time < end for time in succeeded) / (end - begin)

    before = rate(fault.begin - 2_000_000, fault.begin)
    return {"calls": len(calls),
            "kept_percent": min(100, round(100 * rate(fault.begin, fault.healed) / before)) if before else None,
            "gap": longest_gap(succeeded, fault.begin, fault.end),
            "slowest": round(max((call.end - call.start for call in during), default=0) / 1000),
            "errors": messages(call for call in during if call.outcome not in ("ok", "refused"))}


def evaluate_writes(writes, changes, delivered):
    """Compares what the client has said about each write with the history. Every write has its own key or value."""
    applied = collections.defaultdict(list)
    for change in changes:
        if change.kind == "put":
            applied[change.key, change.value].append(change.revision)
    revisions = sorted(delivered)
    latest = 0  # A write may be applied long after the client has given it up.
    for write in writes:
        if write.outcome == "unknown" and applied[write.key, write.value]:
            following = bisect.bisect(revisions, applied[write.key, write.value][0])
            if following < len(revisions):
                latest = max(latest, delivered[revisions[following]] - write.end)

    def count(outcomes, condition=lambda times: True):
        return sum(w.outcome in outcomes and condition(len(applied[w.key, w.value])) for w in writes)

    return {"acked": count({"ok"}),
            "lost": count({"ok"}, lambda times: times == 0),
            "doubled": sum(len(applied[w.key, w.value]) > 1 for w in writes),
            "unknown": count({"unknown"}),
            "unknown_applied": count({"unknown"}, lambda times: times > 0),
            "failed": count({"failed", "refused"}),
            "failed_applied": count({"failed", "refused"}, lambda times: times > 0),
            "latest": round(latest / 1000)}


def evaluate_watch(watch, changes, delivered, fault):
    first = next(int(w.value) for w in watch if w.outcome == "created")
    received = [(int(w.value), w.end) for w in watch if w.outcome == "event"]
    times = dict(reversed(received))  # When each revision came first.
    revisions = [revision for revision, _ in received]
    expected = [c.revision for c in changes if c.key.startswith("/w/feed/") and c.revision > first]
    # Before the fault, the process was still starting.
    delays = [times[r] - delivered[r] for r in expected if r in times and delivered.get(r, 0) > fault.begin]
    return {"expected": len(expected),
            "missed": sum(r not in times for r in expected),
            "twice": len(revisions) - len(times),
            "out_of_order": sum(b < a for a, b in zip(revisions, revisions[1:])),
            "max_delay": round(max(delays, default=0) / 1000),
            "errors": messages(w for w in watch if w.outcome in ("error", "closed"))}


def evaluate_lease(lease, changes, delivered, fault):
    """Compares when each lease was reported lost with when its key disappeared."""
    ended, current = {}, None
    for change in changes:
        if change.key == "/w/lease":
            if change.kind == "delete" and current:
                ended[current] = delivered.get(change.revision)
            current = change.value if change.kind == "put" else None
    names = [l.value for l in lease if l.outcome == "granted"]
    lost = {l.value: l.end for l in lease if l.outcome == "lost"}
    return {"leases": len(names),
            "told_after": [round((lost.get(name, fault.end) - ended[name]) / 1000) for name in names if ended.get(name)],
            "never_told": sum(name not in lost for name in names if ended.get(name)),
            "errors": messages(l for l in lease if l.outcome == "error")}


def evaluate_lock(lock, changes, delivered, fault):
    """Compares the times for which each worker reported the lock as held, with each other and with the life of its key."""
    deletions = collections.defaultdict(list)
    for change in changes:
        if change.kind == "delete" and change.key.startswith("/w/lock/") and change.revision in delivered:
            deletions[change.key].append(delivered[change.revision])
    holds, open_holds = [], {}
    for l in lock:
        if l.outcome == "held":
            open_holds[l.value] = (l.end, l.key)
        elif l.outcome in ("releasing", "lost") and l.value in open_holds:
            begin, key = open_holds.pop(l.value)
            holds.append((l.value, begin, l.end, key))
    holds += [(holder, begin, fault.end, key) for holder, (begin, key) in open_holds.items()]
    overlaps = [min(a[2], b[2]) - max(a[1], b[1]) for a in holds for b in holds if a[0] < b[0]]
    stale = [end - deleted for _, begin, end, key in holds for deleted in deletions[key] if begin < deleted < end]
    return {"held": len(holds),
            "overlap": round(max([0, *overlaps]) / 1000),
            "stale": round(max(stale, default=0) / 1000),
            "gap": longest_gap([t for _, begin, end, _ in holds for t in range(begin, end, 50_000)], fault.begin, fault.end),
            "errors": messages(l for l in lock if l.outcome == "error")}
