#!/usr/bin/env python3
"""Draws the README's picture from the figures in the manual, and prints it as SVG.

    bin/bench-v3 chart docs/production/faults.md docs/production/performance.md >docs/production/comparison.svg
"""
import argparse

CLIENTS = {"Pinwheel": "Pinwheel", "jetcd": "jetcd", "clientv3": "Go's clientv3"}
WIDTH, PANEL_HEIGHT, ROW_HEIGHT, LABEL_WIDTH, BAR_WIDTH = 520, 130, 28, 130, 280


def first_cell(text, row_name, column_name, table_name=""):
    """Returns this cell of the first Markdown table that has it, or None. A table's name is the heading of its first column."""
    for block in text.split("\n\n"):
        rows = [[cell.strip(" *`") for cell in line.strip("|").split("|")] for line in block.splitlines() if line.startswith("|")]
        for row in rows[2:]:
            if rows[0][0] == table_name and row[0] == row_name and column_name in rows[0]:
                return row[rows[0].index(column_name)]
    return None


def pauses(text, fault):
    """Returns each client's read downtime, such as "0.8–1.0"."""
    cells = {client: first_cell(text, fault, client, "read downtime") for client in CLIENTS}
    return {client: cell for client, cell in cells.items() if cell}


def rates(text):
    """Returns each client's gets per second, as a multiple of clientv3's."""
    cells = {client: first_cell(text, client, "get, 64") for client in CLIENTS}
    return {client: cell for client, cell in cells.items() if cell} | {"clientv3": "1.00"}


def bounds(figure):
    """Returns the lowest and the highest value of a figure such as "0.8–1.0" or "15.2"."""
    values = [float(value) for value in figure.split("–")]
    return values[0], values[-1]


def highest(*panels):
    return max(bounds(figure)[1] for figures in panels for figure in figures.values())


def panel(top, title, figures, unit, full_scale):
    """Yields a title and one bar for each client. A bar begins at zero, and is pale between the two ends of a range."""
    yield f'<text x="20" y="{top + 30}" font-weight="bold">{title}</text>'
    for row, (client, label) in enumerate(CLIENTS.items()):
        y = top + 44 + row * ROW_HEIGHT
        low, high = (max(1, round(BAR_WIDTH * value / full_scale)) for value in bounds(figures[client]))
        color = "#0b69c7" if client == "Pinwheel" else "#8c959f"
        yield f'<text x="20" y="{y + 15}">{label}</text>'
        yield f'<rect x="{LABEL_WIDTH}" y="{y}" width="{low}" height="20" fill="{color}"/>'
        if high > low:
            yield f'<rect x="{LABEL_WIDTH + low}" y="{y}" width="{high - low}" height="20" fill="{color}" opacity="0.45"/>'
        yield f'<text x="{LABEL_WIDTH + high + 8}" y="{y + 15}">{figures[client]}{unit}</text>'


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for name in ("faults", "performance"):
        parser.add_argument(name, type=argparse.FileType(encoding="utf-8"), help=f"the page {name}.md")
    options = parser.parse_args()
    faults = options.faults.read()
    hang, crash, rate = pauses(faults, "pause-follower"), pauses(faults, "kill-follower"), rates(options.performance.read())
    for figures, file, what in ((hang, options.faults, "pause-follower"), (crash, options.faults, "kill-follower"),
                                (rate, options.performance, "gets with 64 callers")):
        if missing := [client for client in CLIENTS if client not in figures]:
            parser.error(f"{file.name} has no figure for {what} of {', '.join(missing)}; --help shows which pages to give")
    height = 3 * PANEL_HEIGHT + 12
    print(f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{height}" viewBox="0 0 {WIDTH} {height}" '
          'font-family="sans-serif" font-size="15" fill="#1f2328">',
          f'<rect width="{WIDTH}" height="{height}" rx="8" fill="#f6f8fa"/>',  # Keeps the text readable on a dark page.
          *panel(0, "Read downtime when a member hangs for 15 s", hang, " s", highest(hang, crash)),
          *panel(PANEL_HEIGHT, "Read downtime when a member crashes", crash, " s", highest(hang, crash)),
          *panel(2 * PANEL_HEIGHT, "Gets per second with 64 callers, relative to clientv3", rate, "", highest(rate)),
          "</svg>", sep="\n")


if __name__ == "__main__":
    main()
