"""Images as they are, and the setup step, at hosts that start processes."""
import tarfile
import unittest
from pathlib import Path

import support  # noqa: F401
from images import Image, entry, needs_image_tools, squash
from mounted_runs import hand_to_ordinary_user
from person import AtHome, needs_root
from prepared_runs import PreparedRuns, write_wheel
from sites import wait_until

IMAGE = Image({"opt/app/old": "old\n", "opt/app/gone": "", "usr/local/bin/other": ""},
              layers=[[entry("etc/resolv.conf", type=tarfile.SYMTYPE, linkname="/run/resolv.conf")]])


class LayeredRuns(PreparedRuns):
    away = "--sites away"

    @property
    def image(self):
        return "--container-image " + IMAGE.archive(self.me.home / "image.tar")

    def test_a_job_writes_anywhere_in_its_image_and_the_next_finds_it_as_it_was(self):
        change = ("set -e; cd /opt; cat app/old app/gone; echo new >>app/old; rm app/gone; mv app moved; srun cat moved/old\n"
                  "cd /; mkdir layered; touch etc/layered var/layered bin/layered")
        for options in ("", "--container-writable --container-remap-root", "--sites home"):
            self.assertEqual(self.said(change, f"{self.image} {options}"), ["old", "old", "new"])
        wait_until(lambda: not list(Path(self.sites.away.folder).glob("state/runs/*/tmp/.layer")), "the layers are gone")
        self.assertEqual(self.me.shell("find ~ -name layered"), "")

    def test_a_read_only_image_stays_so_for_root_inside(self):
        said = self.said("touch /opt/new 2>/dev/null || echo refused; grep CapEff /proc/self/status",
                         f"{self.image} --container-readonly --container-remap-root")
        self.assertEqual(said, ["refused", "CapEff:", "00000000800000fb"])


@needs_root
@needs_image_tools
class UnderRoot(LayeredRuns, AtHome):
    @classmethod
    def configure(cls):
        cls.sites.away.set("backend", "run_disk_bytes_max = 67108864")

    def test_the_layer_counts_as_the_jobs_disk(self):
        fill = "dd if=/dev/zero of=/opt/large bs=1M count=100 && sleep 170"
        job = self.me.shell(f"sbatch --parsable {self.away} {self.image} --wrap '{fill}'")
        self.me.run(f"hansa wait {job}")
        self.assertRegex(self.me.shell(f"hansa job {job}"), r"(?s)FAILED.*64 MiB")

    def test_a_write_beside_the_folder_fails_instead_of_vanishing_with_the_layer(self):
        self.assertEqual(self.said("mkdir ../runs 2>/dev/null || echo refused", self.image), ["refused"])

    def test_a_sqsh_file_and_the_flags_of_srun_lines_hold_for_a_job_that_may_leave(self):
        squash(self.me.home / "nvidia+tool.sqsh", {"etc/environment": 'PATH=/bin\r\nWORD="two words"\n',
                                                   "etc/rc": 'export WAY=entered; exec "$@"\n'})
        body = ("srun --container-image=$HOME/nvidia+tool.sqsh \\\n --container-remap-root --container-entrypoint "
                "sh -c 'echo $WORD $WAY $HANSA_SITE; id -u'")
        self.me.shell("cat > job.sh; hansa prepare --yes job.sh", input=f"#!/bin/sh\n{body}\n")
        self.assertEqual(self.said(body, ""), ["two", "words", "entered", "away", "0"])
        self.assertNotIn("names '", self.me.shell(f"hansa job {self.me.sbatch(body, '--hold')}"))

    def test_srun_outside_a_job_can_be_root_inside(self):
        self.assertEqual(self.me.shell(f"srun {self.image} --container-remap-root --container-writable id -u"), "0")

    def test_a_file_that_is_no_whole_image_is_refused_with_the_cause(self):
        whole = squash(self.me.home / "whole.sif", {}).read_bytes()
        for content, cause in ((b"", "neither a squashfs"), (whole[:100], "incomplete"), (whole[:20_000], "incomplete")):
            (self.me.home / "bad.sif").write_bytes(content)
            self.assertIn(cause, self.me.run("hansa submit --image ~/bad.sif -- true").stderr)

    def test_a_workdir_that_the_image_lacks_fails_the_job(self):
        job = self.me.shell(f"sbatch --parsable {self.away} {self.image} --container-workdir /nowhere --wrap 'echo ran'")
        self.assertIn("--container-workdir=/nowhere: No such file or directory", self.me.log(job))
        self.assertEqual(self.me.run(f"hansa wait {job}").returncode, 1)

    def test_only_what_the_script_leaves_in_its_home_is_a_result(self):
        setup = "mkdir -p ~/.local/bin ~/kit; cp /bin/echo ~/.local/bin/tool; echo 1 >~/kit/part"
        self.assertEqual(self.said("echo 2 >~/kit/made; tool works; cat ~/kit/part", f"--setup '{setup}'"), ["works", "1"])
        self.assertEqual(self.me.shell("find ~ -name tool -o -name part -o -name made | sed 's,.*/,,'"), "made")

    def test_the_setup_step_adds_to_a_venv_that_travelled(self):
        write_wheel(self.me.folder)
        self.me.shell("python3 -m venv --without-pip ~/env; cp -r /usr/lib/python3/dist-packages/pip ~/env/lib/*/site-packages")
        job = self.me.shell(f". ~/env/bin/activate; sbatch --parsable {self.away} --wrap greet "
                            "--setup 'python -m pip install -qq -r requirements.txt'")
        self.assertEqual(self.me.log(job), "installed")

    def test_a_script_that_fails_after_its_setup_step_is_told_as_the_script(self):
        job = self.me.sbatch("exit 3", f"{self.away} --setup true")
        self.assertEqual(self.me.run(f"hansa wait {job}").returncode, 3)
        self.assertNotIn("setup step", self.me.shell(f"hansa job {job}"))

    def test_a_setup_step_beyond_the_limit_is_refused(self):
        self.assertIn("may have 65536 bytes", self.me.run(f"hansa submit --setup {'x' * 70_000} -- true").stderr)


@needs_root
@needs_image_tools
class UnderOrdinaryUser(LayeredRuns, AtHome):
    @classmethod
    def configure(cls):
        hand_to_ordinary_user(cls.sites.away)


@needs_root
@needs_image_tools
class WithoutLayers(AtHome):
    @classmethod
    def configure(cls):
        """The kernel maps no ids on an overlay, which is what a daemon in a container has."""
        cls.sites.away.drop_keys("enabled")
        folder = Path(cls.sites.folder)
        for name in ("lower", "upper", "work", "merged"):
            (folder / name).mkdir()
        cls.home.keep_state_in(folder / "merged/state")
        mount = '(cd "$0" && mount -nt overlay -o lowerdir=lower,upperdir=upper,workdir=work none merged) && exec "$@"'
        cls.home.inside = ["sh", "-c", mount, folder]

    def test_a_script_for_pyxis_still_runs_and_an_explicit_wish_to_write_is_refused(self):
        sbatch = f"sbatch --parsable -W -o out --container-image {IMAGE.archive(self.me.home / 'image.tar')}"
        job = self.me.shell(sbatch, input="#!/bin/sh\n#SBATCH --container-writable\n! touch /opt/new\n")
        self.assertIn("no host applies --container-writable", self.me.shell(f"hansa job {job}"))
        self.assertIn("Read-only file system", self.me.read("out"))
        self.assertIn("its images are read-only", self.me.run(f"{sbatch} --container-writable --wrap true").stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
