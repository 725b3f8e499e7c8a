"""The demo's words on the terminal: chapters, sentences, what a user types, and tables."""
import shutil
import sys
import textwrap
import threading
from collections.abc import Sequence

WIDTH_MAX = 110
INDENT = "   "
LAST_COLUMN_MIN = 30


class Narrator:
    def __init__(self, plain: bool) -> None:
        self.is_styled = not plain and sys.stdout.isatty()
        self.width = min(WIDTH_MAX, shutil.get_terminal_size((WIDTH_MAX, 50)).columns)
        self.chapters = 0
        self.lock = threading.Lock()  # events are printed by other threads

    def line(self, text: str = "") -> None:
        with self.lock:
            print(text, flush=True)

    def chapter(self, title: str) -> None:
        self.chapters += 1
        text = f"{self.chapters}. {title}"
        self.line(f"\n\x1b[1m{text}\x1b[0m" if self.is_styled else f"\n{text}")

    def say(self, text: str) -> None:
        indent = INDENT if self.chapters else ""
        self.line(textwrap.fill(text, self.width, initial_indent=indent, subsequent_indent=indent, break_on_hyphens=False))

    def typed(self, command: str, answer: str) -> None:
        for text in (f"$ {command}", *answer.splitlines()):
            self.line(f"{INDENT}  {text}")

    def table(self, rows: Sequence[Sequence[str]]) -> None:
        """The last column is wrapped. On a narrow terminal it stands below its row."""
        widths = [max(len(row[i]) for row in rows) for i in range(len(rows[0]) - 1)]
        for row in rows:
            start = INDENT + "  " + "".join(cell.ljust(width + 2) for cell, width in zip(row, widths))
            if len(start) + min(LAST_COLUMN_MIN, max(len(each[-1]) for each in rows)) > self.width:
                self.line(start.rstrip())
                start = 3 * INDENT
            self.line(textwrap.fill(row[-1], self.width, initial_indent=start, subsequent_indent=" " * len(start),
                                    break_on_hyphens=False) or start.rstrip())


def span(seconds: float) -> str:
    """As people say it: 0.4 s, 12 s, 25 min, 3.5 h."""
    if seconds < 90:
        return f"{seconds:.1f} s" if seconds < 10 else f"{seconds:.0f} s"
    return f"{seconds / 60:.0f} min" if seconds < 3_570 else f"{seconds / 3_600:.1f} h"
