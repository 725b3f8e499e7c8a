"""wheel_backend.py FOLDER: writes the wheel. pip calls it too (PEP 517), and so installs from git without an index."""
import base64
import hashlib
import re
import sys
import zipfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
METADATA = """Metadata-Version: 2.1
Name: hansa
Version: {}
Summary: Submit jobs to a federation of data centres and follow them
Requires-Python: >=3.8
"""
WHEEL = "Wheel-Version: 1.0\nGenerator: hansa\nRoot-Is-Purelib: true\nTag: py3-none-any\n"


def record_line(name: str, content: bytes) -> str:
    digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip("=")
    return f"{name},sha256={digest},{len(content)}\n"


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    [version] = re.findall(r"project\(hansa VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text(encoding="utf-8"))
    about, wheel = f"hansa-{version}.dist-info", f"hansa-{version}-py3-none-any.whl"
    sources = sorted(HERE.glob("hansa/*.*"))
    files = {f"hansa/{path.name}": path.read_bytes() for path in sources}
    files[f"{about}/METADATA"] = METADATA.format(version).encode()
    files[f"{about}/WHEEL"] = WHEEL.encode()
    files[f"{about}/LICENSE"] = (ROOT / "LICENSE").read_bytes()
    files[f"{about}/RECORD"] = ("".join(record_line(*each) for each in files.items()) + f"{about}/RECORD,,\n").encode()
    with zipfile.ZipFile(Path(wheel_directory, wheel), "w") as archive:
        for name, content in files.items():
            entry = zipfile.ZipInfo(name)  # has a fixed date, so that the same sources give the same bytes
            entry.external_attr = 0o100644 << 16
            archive.writestr(entry, content, zipfile.ZIP_DEFLATED)
    return wheel


if __name__ == "__main__":
    build_wheel(sys.argv[1])
