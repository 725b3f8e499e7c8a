"""Which jobs leave a busy site, and to which kind of machine."""
import json
import platform
import socket
import unittest

import support  # noqa: F401
from images import Image, needs_image_tools
from person import Person
from sites import Federation

CPU = "name=cpu,nodes=2,cpus=4,memory_gb=8"
FOREIGN = "aarch64" if platform.machine() == "x86_64" else "x86_64"


def pool_of(model):
    return f"name=cards,model={model},nodes=1,accelerators=4,cpus=4,memory_gb=8"


class Travel(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.sites = Federation(home=CPU, away=[CPU, pool_of("nvidia-a100")],
                               other=f"{pool_of('huawei-ascend910b')},architecture={FOREIGN}")
        cls.addClassCleanup(cls.sites.close)
        cls.home = cls.sites.home
        cls.sites.away.set("", 'travel = "on_request"')
        cls.sites.away.set("", 'labels = ["module:gcc=12", "module:fftw=3"]')
        cls.sites.start()

    def setUp(self):
        self.me = Person(self.home)
        self.home.hansa("drain")

    def assert_stays(self, job, finding):
        why = self.me.shell(f"hansa why {job}")
        for part in ("PENDING", "stays at home", finding):
            self.assertIn(part, why)
        self.assertNotIn("--travel always", why)

    def test_a_job_that_needs_its_home_waits_there_and_why_names_the_finding(self):
        self.me.shell("mkdir ~/bin; echo 42 > ~/in; echo 'echo 42' > ~/bin/solver; chmod +x ~/bin/solver;"
                      "echo 'cat ~/in' > step.sh")
        self.me.environment.update(DATA=f"{self.me.home}/in", PATH=f"{self.me.home}/bin:{self.me.environment['PATH']}")
        findings = {"cat ../in": "'../in'", "sh step.sh": "in step.sh", "cat $DATA": "$DATA", "solver": "bin/solver"}
        with socket.create_server(("127.0.0.1", 0)) as server:
            address = f"localhost:{server.getsockname()[1]}"
            findings[f"true --report-to {address}; echo 42"] = address
            jobs = {self.me.sbatch(body): finding for body, finding in findings.items()}
        self.assertEqual(self.me.output("mkdir a; cd a; wc -l ../step.sh; echo $HANSA_SITE"), "1 ../step.sh\naway")
        for job, finding in jobs.items():
            self.assert_stays(job, finding)
        self.home.hansa("resume")
        self.assertEqual({self.me.log(job) for job in jobs}, {"42"})

    @needs_image_tools
    def test_a_job_in_an_image_stays_for_its_users_files_and_not_for_the_images(self):
        image = Image({"opt/in": "7\n"}).archive(self.me.home / "image.tar")
        self.me.shell("echo 42 > ~/in; mkdir ~/bin; cp /bin/cat ~/bin")
        sbatch = f"PATH=~/bin:$PATH sbatch --parsable --container-image {image}"
        findings = {"--wrap 'cat ~/in'": "by ~", "--wrap 'cat ../in'": "'../in'",
                    "--wrap 'srun --container-mounts $HOME/in:/in cat /in'": "hansa prepare"}
        jobs = {self.me.shell(f"{sbatch} {words}"): finding for words, finding in findings.items()}
        refused = self.me.run(f"hansa-sbatch -G 1 --container-image {image} --wrap 'cat {self.me.home}/in'")
        self.assertIn("needs this site", refused.stderr)
        free = self.me.shell(f"{sbatch} --wrap 'ml own 2>/dev/null; cat /opt/in; echo $HANSA_SITE'")
        self.assertEqual(self.me.log(free), "7\naway")
        for job, finding in jobs.items():
            self.assert_stays(job, finding)
        self.home.hansa("resume")
        self.assertEqual({self.me.log(job) for job in jobs}, {"42"})

    def test_a_job_goes_only_to_a_host_that_announces_all_of_its_modules(self):
        self.me.shell("echo 'module load fftw gcc/$V 2>/dev/null' > setup")
        self.assertEqual(self.me.output("V=12; . ./setup; echo $HANSA_SITE"), "away")
        for body, finding in (("V=9; . ./setup", "gcc/9"), (". ./setup", "does not name plainly"), ("ml gcc R", "gcc, R")):
            for command in ("sbatch", "hansa submit --input setup"):
                self.assert_stays(self.me.shell(f"{command} --parsable -H --wrap '{body}'"), finding)
        for command in ("sbatch", "hansa submit"):
            self.assertIn("module:R", self.me.run(f"{command} -G 1 --wrap 'ml R'").stderr)
        for options in ("--travel always", "--sites away"):
            self.assertEqual(self.me.output("ml R 2>/dev/null; echo $HANSA_SITE", options), "away")

    def test_the_site_reads_the_software_of_a_job_that_comes_by_the_api(self):
        for body, finding in (("module load R", "(R)"), ("source ~/mc/bin/activate; conda activate ml", "~/mc/bin")):
            job = json.dumps({"script": f"#!/bin/sh\n{body}\n", "held": True})
            answer = self.me.shell("curl -s --unix-socket $HANSA_SOCKET --json @- http://localhost/v1/jobs", input=job)
            self.assert_stays(json.loads(answer)["id"], finding)

    def test_a_user_overrules_this_for_a_job_or_a_folder(self):
        body = "true ../x; echo $HANSA_SITE"
        self.assertEqual(self.me.output(f"#HANSA --travel always\n{body}"), "away")
        self.assertEqual(self.me.output(body, "--sites away"), "away")
        self.me.shell(r"printf '\xef\xbb\xbfAlways\r\n' > .hansa-travel")
        self.assertEqual(self.me.output(body), "away")
        self.assertIn('"home_only":true', self.me.shell("sbatch -H --json --travel never --wrap true"))
        self.assertIn("must hold one word", self.me.run("echo maybe > .hansa-travel; sbatch --wrap true").stderr)

    def test_a_job_that_needs_a_home_which_cannot_run_it_is_refused(self):
        self.me.shell("echo 42 > ../in")
        for command in ("sbatch", "hansa-sbatch --parsable", "hansa submit --in-place"):
            refused = self.me.run(f"{command} -G 1 --wrap 'cat ../in'")
            self.assertEqual(refused.returncode, 1)
            self.assertRegex(refused.stderr, "names '../in', so it needs this site.*copy them into the folder")
            self.assertNotIn("--travel always", refused.stderr)
        self.me.shell("cp ../in .")
        self.assertEqual(self.me.output("cat in", "-G 1"), "42")

    def test_a_path_that_home_lacks_too_gets_only_a_warning(self):
        warned = self.me.run("hansa-sbatch -H -G 1 --wrap 'cat /data/of-host/in'")
        self.assertEqual(warned.returncode, 0)
        self.assertIn("may run at a site that lacks this", warned.stderr)

    def test_a_job_that_activates_an_environment_does_not_leave_without_it(self):
        body = "conda activate ml"
        for command in ("hansa-sbatch", "hansa submit"):
            self.assert_stays(self.me.shell(f"{command} --parsable -H --wrap '{body}'"), body)
            self.assertIn("needs this site", self.me.run(f"{command} -G 1 --wrap '{body}'").stderr)
            for options in ("--travel always", "--sites away"):
                self.me.shell(f"{command} -H -G 1 {options} --wrap '{body}'")
            self.me.shell(f"{command} -H -G 1 --wrap 'conda create -n ml; {body}'")

    def test_an_operator_lets_only_jobs_travel_whose_users_ask(self):
        person = Person(self.sites.away)
        self.assertIn("does not ask to travel", person.shell(f"hansa why {person.sbatch('true', '-H')}"))
        self.assertIn("--travel always", person.run("hansa submit -G ascend910b:1 -- true").stderr)
        self.assertEqual(person.output("echo $HANSA_SITE", "-G ascend910b:1 --travel always"), "other")

    def test_a_job_with_a_finding_is_not_advised_to_overrule_it_by_asking_to_travel(self):
        self.me = Person(self.sites.away)
        for body, finding in (("cat ../in", "'../in'"), ("ml R", "(R)")):
            for options in ("-H", "-H --sites away,home"):
                self.assert_stays(self.me.sbatch(body, options), finding)

    def test_the_sites_of_a_data_set_are_no_request_to_travel(self):
        person = Person(self.sites.away)
        person.shell("hansa dataset add scans . --sites other")
        self.assertIn("does not ask to travel", person.shell(f"hansa why {person.sbatch('true', '-H --dataset scans')}"))

    def test_the_place_chooses_the_script_and_the_variables(self):
        self.me.shell(r"printf '#!/bin/sh\necho npu $KIT\n' > npu.sh")
        body = ("#SBATCH --gpus 1\n#HANSA --variant a100:env=KIT=cuda --variant ascend910b:script=npu.sh\n"
                "#HANSA --variant ascend910b:env=KIT=cann --variant cpu\necho $HANSA_VARIANT $HANSA_GPUS $KIT")
        self.home.hansa("resume")
        for options, output in (("", "a100 1 cuda"), ("--sites other", "npu cann"), ("--sites home", "cpu 0"),
                                ("--sites away --gpu cpu", "cpu 0")):
            self.assertEqual(self.me.output(body, options), output)
        self.assertIn("is not a variant", self.me.run("sbatch --variant a100:colour=red --wrap true").stderr)

    def test_compiled_programs_go_only_to_their_architecture(self):
        pools = json.loads(self.me.shell("hansa capacity --json"))["pools"]
        self.assertEqual({pool["site"] for pool in pools if pool["architecture"] == FOREIGN}, {"other"})
        self.me.shell("cp /bin/echo program")
        self.assertEqual(self.me.output("./program $HANSA_SITE", "-G 1 --gpu ascend910b,a100"), "away")
        for line in ("sbatch", "hansa submit --input program"):
            self.assertIn(f"has the architecture {FOREIGN}", self.me.run(f"{line} -G 1 --sites other --wrap ./program").stderr)
        self.assertEqual(self.me.output("echo $HANSA_SITE", "-G ascend910b:1 --arch any"), "other")


if __name__ == "__main__":
    unittest.main()
