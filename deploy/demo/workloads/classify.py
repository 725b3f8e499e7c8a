"""Trains a softmax regression on the CSV files of a folder, and leaves model.json and report.txt. Pure Python."""
import argparse
import json
import math
import random
import statistics
from pathlib import Path

from examples import Example, read_examples


class Model:
    def __init__(self, training: list[Example]) -> None:
        columns = list(zip(*(each.numbers for each in training)))
        self.means = [statistics.fmean(column) for column in columns]
        self.scales = [statistics.pstdev(column) or 1.0 for column in columns]
        self.weights = {label: [0.0] * (len(columns) + 1) for label in sorted({each.label for each in training})}

    def inputs(self, example: Example) -> list[float]:
        return [(x - mean) / scale for x, mean, scale in zip(example.numbers, self.means, self.scales)] + [1.0]

    def probabilities(self, inputs: list[float]) -> dict[str, float]:
        scores = [sum(w * x for w, x in zip(row, inputs)) for row in self.weights.values()]
        powers = [math.exp(score - max(scores)) for score in scores]
        return {label: power / sum(powers) for label, power in zip(self.weights, powers)}

    def learn(self, example: Example, rate: float) -> float:
        """One step of gradient descent; the cross-entropy before it."""
        inputs = self.inputs(example)
        chances = self.probabilities(inputs)
        for label, row in self.weights.items():
            step = rate * (chances[label] - (label == example.label))
            row[:] = [w - step * x for w, x in zip(row, inputs)]
        return -math.log(max(chances[example.label], 1e-12))

    def is_right(self, example: Example) -> bool:
        chances = self.probabilities(self.inputs(example))
        return max(chances, key=lambda label: chances[label]) == example.label


def options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--label", default="")
    parser.add_argument("--epochs", type=int, default=30)
    parser.add_argument("--rate", type=float, default=0.05)
    return parser.parse_args()


def main() -> None:
    asked, rng = options(), random.Random(1)
    columns, label, examples = read_examples(asked.folder, asked.label, rng)
    rng.shuffle(examples)
    tests, training = examples[:len(examples) // 5], examples[len(examples) // 5:]
    model = Model(training)
    for epoch in range(1, asked.epochs + 1):
        loss = statistics.fmean(model.learn(each, asked.rate) for each in training)
        print(f"epoch {epoch}/{asked.epochs}: loss {loss:.4f}", flush=True)
    accuracy = statistics.fmean(map(model.is_right, tests))
    report = (f"predicts / 预测: {label} ({', '.join(model.weights)})\nfrom / 依据: {', '.join(columns)}\n"
              f"training rows / 训练样本: {len(training)}\ntest rows / 测试样本: {len(tests)}\n"
              f"accuracy / 准确率: {accuracy:.1%}\n")
    Path("model.json").write_text(json.dumps({"label": label, "columns": columns, "accuracy": accuracy, **vars(model)}))
    Path("report.txt").write_text(report, encoding="utf-8")
    print(report, end="")


if __name__ == "__main__":
    main()
