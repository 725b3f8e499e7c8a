"""What these tests take from those of the federation."""
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))
from companies import Member, PlatformSite, refusal  # noqa: E402
from person import AtHome, Person  # noqa: E402
from sites import DEADLINE_S, PROGRAMS, Federation, wait_until  # noqa: E402

__all__ = ["AtHome", "DEADLINE_S", "Federation", "Member", "PROGRAMS", "Person", "PlatformSite", "refusal", "wait_until"]
