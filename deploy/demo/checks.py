"""What came back to the origin is opened and looked at; a file that is there proves nothing."""
import csv
import json
import struct
import sys
import zlib
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent / "workloads"))
from assemble import chunks_of  # noqa: E402


class CheckFailed(Exception):
    pass


def need(holds, what):
    if not holds:
        raise CheckFailed(what)


def found(folder: Path, pattern, count):
    files = sorted(path for path in folder.rglob(pattern) if path.is_file())
    need(len(files) == count, f"{len(files)} files {pattern} came back, not {count}")
    return files


def read_json(path: Path):
    try:
        return json.loads(path.read_text())
    except ValueError as error:
        raise CheckFailed(f"{path.name} can't be read: {error}") from error


def read_chunks(path: Path):
    try:
        return list(chunks_of(path.read_bytes()))
    except (ValueError, struct.error) as error:
        raise CheckFailed(f"{path.name} does not open: {error}") from error


def pixels_fit(header, data):
    width, height = struct.unpack_from(">II", header)
    return len(zlib.decompress(data)) == height * (1 + 3 * width)


def frames(results, count):
    for path in found(results, "frame*.png", count):
        parts = dict(read_chunks(path))
        need(pixels_fit(parts[b"IHDR"], parts[b"IDAT"]), f"{path.name} has not all its pixels")
    return f"{count} frames"


def training(results):
    metrics, weights = (read_json(found(results, name, 1)[0]) for name in ("metrics.json", "weights.json"))
    need(metrics["losses"][-1] < metrics["losses"][0] / 4, "the loss did not fall")
    need(len(weights["second"]) == 10, "the weights are not those of ten digits")
    need(metrics["accuracy"] > 0.5, f"it reads only {metrics['accuracy']:.0%} of the digits")
    devices = len(metrics["devices"].split(",")) if metrics["devices"] else 0
    return f"reads {metrics['accuracy']:.0%} of digits, saw {devices} devices"


def service(results):
    served = read_json(found(results, "served.json", 1)[0])
    need(served["served"] > 0 and served["right"] > served["served"] // 2, "it did not serve well")
    return f"served {served['served']} requests until told to end"


def year(results, ledger):
    total = read_json(found(results, "total-year.json", 1)[0])
    with open(ledger, newline="", encoding="utf-8") as file:
        amounts = [int(row["fen"]) for row in csv.DictReader(file)]
    need((total["rows"], total["revenue_fen"]) == (len(amounts), sum(amounts)), "total-year.json adds up wrongly")
    return f"{total['rows']} rows, {total['revenue_fen'] / 1e8:.2f} million yuan"
