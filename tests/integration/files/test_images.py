"""Jobs in container images, from a real registry and from archives, at a host that sees nothing of the user's."""
import base64
import json
import random
import shutil
import socket
import subprocess
import tarfile
import unittest
from pathlib import Path

import support  # noqa: F401
from image_sites import WithRegistry
from images import Image, Index, Registry, entry
from person import Person, needs_root
from sites import wait_until


def saying(word, **options):
    return Image({"usr/local/bin/say": f"#!/bin/sh\necho {word}\n"}, **options)


class Images(WithRegistry):
    @classmethod
    def configure(cls):
        super().configure()
        cls.image = cls.registry.push(saying("hello", env={"FLAVOUR": "of the image"}), "team/say:1")

    def test_a_job_has_the_programs_and_variables_of_its_image_at_home_and_away(self):
        self.me.environment.update(FLAVOUR="of the shell", MINE="mine")
        for site in ("away", "home"):
            said = self.output(self.image, "say; echo $FLAVOUR $MINE; test ! -e /usr/bin/dpkg", site=site)
            self.assertEqual(said, "hello\nof the image mine")

    def test_the_image_of_a_variant_takes_the_place_of_the_jobs(self):
        self.me.shell(f"cp {self.archive(saying('plain')).partition(':')[2]} plain.tar")
        lines = f"#HANSA --image {self.image} --variant h800 --variant cpu:image=oci-archive:plain.tar\nsay"
        for site in ("away", "home"):
            job = self.me.shell(f"sbatch --parsable --sites {site}", input=f"#!/bin/sh\n{lines}\n")
            self.assertEqual(self.me.log(job), "plain")

    def test_every_spelling_names_the_image_and_results_reach_the_folder(self):
        pyxis = self.image.replace("/", "#", 1)
        for lines in (f"#HANSA --image {self.image}\nsay", f"#SBATCH --container-image={pyxis}\nsrun say",
                      f"srun --container-image {pyxis} --no-container-mount-home say"):
            self.me.shell("rm -f said; sbatch --wait", input=f"#!/bin/sh\n#HANSA --sites away\n{lines} >said\n")
            self.assertEqual(self.me.read("said"), "hello")

    def test_srun_outside_a_job_runs_its_command_in_the_image_and_in_the_folder(self):
        said = self.me.shell(f"echo here >file; srun --container-image={self.image} sh -c 'say; echo $FLAVOUR; cat file'")
        self.assertEqual(said, "hello\nof the image\nhere")
        self.assertEqual(self.me.shell("ls"), "file")

    def test_a_step_never_runs_outside_the_image_that_it_names(self):
        said = self.output(self.image, f"! srun --container-image={self.registry.address}/other say")
        self.assertIn("steps run in their job's image", said)

    def test_both_kinds_of_archive_run_and_a_changed_one_is_read_again(self):
        for word in ("one", "two"):
            self.assertEqual(self.output(self.archive(saying(word)), "say"), word)
        self.me.shell("skopeo copy -q oci-archive:../image.tar docker-archive:saved.tar")
        self.assertEqual(self.output("docker-archive:saved.tar", "say"), "two")

    def test_an_archive_may_be_compressed_or_lack_entries_for_its_folders(self):
        self.assertEqual(self.output(saying("bare").archive(self.me.home / "bare.tar", folders=()), "say"), "bare")
        self.me.shell(f"skopeo copy -q {self.archive(saying('small'))} docker-archive:saved.tar:a:b")
        self.me.shell("gzip saved.tar ../image.tar")
        for image in ("docker-archive:saved.tar.gz:a:b", "oci-archive:../image.tar.gz"):
            self.assertEqual(self.output(image, "say"), "small")

    def test_the_folders_of_the_job_are_there_although_the_image_has_links_on_their_way(self):
        links = [entry(name, type=tarfile.SYMTYPE, linkname="elsewhere") for name in (self.me.home.parts[1], "etc")]
        image = self.archive(Image({"elsewhere/mark": "found"}, layers=[links]))
        for site in ("home", "away"):
            line = "test ${#TMPDIR} -le 40 && touch $TMPDIR/a /tmp/b && whoami >c && cat /etc/mark"
            self.assertEqual(self.output(image, line, site=site), "found")

    def test_an_image_needs_no_shell_and_a_script_is_told_which_one_it_lacks(self):
        image = self.archive(Image({"bin/echo": Path(shutil.which("busybox")).read_bytes()}, base=None))
        self.assertEqual(self.result(self.me.shell(f"hansa submit --parsable --image {image} -- echo alone")), "alone")
        job = self.submit(image, "true")
        self.assertEqual(self.me.run(f"hansa wait {job}").returncode, 127)
        self.assertIn("image lacks /bin/sh,", self.me.shell(f"hansa why {job}"))

    def test_the_format_of_docker_and_layers_in_zstd_run(self):
        for word, option in (("docker", "--format=v2s2"), ("zstd", "--dest-compress-format=zstd")):
            self.assertEqual(self.output(self.new_registry().push(saying(word), word, option), "say"), word)

    def test_a_job_keeps_the_bytes_that_its_tag_meant_at_the_submission(self):
        first = saying("first")
        held = self.submit(self.registry.push(first, "moving"), "say", "--hold")
        self.assertEqual(self.output(self.registry.push(saying("second"), "moving"), "say"), "second")
        self.me.shell(f"hansa release {held}")
        self.assertEqual(self.result(held), "first")
        self.assertIn(first.digest, self.me.shell(f"hansa job {held}"))

    def test_of_several_architectures_only_those_of_the_pools_are_fetched(self):
        other = saying("other", architecture="s390x")
        both = Index(other, saying("ours"))
        for image in (self.registry.push(both, "both"), self.archive(both)):
            self.assertEqual(self.output(image, "say"), "ours")
        self.assertEqual(self.registry.downloads("both"), 3)  # a config and two layers
        self.assertIn("linux/s390x", self.refusal(self.archive(Index(other))))
        self.assertIn("architecture x86_64", self.refusal(self.archive(other)))

    def test_a_hundred_tasks_and_later_submissions_fetch_once(self):
        image = self.registry.push(Image({"hundred": ""}), "hundred")
        self.me.shell(f"hansa wait {self.submit(image, 'test -e /hundred', '--array 1-100')}")
        self.output(image, "true")
        self.assertEqual(self.registry.downloads("hundred"), 3)
        self.assertEqual(len(self.unpacked("hundred")), 1)

    def test_a_layer_of_two_images_is_fetched_and_stored_once(self):
        common = [[entry("weights", random.Random(1).randbytes(3 << 20))]]
        stored = []
        for word in ("a", "b"):
            self.assertEqual(self.output(self.registry.push(saying(word, layers=common), f"shared:{word}"), "say"), word)
            files = Path(self.away.folder).glob("state/cache/*/chunks/*")
            stored.append(sum({file.st_ino: file.st_size for file in map(Path.stat, files)}.values()))
        self.assertEqual(self.registry.downloads("shared"), 4 + 2)
        self.assertGreater(stored[0], 3 << 20)
        self.assertLess(stored[1] - stored[0], 1 << 20)

    def test_logs_are_live_and_signals_arrive(self):
        job = self.submit(self.image, "trap 'echo caught; exit 3' USR1; say; while :; do sleep 0.1; done")
        wait_until(lambda: "hello" in self.me.run(f"hansa logs {job}").stdout, "it speaks")
        self.me.shell(f"scancel --batch --signal=USR1 {job}")
        self.assertEqual(self.me.run(f"hansa wait {job}").returncode, 3)
        self.assertIn("caught", self.logs(job))

    def test_the_time_limit_holds(self):
        job = self.submit(self.image, "sleep 600", "--time 1s")
        self.me.run(f"hansa wait {job}")
        self.assertEqual(self.home.state(job), "TIMEOUT")

    def test_slurms_commands_work_inside_and_submit_the_same_image_again(self):
        body = f"squeue -h -j $SLURM_JOB_ID -o %j,%f; srun say; sbatch --parsable --container-image={self.image} --wrap say"
        *said, child = self.output(self.image, body, "--name parent -N2 -n2").splitlines()
        self.assertEqual(said, ["parent,(null)", "hello", "hello"])
        self.assertEqual(self.result(child), "hello")

    def test_a_wrong_name_fails_at_the_submission_in_the_registrys_words(self):
        self.assertIn("manifest unknown", self.refusal(f"{self.image}0"))
        self.assertIn("names no image", self.refusal(f"{self.registry.address}/Team"))
        self.assertIn("No such file", self.refusal("oci-archive:none.tar"))
        self.me.shell("mkfifo pipe; echo text >text")
        self.assertIn("can't read 'pipe'", self.refusal("oci-archive:pipe"))
        self.assertIn("can't fetch", self.refusal("docker-archive:text"))

    def test_a_silent_registry_is_given_up(self):
        self.me.environment["HANSA_REGISTRY_TIMEOUT"] = "1"
        with socket.create_server(("127.0.0.1", 0)) as silent:
            self.assertIn("sent nothing", self.refusal(f"127.0.0.1:{silent.getsockname()[1]}/a"))

    def private_job(self):
        """A held job whose image needs the login that this gives `me`."""
        registry = self.new_registry(password=True)
        image = registry.push(saying("private"), "private")
        self.assertIn("authentication required", self.refusal(image))
        self.me.shell("mkdir ~/.docker; cat >~/.docker/config.json", input=registry.docker_config())
        return registry, self.submit(image, "say", "--hold")

    def test_a_host_needs_neither_the_registry_nor_the_login(self):
        registry, job = self.private_job()
        registry.close()
        self.me.shell(f"hansa release {job}")
        self.assertEqual(self.result(job), "private")
        secrets = ["-e", Registry.LOGIN.split(":")[1], "-e", base64.b64encode(Registry.LOGIN.encode())]
        found = subprocess.run(["grep", "-rlF", *secrets, self.home.folder, self.away.folder], capture_output=True)
        self.assertEqual(found.stdout, b"")

    @needs_root
    def test_knowing_its_digest_and_hash_gives_no_other_user_a_private_image(self):
        _, job = self.private_job()
        volume, = self.home.job(job)["request"]["volumes"]
        owner, self.me = self.me, Person(self.home, "man")
        subprocess.run(f"cp -r {owner.home}/.cache . && chown -R man .cache", shell=True, cwd=self.me.home, check=True)
        self.assertIn("authentication required", self.refusal(volume["name"]))
        post = "curl -s --unix-socket $HANSA_SOCKET -d @- -o /dev/null -w %{http_code} http://localhost/v1/jobs"
        body = json.dumps({"arguments": ["say"], "volumes": [volume]})
        self.assertEqual([person.shell(post, input=body)[0] for person in (owner, self.me)], ["2", "4"])


class Restarts(WithRegistry):
    @classmethod
    def configure(cls):
        cls.away = cls.sites.away
        cls.away.set("limits", "checkpoint_every_s = 1")

    def test_a_job_outlives_its_daemons_and_goes_on_from_its_checkpoint(self):
        body = "cat ckpt/state && exec say; say >$HANSA_CHECKPOINT/state; sleep 600"
        job = self.submit(self.archive(saying("hello")), body, "--checkpoint ckpt")
        wait_until(lambda: (self.home.job(job)["checkpoint"] or {}).get("copy"), "its state is copied")
        for site in (self.home, self.away):
            site.stop()
            site.start()
        self.home.wait_for(job, "RUNNING")
        self.me.shell(f"scontrol requeue {job}")
        self.assertEqual(self.result(job), "hello\nhello")


if __name__ == "__main__":
    unittest.main()
