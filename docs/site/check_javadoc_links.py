"""Fails if a guide of the site in the given folder links to a page or an anchor that the Javadoc does not have."""
import html
import re
import sys
from pathlib import Path
from urllib.parse import unquote


def broken_links(site):
    """Yields a message for each such link."""
    guides = (page for page in sorted(site.rglob("*.html")) if site / "api" not in page.parents)
    for guide in guides:
        for path, anchor in re.findall(r'href="((?:\.\./)*api/[^"#]*)#?([^"]*)"', guide.read_text("utf-8")):
            target = guide.parent / path
            if not target.is_file():
                yield f"{guide}: the Javadoc has no page {path}"
            elif anchor and unquote(html.unescape(anchor)) not in anchors(target):
                yield f"{guide}: the Javadoc has no anchor #{anchor} in {path}"


def anchors(page):
    return {html.unescape(name) for name in re.findall(r' id="([^"]*)"', page.read_text("utf-8"))}


if __name__ == "__main__":
    messages = list(broken_links(Path(sys.argv[1])))
    if messages:
        sys.exit("\n".join(messages))
