#!/usr/bin/env python3
"""Draws the README's picture from the tables that "faults" and "speed" have printed, and prints it as SVG.

    bin/bench-v3 faults --drivers jdk,jetcd,clientv3 --faults pause-follower --rounds 3 >faults.md
    bin/bench-v3 speed --drivers jdk,jetcd,clientv3 --operations get --callers 64 >speed.md
    bin/bench-v3 chart faults.md speed.md >docs/production/comparison.svg
"""
import argparse

CLIENTS = {"jdk": "Pinwheel", "jetcd": "jetcd", "clientv3": "Go's clientv3"}
WIDTH, PANEL_HEIGHT, ROW_HEIGHT, LABEL_WIDTH, BAR_WIDTH = 560, 140, 28, 130, 330


def table(lines, heading):
    """Returns the rows of the Markdown table whose first column has this heading, each as a dictionary."""
    rows = []
    for line in lines:
        cells = [cell.strip() for cell in line.strip().strip("|").split("|")]
        if rows and not line.startswith("|"):
            break
        if rows or cells[0] == heading:
            rows.append(cells)
    return [dict(zip(rows[0], row)) for row in rows[2:]]


def pauses(lines):
    """Returns each client's longest pause of reads in any round. A cell looks like "0.8–1.0 / 2.1 / 2.1"."""
    return {row["client"]: float(row["client: get / put / cas"].split("/")[0].split("–")[-1])
            for row in table(lines, "fault") if row["fault"] == "pause-follower"}


def rates(lines):
    return {row["calls per second"]: float(row["get, 64"].replace(",", ""))
            for row in table(lines, "calls per second") if "get, 64" in row}


def panel(top, title, values, form):
    """Yields a title and one bar for each client. All bars begin at zero."""
    yield f'<text x="20" y="{top + 30}" font-weight="bold">{title}</text>'
    for row, (client, label) in enumerate(CLIENTS.items()):
        y = top + 46 + row * ROW_HEIGHT
        length = round(BAR_WIDTH * values[client] / max(values[name] for name in CLIENTS))
        yield f'<text x="20" y="{y + 15}">{label}</text>'
        yield f'<rect x="{LABEL_WIDTH}" y="{y}" width="{length}" height="20" fill="{"#0b69c7" if client == "jdk" else "#8c959f"}"/>'
        yield f'<text x="{LABEL_WIDTH + length + 8}" y="{y + 15}">{form.format(values[client])}</text>'


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for name in ("faults", "speed"):
        parser.add_argument(name, type=argparse.FileType(encoding="utf-8"), help=f'what "{name}" has printed')
    options = parser.parse_args()
    pause, rate = pauses(options.faults), rates(options.speed)
    for values, file, what in ((pause, options.faults, "pause-follower"), (rate, options.speed, "gets with 64 callers")):
        if missing := [client for client in CLIENTS if client not in values]:
            parser.error(f"{file.name} has no figure for {what} of {', '.join(missing)}; --help shows the commands that measure it")
    height = 2 * PANEL_HEIGHT + 6
    print(f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{height}" viewBox="0 0 {WIDTH} {height}" '
          'font-family="sans-serif" font-size="15" fill="#1f2328">',
          f'<rect width="{WIDTH}" height="{height}" rx="8" fill="#f6f8fa"/>',  # Keeps the text readable on a dark page.
          *panel(0, "Pause of reads after a member stops (shorter is better)", pause, "{:.1f} s"),
          *panel(PANEL_HEIGHT, "Gets per second with 64 callers (longer is better)", rate, "{:,.0f}"),
          "</svg>", sep="\n")


if __name__ == "__main__":
    main()
