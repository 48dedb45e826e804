"""Prints the figures of all runs as a table in Markdown."""
import collections

HEADER = """\
| fault | client | cluster: get, put | client: get / put / cas | answered | watch: late / missed | lease: lost in / told after | lock: free / held too long | writes: ok / lost / twice / unknown (applied) |
|---|---|---:|---:|---:|---:|---:|---:|---:|"""


def seconds(milliseconds):
    """The least and the most."""
    low, high = (f"{max(0, value) / 1000:.1f}" for value in (min(milliseconds), max(milliseconds)))
    return low if low == high else f"{low}–{high}"


def print_table(rows, faults, drivers):
    """Prints the rows in the order of the given faults and drivers. Other drivers come last."""
    def position(key):
        fault, driver, settings = key
        return faults.index(fault), settings, drivers.index(driver) if driver in drivers else len(drivers)

    groups = collections.defaultdict(list)
    for row in rows:
        groups[row["fault"], row["driver"], row["settings"]].append(row)
    print(HEADER)
    for key in sorted(groups, key=position):
        print("| " + " | ".join(cells(*key, groups[key])) + " |")

    def count(part, figure):
        return sum(row[part][figure] > 0 for row in rows)

    print(f"\nTimes in seconds. Of {len(rows)} runs, {count('lock', 'overlap')} had two holders of the lock at a time, "
          f"{count('watch', 'twice')} events twice, {count('watch', 'out_of_order')} events out of order, and "
          f"{count('writes', 'failed_applied')} refused writes that were applied.")


def cells(fault, driver, settings, runs):
    def time(part, figure):
        return seconds([run[part][figure] for run in runs])

    def total(part, figure):
        return sum(run[part][figure] for run in runs)

    answered = [run[op]["kept_percent"] for run in runs for op in ("get", "put", "cas") if run[op]["kept_percent"] is not None]
    told = [delay for run in runs for delay in run["lease"]["told_after"]]
    latest = max(run["writes"]["latest"] for run in runs)
    late = f", up to {latest / 1000:.0f} s later" if latest > 1000 else ""
    lost = [run["lease"] for run in runs if run["lease"]["leases"] > 1]
    revoked = sum(lease.get("revoked_by_victim", 0) > 0 for lease in lost)
    by_victim = f" ({revoked} by the victim)" if revoked else ""
    return [
        fault,
        driver if settings == "default" else f"{driver} ({settings})",
        f"{time('cluster', 'get_gap')}, {time('cluster', 'put_gap')}",
        " / ".join(time(op, "gap") for op in ("get", "put", "cas")),
        f"{sum(answered) // len(answered)} %" if answered else "–",
        f"{time('watch', 'max_delay')} / {total('watch', 'missed')}",
        f"{len(lost)} of {len(runs)}{by_victim} / {seconds(told) if told else '–'}",
        f"{time('lock', 'gap')} / {time('lock', 'stale')}",
        f"{total('writes', 'acked')} / {total('writes', 'lost')} / {total('writes', 'doubled')} / "
        f"{total('writes', 'unknown')} ({total('writes', 'unknown_applied')}{late})",
    ]
