"""Answers with the classifier that classify.py has left in a folder: GET /?COLUMN=NUMBER&… gives each class its chance."""
import json
import math
import os
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qsl, urlsplit

from examples import fail


class Predictor:
    def __init__(self, folder: Path) -> None:
        found = next(folder.rglob("model.json"), None)
        if found is None:
            fail("The data set has no model.json. Make it of the results of a training.", "数据集中没有 model.json，请用训练结果创建数据集。")
        self.model = json.loads(found.read_text(encoding="utf-8"))

    def answer(self, asked: dict[str, str]) -> tuple[int, object]:
        """The status, and what to send as JSON."""
        columns = self.model["columns"]
        try:
            numbers = [float(asked[column]) for column in columns]
        except (KeyError, ValueError):
            numbers = [math.nan]
        if not all(map(math.isfinite, numbers)):
            return (400 if asked else 200), {"ask": "/?" + "&".join(f"{column}=NUMBER" for column in columns)}
        inputs = [(x - mean) / scale for x, mean, scale in zip(numbers, self.model["means"], self.model["scales"])] + [1.0]
        scores = {label: sum(w * x for w, x in zip(row, inputs)) for label, row in self.model["weights"].items()}
        powers = {label: math.exp(score - max(scores.values())) for label, score in scores.items()}
        return 200, {label: round(power / sum(powers.values()), 4) for label, power in powers.items()}


def main() -> None:
    predictor = Predictor(Path(sys.argv[1]))

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            status, value = predictor.answer(dict(parse_qsl(urlsplit(self.path).query)))
            self.send_response(status)
            self.send_header("Content-Type", "application/json")
            self.end_headers()
            self.wfile.write(json.dumps(value, ensure_ascii=False).encode() + b"\n")

    ThreadingHTTPServer(("127.0.0.1", int(os.environ["HANSA_PORT_API"])), Handler).serve_forever()


if __name__ == "__main__":
    main()
