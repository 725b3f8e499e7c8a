"""Reads examples for classify.py from the CSV files of a folder, as spreadsheets save them."""
import codecs
import csv
import math
import random
import unicodedata
from pathlib import Path
from typing import Iterator, NamedTuple, NoReturn

ROWS_MIN, ROWS_MAX, COLUMNS_MAX, CLASSES_MAX = 10, 20_000, 200, 20


class Row(NamedTuple):
    place: str
    cells: dict[str, str]


class Example(NamedTuple):
    numbers: list[float]
    label: str


def fail(english: str, chinese: str, place: str = "") -> NoReturn:
    raise SystemExit("\n".join(f"{place}: {text}" if place else text for text in (english, chinese)))


def plain(text: str) -> str:
    return unicodedata.normalize("NFKC", text).strip()


def encoding_of(start: bytes) -> str:
    if start.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        return "utf-16"
    try:
        codecs.getincrementaldecoder("utf-8")().decode(start)
        return "utf-8-sig"
    except UnicodeError:
        return "gb18030"


def lines_of(path: Path, name: str) -> Iterator[tuple[str, list[str]]]:
    """Without empty lines, titles and notes, which have less than two cells."""
    with open(path, "rb") as raw:
        start = raw.read(1 << 20)
    try:
        with open(path, encoding=encoding_of(start), newline="") as file:
            lines = file.read(1 << 16).splitlines()
            file.seek(0)
            reader = csv.reader(file, delimiter=max("\t;|,", key=lambda mark: sum(mark in line for line in lines)))
            for cells in reader:
                if sum(bool(cell.strip()) for cell in cells) > 1:
                    yield f"{name}:{reader.line_num}", [plain(cell) for cell in cells]
    except (UnicodeError, csv.Error):
        fail("This file can't be read as CSV. Save it as CSV in UTF-8.", "无法读取该文件，请另存为 UTF-8 编码的 CSV。", name)


def rows_of(path: Path, name: str) -> Iterator[Row]:
    lines = lines_of(path, name)
    place, head = next(lines, (name, []))
    names = [each for each in head if each]
    if not 2 <= len(set(names)) == len(names) <= COLUMNS_MAX or any(math.isfinite(number(each)) for each in names):
        fail(f"The first row must give 2 to {COLUMNS_MAX} different names of columns.",
             f"第一行须为列名，共 2 至 {COLUMNS_MAX} 列，且不能重名。", place)
    for place, cells in lines:
        if any(cells[len(head):]):
            fail("This row has more cells than the first row. Remove them.", "该行的列数多于第一行，请删除多余内容。", place)
        if cells != head:
            yield Row(place, {column: cell for column, cell in zip(head, cells + [""] * len(head)) if column})


def sample_rows(folder: Path, rng: random.Random) -> list[Row]:
    """At most ROWS_MAX, drawn evenly from all files."""
    paths = sorted(path for path in folder.rglob("[!.]*.[cC][sS][vV]") if path.is_file())
    if not paths:
        fail("The data set has no .csv file. Save your tables as CSV, and upload them again.",
             "数据集中没有 .csv 文件。请将表格另存为 CSV 后重新上传。")
    kept: list[Row] = []
    for seen, row in enumerate(row for path in paths for row in rows_of(path, str(path.relative_to(folder)))):
        if kept and row.cells.keys() != kept[0].cells.keys():
            fail("This file has other columns than those before it.", "该文件的列名与其他文件不一致。", row.place)
        if seen < ROWS_MAX:
            kept.append(row)
        elif (slot := rng.randrange(seen + 1)) < ROWS_MAX:
            kept[slot] = row
    if len(kept) < ROWS_MIN:
        fail(f"Training needs at least {ROWS_MIN} rows, and the data has {len(kept)}.",
             f"数据只有 {len(kept)} 行，训练至少需要 {ROWS_MIN} 行。")
    return kept


def number(cell: str) -> float:
    try:
        return float(cell)
    except ValueError:
        return math.nan


def example_of(row: Row, columns: list[str], label: str) -> Example:
    for column in columns:
        if not abs(number(row.cells[column])) < 1e100:
            fail(f"'{row.cells[column]}' in the column {column} is not a number. Write it as in 1234.5.",
                 f"“{column}”列的“{row.cells[column]}”不是数字，请写成 1234.5 的形式。", row.place)
    if not row.cells[label]:
        fail(f"The column {label} is empty. Fill it in, or remove the row.", f"“{label}”列为空，请补全或删除该行。", row.place)
    return Example([number(row.cells[column]) for column in columns], row.cells[label].casefold().rstrip(".。"))


def read_examples(folder: Path, label: str, rng: random.Random) -> tuple[list[str], str, list[Example]]:
    """The columns of numbers, the column to predict, and the examples. Columns of words are left out."""
    rows = sample_rows(folder, rng)
    names = list(rows[0].cells)
    label = plain(label) or names[-1]
    if label not in names:
        fail(f"There is no column '{label}'. The columns are: {', '.join(names)}.",
             f"没有名为“{label}”的列，现有的列为：{'、'.join(names)}。")
    columns = [name for name in names
               if name != label and any(math.isfinite(number(row.cells[name].replace(",", ""))) for row in rows)]
    if not columns:
        fail(f"No column beside {label} holds numbers to learn from.", f"除“{label}”外没有数值列，无法训练。")
    if unused := [name for name in names if name not in (label, *columns)]:
        print(f"left out, since not numbers / 已忽略非数值列: {', '.join(unused)}")
    examples = [example_of(row, columns, label) for row in rows]
    count = len({each.label for each in examples})
    if not 2 <= count <= CLASSES_MAX:
        fail(f"The column {label} has {count} different values. Choose one with 2 to {CLASSES_MAX} classes.",
             f"“{label}”列有 {count} 种取值，请改选含 2 至 {CLASSES_MAX} 个类别的列。")
    return columns, label, examples
