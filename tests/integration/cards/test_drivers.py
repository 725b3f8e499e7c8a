"""An image gets NVIDIA's driver, a job goes only where that driver can run it, and a check names what is wrong."""
import json
import os
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

import nodes
from card_sites import OnANode, wait_until
from home_systems import PersonAtHome, Software, needs_own_software

ORIGIN = """void *dlopen(const char*, int), *dlsym(void*, const char*); int puts(const char*);
int main(void) { return puts(((char* (*)(void))dlsym(dlopen("libcuda.so.1", 2), "origin"))()) < 0; }"""
NEEDS_13 = "cuda>=13.0 brand=tesla,driver>=535,driver<536 brand=nvidia,driver>=550,driver<551"


class OnNvidia(OnANode):
    NODE = nodes.Nvidia

    def image_with(self, folder=None, **variables):
        """Its program `origin` tells whose libcuda it loads. With `folder`, the image has one there."""
        with tempfile.TemporaryDirectory() as work:
            subprocess.run(["cc", "-xc", "-", "-o", f"{work}/origin"], input=ORIGIN, text=True, check=True)
            files = {"bin/origin": Path(work, "origin").read_bytes()}
            if folder:
                nodes.build_library(f"{work}/libcuda.so.1", "CUDA", 'ORIGIN="image"')
                files |= dict.fromkeys((f"{folder}/libcuda.so.1", f"{folder}/libcuda.so.580.65.06"),
                                       Path(work, "libcuda.so.1").read_bytes())
        return self.image(files, **variables)

    def refusal(self, options):
        done = self.guest.run(f"hansa submit --time 5m --gpus 1 {options} --wrap true")
        self.guest.run("scancel --me")
        return " ".join(done.stderr.split()) if done.returncode else ""


class Drivers(OnNvidia):
    def test_the_driver_is_found_whatever_the_search_path_says_and_overrides_no_bundled_library(self):
        script = "echo \"$LD_LIBRARY_PATH\"; LD_LIBRARY_PATH=/none origin; LD_LIBRARY_PATH=/app origin"
        image = self.image_with("app", LD_LIBRARY_PATH="/own")
        self.assertEqual(self.output(self.guest, script, f"--gpus 1 --image {image}").split(), ["/own", "host", "image"])

    @needs_own_software
    def test_a_job_in_the_system_of_its_home_gets_the_hosts_driver_and_not_that_of_home(self):
        self.home.stop()
        software = Software(self.home).fill_with_little()
        subprocess.run(["cc", "-xc", "-", "-o", software.path("/usr/bin/origin")], input=ORIGIN, text=True, check=True)
        nodes.build_library(software.path("/usr/lib/libcuda.so.1"), "CUDA", 'ORIGIN="home"')
        self.home.start().sees(self.host)
        software.publish()
        self.addCleanup(self.home.hansa, "system", "withdraw", "--yes")
        me = PersonAtHome(self.home)
        self.assertEqual(me.shell("origin"), "home")
        self.assertEqual(me.output("origin; cat /etc/os-release", "--gpus 1 --travel always").split(), ["host", "NAME=home"])

    def test_an_image_for_a_later_minor_version_runs_with_the_hosts_driver(self):
        image = self.image_with(NVIDIA_REQUIRE_CUDA="cuda>=12.6")
        self.assertEqual(self.output(self.guest, "origin", f"--gpus 1 --image {image}"), "host")

    def test_an_image_for_a_later_major_version_runs_with_its_compat_library(self):
        image = self.image_with("usr/local/cuda/compat", NVIDIA_REQUIRE_CUDA=NEEDS_13)
        self.assertEqual(self.output(self.guest, "origin", f"--gpus 1 --image {image}"), "image")

    def test_an_image_that_the_driver_cannot_serve_does_not_start_unless_its_job_has_no_card(self):
        image = self.image_with(NVIDIA_REQUIRE_CUDA="cuda>=13.0")
        self.assertIn("needs CUDA 13.0, and the driver serves 12.2", self.refusal(f"--image {image}"))
        self.assertEqual(self.output(self.guest, "echo ran", f"--sites host --image {image}"), "ran")

    def test_the_site_announces_its_version_and_the_operators_label_wins(self):
        self.assertEqual([bool(self.refusal(f"--label 'cuda>={least}'")) for least in (12, 13)], [False, True])
        text = Path(self.host.config).read_text(encoding="utf-8")
        self.addCleanup(self.restart_host)
        self.addCleanup(nodes.write, self.host.config, text)
        self.host.drop_keys("labels")
        self.host.set("", 'labels = ["cuda=13.0"]')
        self.restart_host()
        image = self.image_with(NVIDIA_REQUIRE_CUDA="cuda>=13.0")
        self.assertEqual(self.output(self.guest, "origin", f"--gpus 1 --label 'cuda>=13' --image {image}"), "host")

    def test_a_cdi_file_is_matched_by_device_and_one_that_names_an_old_driver_is_passed_over(self):
        self.addCleanup(os.remove, "/run/cdi/nvidia.json")
        for library, mark in ((self.node.LIBRARY, "cdi"), ("/usr/lib/libcuda.so.470.1", "table")):
            nodes.write("/run/cdi/nvidia.json", json.dumps({
                "cdiVersion": "0.5.0", "kind": "nvidia.com/gpu",
                "devices": [{"name": str(minor), "containerEdits": {"deviceNodes": [{"path": f"/dev/nvidia{minor}"}]}}
                            for minor in range(8)],
                "containerEdits": {"env": ["FROM=cdi"], "mounts": [{"hostPath": library, "containerPath": library}],
                                   "hooks": [{"hookName": "createContainer", "path": "/usr/bin/nvidia-cdi-hook", "args": [
                                       "nvidia-cdi-hook", "update-ldcache", "--folder", os.path.dirname(library)]}]}}))
            seen = self.output(self.guest, "origin; echo ${FROM:-table} /dev/nvidia?",
                               f"--gpus 1 --image {self.image_with()}")
            self.assertEqual(seen.split(), ["host", mark, self.node.cards[0]["device"]])

    def test_a_guest_finds_the_device_that_is_missing_after_a_boot(self):
        os.remove("/dev/nvidia-uvm")
        nodes.write("/usr/local/bin/nvidia-modprobe",
                    '#!/bin/sh\n[ "$*" = "-u -c0" ] && mknod -m 666 /dev/nvidia-uvm c 1 3\n', 0o755)
        self.assertEqual(self.numbers_in(self.output(self.guest, self.probe)), [0])

    def test_a_check_names_the_call_that_failed_and_the_remedy_and_status_remembers_it(self):
        self.addCleanup(self.node.build_driver)
        for fault, call, remedy in (("INIT_ERROR=802", "cuInit", "fabric manager"), ("SUM_ERROR=1", "result", "wrong")):
            self.node.build_driver(fault)
            code, steps = self.check("a100")
            self.assertEqual((code, steps["outside"]["call"], steps["plain"]["call"]), (1, call, call))
            self.assertIn(remedy, steps["plain"]["remedy"])
            self.assertNotIn("Hansa gives", steps["plain"]["remedy"])
        self.restart_host()
        wait_until(lambda: "the pool a100 failed its last check" in self.status(), "status warns")

    def test_a_mistyped_image_fails_no_pool(self):
        before = self.status()
        self.assertIn("typo.tar", self.host.hansa("check", "--image", "oci-archive:typo.tar").stderr)
        self.assertEqual("failed its last" in self.status(), "failed its last" in before)

    def test_an_interrupted_check_leaves_no_job_and_no_file(self):
        self.hold(self.guest)
        with tempfile.TemporaryDirectory() as folder:
            check = subprocess.Popen([f"{self.host.programs}/hansa", "check", "a100"], stdout=subprocess.DEVNULL, env={
                **os.environ, "TMPDIR": folder, "HANSA_SOCKET": f"{self.host.folder}/hansa.sock"})
            wait_until(lambda: "8 accelerators" in self.host.hansa("queue").stdout, "the last step waits")
            check.terminate()
            self.assertEqual((check.wait(), os.listdir(folder)), (-signal.SIGTERM, []))
        self.assertNotIn("hansa-check", self.host.hansa("queue").stdout)

    def test_only_operators_may_check(self):
        done = self.owner.run("hansa check")
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("operator", done.stderr)


class ADriverOutsideTheCache(OnNvidia):
    @classmethod
    def before_init(cls):
        os.remove("/etc/ld.so.conf.d/nvidia.conf")
        subprocess.run(["/sbin/ldconfig", "-X", "-i"], check=True)

    def test_the_site_declines_images_for_its_cards_and_takes_all_else(self):
        image = self.image()
        self.assertIn("at host, the host finds no driver", self.refusal(f"--image {image}"))
        self.assertEqual(self.refusal(""), "")
        self.assertEqual(self.output(self.guest, "echo ran", f"--sites host --image {image}"), "ran")

    def test_a_check_tells_that_the_driver_works_outside_the_sandbox(self):
        done = self.host.hansa("check", "a100", variables={"LD_LIBRARY_PATH": os.path.dirname(self.node.LIBRARY)})
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stdout, r"outside the sandbox: passed\n.*as a guest: failed.*\n.*dlopen: libcuda.so.1.*\n"
                                      r".*works outside the sandbox.*run ldconfig")


class TwoSizes(OnNvidia):
    @classmethod
    def before_init(cls):
        for number in range(4):
            cls.node.set(number, product="NVIDIA A100-SXM4-40GB", total=40960)

    def test_a_job_asks_for_memory_by_option_or_by_name_and_the_plain_name_matches_both(self):
        self.assertEqual({name: pool["accelerator_gb"] for name, pool in self.pools().items()},
                         {"a100-40g": 40, "a100-80g": 80})
        for options in ("--gpu-memory 80G", "--gpu a100-80g", "--gpu a100 --gpu-memory 41G"):
            self.assertEqual(self.numbers_in(self.output(self.guest, self.probe, f"--gpus 1 {options}")), [4], options)
        self.assertCountEqual([self.hold(self.guest, "--gpu a100 --gpus 4")[1][0] for _ in range(2)], [0, 4])
        self.assertRegex(self.guest.shell("hansa capacity"), "a100-40g .* 40 GiB, CUDA 12.2")
        self.assertIn("no pool announces accelerators with 96 GiB", self.refusal("--gpu-memory 96G"))


if __name__ == "__main__":
    unittest.main()
