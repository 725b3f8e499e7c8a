"""A site's folder as one text that people can read and git can compare.

Each entry begins with a line `=== PATH MODE [KIND]`. A file's text follows; `open` text has no newline at
its end. `base64` is bytes, `sql` a database. A `folder`, a `link TARGET`, a `hardlink PATH` and `zeros SIZE`
have nothing below.
"""
import base64
import os
import re
import shutil
import sqlite3
import stat
import subprocess
import tempfile

LEFT_OUT = re.compile(r".*\.sock(et|\.host)?|log|pid|lock|\w+\.db-(wal|shm)")


def tables(path):
    """The database with its log, as SQL."""
    with tempfile.TemporaryDirectory() as folder:
        for name in os.listdir(os.path.dirname(path)):
            if name.startswith(os.path.basename(path)):
                shutil.copy(os.path.join(os.path.dirname(path), name), folder)
        database = sqlite3.connect(os.path.join(folder, os.path.basename(path)))
        pragmas = [f"PRAGMA {name} = {database.execute(f'PRAGMA {name}').fetchone()[0]};"
                   for name in ("application_id", "user_version")]
        text = "\n".join([*pragmas, *database.iterdump()]) + "\n"
        database.close()
    return text


def content(path):
    """Kind and text of a file."""
    if path.endswith(".db"):
        return " sql", tables(path)
    with open(path, "rb") as file:
        data = file.read()
    if data and not any(data):
        return f" zeros {len(data)}", ""
    if not path.endswith((".zst", ".manifest")) and re.fullmatch(rb"[\n\t -~\x80-\xff]*", data):
        return ("", data.decode()) if data.endswith(b"\n") or not data else (" open", data.decode() + "\n")
    return " base64", "\n".join(re.findall(".{1,110}", base64.b64encode(data).decode())) + "\n"


def string_size(head):
    return head[1][0] if head[1] else head[2][0] - 0xA0


def replace_in_record(record, old, new):
    """In the msgpack strings, of up to 255 bytes, that begin with `old`."""
    for match in reversed(list(re.finditer(rb"(?:\xd9(.)|([\xa0-\xbf]))" + re.escape(old), record, re.DOTALL))):
        size = string_size(match) + len(new) - len(old)
        head = bytes([0xA0 + size] if size < 32 else [0xD9, size])
        record = record[:match.start()] + head + new + record[match.end():]
    return record


def replace_in_journal(text, places):
    def blob(match):
        record = bytes.fromhex(match[1])
        for old, new in places.items():
            record = replace_in_record(record, old.encode(), new.encode())
        return f"X'{record.hex().upper()}'"

    return re.sub(r"X'([0-9A-F]+)'", blob, text)


def without_folder_ids(text):
    """Since release 0.3.0 a job knows its submission folder by the inode, which an unpacked folder lacks."""
    records = bytes.fromhex("".join(re.findall(r"X'([0-9A-F]+)'", text)))
    found = re.finditer(rb"(?:\xd9(.)|([\xa0-\xbf]))(?=(\d+/\w+=[ -~]+))", records, re.DOTALL)
    return replace_in_journal(text, {each[3][:string_size(each)].decode(): "" for each in found})


def replace_user(text, old, new):
    """Not in documents and charges, which are signed."""
    return re.sub(r'(?m)^INSERT INTO "(?!documents|charges).*', lambda row: replace_in_journal(row[0], {old: new}), text)


def replace(text, places):
    """With each of these words replaced. Records and a run's specification tell the length of a value, which follows."""
    words = re.compile("|".join(map(re.escape, places)))

    def value(match):
        made = words.sub(lambda word: places[word[0]], match[3])
        return f"{match[1]} {int(match[2]) + len(made) - len(match[3])}\n{made}\n"

    text = replace_in_journal(text, places)
    text = re.sub(rf"^(\w+) (\d+)\n(.*(?:{words.pattern}).*)\n", value, text, flags=re.MULTILINE)
    return words.sub(lambda word: places[word[0]], text)


def pack(folder):
    entries, first_names = [], {}
    for at, folders, files in os.walk(folder):
        folders.sort()
        for name in sorted(folders + files):
            path = os.path.join(at, name)
            if LEFT_OUT.fullmatch(name) or stat.S_ISSOCK(os.lstat(path).st_mode):
                continue
            mode = os.lstat(path).st_mode
            begin = f"=== {os.path.relpath(path, folder)} {stat.S_IMODE(mode):04o}"
            if stat.S_ISLNK(mode):
                entries.append((path, f"{begin} link {os.readlink(path)}\n"))
            elif stat.S_ISDIR(mode):
                entries.append((path, f"{begin} folder\n"))
            elif (first := first_names.setdefault(os.lstat(path).st_ino, path)) != path:
                entries.append((path, f"{begin} hardlink {os.path.relpath(first, folder)}\n"))
            else:
                kind, text = content(path)
                entries.append((path, f"{begin}{kind}\n{text}"))
    return "".join(text for _, text in sorted(entries))


def place_of(path):
    """How a journal knows its own file since release 0.2.0. With the number of another it would count as a copy."""
    told = subprocess.run(["stat", "--format=%i %.9W", path], env={"LC_ALL": "C"}, check=True, capture_output=True, text=True)
    inode, seconds, nanoseconds = map(int, re.split("[ .]", told.stdout))
    return f"{inode} {seconds}.{nanoseconds}" if seconds else f"{inode} "


def write_file(path, kind, text):
    if kind == "sql":
        database = sqlite3.connect(path)
        database.executescript(without_folder_ids(text))
        if os.path.basename(path) == "journal.db":
            database.execute("UPDATE documents SET bytes = ? WHERE name = 'journal/place'", [place_of(path).encode()])
            database.commit()
        database.close()
        return
    data = base64.b64decode(text) if kind == "base64" else text.encode()
    with open(path, "wb") as file:
        file.write(data[:-1] if kind == "open" else data)


def unpack(text, folder):
    modes, hard_links = [], []
    for entry in re.split(r"^=== ", text, flags=re.MULTILINE)[1:]:
        head, _, body = entry.partition("\n")
        name, mode, kind, target = (head + "   ").split(" ", 3)
        path = os.path.join(folder, name)
        if kind == "folder":
            os.mkdir(path)
        elif kind == "link":
            os.symlink(target.strip(), path)
            continue
        elif kind == "hardlink":
            hard_links.append((os.path.join(folder, target.strip()), path))
        elif kind == "zeros":
            write_file(path, "", "\0" * int(target))
        else:
            write_file(path, kind, body)
        modes.append((path, int(mode, 8)))
    for first, path in hard_links:
        os.link(first, path)
    for path, mode in reversed(modes):  # a folder may not let its files be written
        os.chmod(path, mode)
