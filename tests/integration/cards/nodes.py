"""Imitated nodes with eight cards: the devices, the driver's files and libraries, and the vendor's tool.

All of it exists only in a mount namespace that this process enters. The devices have the mode 0660, and lead to the
kernel's null device. docs/contributors/internals/accelerators.md has the sources.
"""
import contextlib
import ctypes
import json
import os
import shutil
import stat
import subprocess
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
STATE = Path("/usr/local/cards/state")
CARD_GROUP = 4321
CLONE_NEWNS = 0x20000
MOUNTS = """
mount --make-rprivate /; mount -nt tmpfs -o mode=755 none .; cd "$PWD"; mkdir dev proc
mount -nt proc proc proc  # the kernel gives a sandbox a new /proc only while one is wholly visible
for folder in etc opt usr/local; do
  mkdir -p upper/$folder work/$folder
  mount -nt overlay none -o lowerdir=/$folder,upperdir=upper/$folder,workdir=work/$folder /$folder
done
mount -nt tmpfs -o mode=755 none dev; mkdir dev/net dev/pts dev/shm; ln -s pts/ptmx dev/ptmx
cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty /dev/fd /dev/stdin /dev/stdout /dev/stderr dev
[ ! -e /dev/net/tun ] || cp -a /dev/net/tun dev/net
mount -n --move dev /dev; mount -nt devpts -o newinstance,ptmxmode=666 none /dev/pts; mount -nt tmpfs none /dev/shm
for folder in /run /sys/class /proc/driver; do mount -nt tmpfs -o mode=755 none $folder; done
rm -rf /etc/cdi; mkdir -p /usr/local/cards
"""


@contextlib.contextmanager
def own_machine():
    libc, before = ctypes.CDLL(None), os.getcwd()
    with open("/proc/self/ns/mnt", "rb") as outer, tempfile.TemporaryDirectory(prefix="hansa-node-") as folder:
        assert libc.unshare(CLONE_NEWNS) == 0
        try:
            subprocess.run(["sh", "-ec", MOUNTS], cwd=folder, check=True)
            yield
        finally:
            assert libc.setns(outer.fileno(), CLONE_NEWNS) == 0
            os.chdir(before)


def write(path, text, mode=0o644):
    """At once, because the daemon may be reading."""
    new = Path(f"{path}.new")
    new.parent.mkdir(parents=True, exist_ok=True)
    new.write_text(text, encoding="utf-8")
    new.chmod(mode)
    new.rename(path)


def make_devices(*names):
    for path in (Path("/dev", name) for name in names):
        path.parent.mkdir(exist_ok=True)
        os.mknod(path, stat.S_IFCHR, os.makedev(1, 3))
        os.chown(path, 0, CARD_GROUP)
        path.chmod(0o660)


def build_library(path, *defines, name=None):
    """`name`: its soname, which becomes a link beside it."""
    path = Path(path)
    path.parent.mkdir(parents=True, exist_ok=True)
    path.unlink(missing_ok=True)
    source = HERE / "stand_ins.c" if defines else "/dev/null"
    subprocess.run(["cc", "-shared", "-fPIC", f"-Wl,-soname,{name or path.name}", "-o", path, "-xc", source,
                    *(f"-D{each}" for each in defines)], check=True)
    if name and not path.with_name(name).is_symlink():
        path.with_name(name).symlink_to(path.name)


class Node:
    """`toolkit` is the library that an image must bring along, and `runtime` is how the probe names it."""
    tool = toolkit = None
    total = 65536
    idle = 0  # the memory that a card holds without a job

    def __init__(self):
        self.cards = [{"product": self.product, "total": self.total, "bus": f"0000:1{number}:00.0",
                       "id": self.id_of(number), "device": f"/dev/{self.device_of(number)}"} for number in range(8)]
        make_devices(*map(self.device_of, range(8)), *self.shared)
        if self.tool:
            write(f"/usr/local/bin/{self.tool}", (HERE / "vendor_tool.py").read_text(encoding="utf-8"), 0o755)
        self.heal()
        self.install()

    def id_of(self, number):
        return self.device_of(number)

    def heal(self):
        for card in self.cards:
            card.update(used=self.idle, load=0, errors=0, lost=False, mig=False)
        self.show()

    def set(self, number, **state):
        self.cards[number].update(state)
        self.show()

    def show(self):
        write(STATE, json.dumps(self.cards))

    @contextlib.contextmanager
    def hanging_tool(self):
        write(f"{STATE}.hangs", "")
        try:
            yield
        finally:
            os.remove(f"{STATE}.hangs")


class Nvidia(Node):
    """The numbers in /dev do not follow the bus."""
    model, product, total, runtime, tool = "nvidia-a100", "NVIDIA A100-SXM4-80GB", 81920, "cuda", "nvidia-smi"
    shared, pattern = ("nvidiactl", "nvidia-uvm", "nvidia-uvm-tools"), "/dev/nvidia[0-9]"
    LIBRARY = "/usr/local/nvidia/lib/libcuda.so.535.183.01"

    def id_of(self, number):
        return f"GPU-0000000{number}-0000-0000-0000-000000000000"

    def device_of(self, number):
        return f"nvidia{(number + 3) % 8}"

    def build_driver(self, *defines):
        build_library(self.LIBRARY, "CUDA", 'ORIGIN="host"', *defines, name="libcuda.so.1")

    def install(self):
        for card in self.cards:
            write(f"/proc/driver/nvidia/gpus/{card['bus']}/information",
                  f"Model: \t\t {card['product']}\nGPU UUID: \t {card['id']}\nDevice Minor: \t {card['device'][-1]}\n")
        write("/proc/driver/nvidia/version", "NVRM version: NVIDIA UNIX x86_64 Kernel Module  535.183.01  Sun May 12\n")
        self.build_driver()
        build_library(self.LIBRARY.replace("cuda", "nvidia-ptxjitcompiler"), name="libnvidia-ptxjitcompiler.so.1")
        write("/etc/ld.so.conf.d/nvidia.conf", os.path.dirname(self.LIBRARY))
        subprocess.run(["/sbin/ldconfig", "-X", "-i"], check=True)


class Amd(Node):
    """Each card has eight render nodes, of which only the first is of use."""
    model, product, total, runtime = "amd-mi300x", "AMD Instinct MI300X", 196592, "hip"
    shared, pattern, toolkit = ("kfd",), "/dev/dri/*", "/opt/rocm/lib/libamdhip64.so.6"
    pci_vendor, render_nodes = 0x1002, 8

    def id_of(self, number):
        return f"0000:1{number}:00.0"

    def device_of(self, number):
        return f"dri/renderD{128 + number * self.render_nodes}"

    def show(self):
        write("/sys/class/kfd/kfd/topology/nodes/0/properties", "simd_count 0\nvendor_id 0\ndrm_render_minor 0\n")
        for number, card in enumerate(self.cards):
            folder = f"/sys/class/drm/{os.path.basename(card['device'])}/device"
            for name, text in {"vendor": hex(self.pci_vendor), "product_name": card["product"],
                               "gpu_busy_percent": card["load"], "mem_info_vram_total": card["total"] << 20,
                               "mem_info_vram_used": card["used"] << 20,
                               "ras/umc_err_count": f"ue: {card['errors']}\nce: 2"}.items():
                write(f"{folder}/{name}", f"{text}\n")
            node = f"/sys/class/kfd/kfd/topology/nodes/{number + 1}"
            if card["lost"]:
                shutil.rmtree(node, ignore_errors=True)
            else:
                write(f"{node}/properties", f"simd_count 1216\nvendor_id {self.pci_vendor}\ndomain 0\n"
                      f"location_id {(0x10 + number) << 8}\ndrm_render_minor {card['device'][-3:]}\n")

    def install(self):
        make_devices(*(f"dri/renderD{minor}" for minor in range(128, 192) if minor % 8))
        build_library(self.toolkit, "HIP", "RENDER_NODES=8")


class Hygon(Amd):
    model, product, total = "hygon-k100ai", "K100_AI", 65520
    shared, toolkit = ("kfd", "mkfd"), "/opt/dtk/hip/lib/libgalaxyhip.so.5"
    pci_vendor, render_nodes = 0x1d94, 1

    def install(self):
        build_library(self.toolkit, "HYGON", "RENDER_NODES=1")
        build_library("/opt/hyhal/lib/libhyhal.so")


class Ascend(Node):
    model, product, idle, runtime, tool = "huawei-ascend910b", "910B3", 3379, "acl", "npu-smi"
    shared, pattern = ("davinci_manager", "devmm_svm", "hisi_hdc"), "/dev/davinci[0-9]"
    toolkit = "/usr/local/Ascend/ascend-toolkit/latest/lib64/libascendcl.so"

    def device_of(self, number):
        return f"davinci{number}"

    def build_toolkit(self, process="self"):
        """The mount namespace of that process counts as the machine's."""
        build_library(self.toolkit, "ACL", f"MACHINE={os.stat(f'/proc/{process}/ns/mnt').st_ino}u")

    def install(self):
        self.build_toolkit()
        build_library("/usr/local/Ascend/driver/lib64/driver/libascend_hal.so")
        write("/etc/ascend_install.info", "Driver_Install_Path_Param=/usr/local/Ascend\n")


class Cambricon(Node):
    model, product, total, runtime, tool = "cambricon-mlu370", "MLU370-X4", 23308, "cnrt", "cnmon"
    shared, pattern = ("cambricon_ctl",), "/dev/cambricon_dev*"
    toolkit = "/usr/local/neuware/lib64/libcnrt.so"

    def device_of(self, number):
        return f"cambricon_dev{number}"

    def install(self):
        make_devices(*(f"cambricon_ipcm{number}" for number in range(8)))
        build_library(self.toolkit, "CNRT")
