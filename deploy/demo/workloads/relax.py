"""Relaxes a cluster of atoms in the Lennard-Jones potential by steepest descent, in reduced units.

usage: relax START.xyz RESULT.xyz. The result's comment line has the energy.
"""
import sys
from itertools import combinations
from pathlib import Path

STEPS = 150
STEP = 0.001

Points = list[list[float]]


def energy_and_forces(points: Points) -> tuple[float, Points]:
    energy, forces = 0.0, [[0.0, 0.0, 0.0] for _ in points]
    for i, j in combinations(range(len(points)), 2):
        apart = [a - b for a, b in zip(points[i], points[j])]
        square = apart[0] * apart[0] + apart[1] * apart[1] + apart[2] * apart[2]
        sixth = 1 / (square * square * square)
        energy += 4 * sixth * (sixth - 1)
        strength = 24 * sixth * (2 * sixth - 1) / square
        for axis in range(3):
            forces[i][axis] += strength * apart[axis]
            forces[j][axis] -= strength * apart[axis]
    return energy, forces


def main() -> None:
    start, result = map(Path, sys.argv[1:])
    atoms = [line.split() for line in start.read_text().splitlines()[2:]]
    points = [[float(value) for value in atom[1:]] for atom in atoms]
    for _ in range(STEPS):
        energy, forces = energy_and_forces(points)
        points = [[x + STEP * f for x, f in zip(point, force)] for point, force in zip(points, forces)]
    lines = [f"{atom[0]} {x:.12f} {y:.12f} {z:.12f}" for atom, (x, y, z) in zip(atoms, points)]
    result.write_text("\n".join([str(len(atoms)), f"energy {energy:.6f}", *lines, ""]))
    print(f"relaxed {len(atoms)} atoms to the energy {energy:.4f}")


if __name__ == "__main__":
    main()
