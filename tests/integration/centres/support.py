"""Importing this lets the tests of this folder import the modules of ../support."""
import sys
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1] / "support"))
