#!/usr/bin/env python3
"""vendor_headers.py PTXAS CUDA_INCLUDE HIP_INCLUDE: compares the probe with the vendors' own tools and headers.

CANN's and Neuware's headers are in no public package, so their calls are not compared.
"""
import re
import subprocess
import sys
import tempfile
from pathlib import Path

CALLS = Path(__file__).resolve().parents[3] / "src/node/probe/vendor_calls.hpp"
# Two functions are called alike if each value has the same size, and is a pointer in both or in neither.
COMPARISON = """
#include <type_traits>
template <class A, class B>
constexpr bool is_alike = sizeof(A) == sizeof(B) && std::is_pointer_v<A> == std::is_pointer_v<B>;
template <class R, class... A, class S, class... B> constexpr bool called_alike(R (*)(A...), S (*)(B...)) {
  return is_alike<R, S> && (is_alike<A, B> && ...);
}
"""


def compare(prefix, header, options, more=""):
    names = re.findall(rf"using ({prefix}[A-Z]\w+) =", CALLS.read_text(encoding="utf-8"))
    checks = "".join(f"static_assert(called_alike((hansa::probe::{name}*) nullptr, &::{name}));\n"
                     for name in names)
    subprocess.run(["c++", "-std=c++23", "-fsyntax-only", *options, "-xc++", "-"], text=True, check=True,
                   input=f'#include "{CALLS}"\n{header}\n{COMPARISON}{checks}{more}')
    assert names
    print(f"{len(names)} calls that begin with {prefix} agree with the header")


def assemble(ptxas):
    text, = re.findall(r'R"ptx\((.*)\)ptx"', CALLS.read_text(encoding="utf-8"), re.DOTALL)
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "add.ptx").write_text(text, encoding="utf-8")
        for target in ("sm_75", "sm_80", "sm_90", "sm_120"):
            subprocess.run([ptxas, "-Werror", f"-arch={target}", "add.ptx"], cwd=folder, check=True)
            print(f"ptxas assembles the probe for {target}")


def main(ptxas, cuda, hip):
    assemble(ptxas)
    # The header renames this call to one that older drivers lack, and has the same type for both.
    compare("cu", "#include <cuda.h>\n#undef cuDeviceGetUuid\ndecltype(cuDeviceGetUuid_v2) cuDeviceGetUuid;",
            ["-isystem", cuda])
    compare("hip", "#include <hip/hip_runtime_api.h>",
            ["-isystem", hip, "-D__HIP_PLATFORM_AMD__", "-D__HIP_DISABLE_CPP_FUNCTIONS__"],
            "static_assert(hansa::probe::hipMemcpyDeviceToHost == ::hipMemcpyDeviceToHost);")


if __name__ == "__main__":
    main(*sys.argv[1:])
