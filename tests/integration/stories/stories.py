"""What a company does from its laptop, written once. Each test_BACKEND.py gives the platform a host of that backend."""
import json
import re
import sys
import time
from decimal import Decimal
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path += [str(HERE.parent / folder) for folder in ("support", "slurm", "kubernetes", "services")]
sys.path.append(str(HERE.parents[2] / "src/python"))
import hansa  # noqa: E402
from companies import PlatformSite, until_stored, upload_image  # noqa: E402
from entering import Entering, image_with_openssh  # noqa: E402
from images import Image, closed_folder, squash, with_c_library  # noqa: E402
from paying_sites import charge_of, charges, must, set_policy  # noqa: E402
from person import Person  # noqa: E402
from service_sites import Customer  # noqa: E402
from sites import DEADLINE_S, PROGRAMS, wait_until  # noqa: E402

MANUAL = HERE.parents[2] / "docs/users/backends.md"
IMAGE = Image({"root/miniconda3/bin/python": "#!/bin/sh\necho trained"}, env={"PATH": "/root/miniconda3/bin:/bin"},
              layers=[[closed_folder("root")]])
ECHO_SERVER = r"""#!/bin/sh
mkdir $TMPDIR/cgi-bin; cd $TMPDIR/cgi-bin; touch asked
printf '%s\n' '#!/bin/sh' 'echo >>asked; read line; printf "Content-Type: text/plain\r\n\r\n$line"' >echo; chmod +x echo
exec busybox httpd -f -p 127.0.0.1:$HANSA_PORT_API -h $TMPDIR
"""
TWO_NODES = "--nodes 2 --ntasks 2"
# For each row of the manual's table: the options of a job, and a script that succeeds where the backend can do it.
ABILITIES = {
    "write anywhere in its image": ("--container-writable", "mkdir /new"),
    "be root in its image": ("--container-remap-root", "[ $(id -u) = 0 ]"),
    "install into the folders of its image": ("", "touch /root/new"),
    "see another node's files during a step":
        (TWO_NODES, "srun sh -c 'touch seen$SLURM_PROCID; "
                    "for i in $(seq $PATIENCE); do [ -e seen0 -a -e seen1 ] && exit; sleep 0.1; done; exit 1'"),
    "delete a file from any node": (TWO_NODES, "touch old; srun sh -c '[ $SLURM_PROCID = 0 ] || rm old'; [ ! -e old ]"),
}


def promised_by_manual(backend):
    head, _, *rows = [re.split(r" *\| *", line)[1:-1] for line in MANUAL.read_text().splitlines() if line.startswith("|")]
    return {row[0]: row[head.index(backend)].startswith("yes") for row in rows}


class HostedCompany(PlatformSite):
    BACKEND = ""  # its column in the manual
    # How the command, srun and Python ask for the host, and what the origin calls it.
    TO_HOST, SRUN_TO_HOST, WISH_FOR_HOST, HOST_SHOWN = "--sites taihu", "-M taihu", {"sites": ["taihu"]}, "taihu"
    MARGINS = 1  # the origin pays so many times the host's charge
    pools = {"wujiang": "name=cpu,nodes=1,cpus=1,memory_gb=1"}

    @classmethod
    def make_host(cls):
        """The site taihu, with two nodes in its pool cpu."""
        raise NotImplementedError

    @classmethod
    def configure(cls):
        cls.host = cls.sites.sites["taihu"] = cls.make_host()
        cls.host.set("billing", 'currency = "CNY"')
        cls.host.set("limits", "checkpoint_every_s = 1")
        Path(cls.host.folder, "policy.toml").write_text('[reach]\nusers = ["*"]\n[prices]\ncpu = 360\n')
        cls.home.set("volumes", "workspace_save_s = 1")
        cls.connect()

    @classmethod
    def connect(cls):
        cls.home.know(cls.host)
        cls.host.know(cls.home)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.firm = cls.company("Lakeside")
        must(cls.home, "org", "top-up", "10000", "--org", "Lakeside", "--reference", "bank 1")

    def setUp(self):
        self.me = Person(self.home, at="laptop")
        self.me.environment.update(HANSA_SOCKET="", HANSA_URL=f"http://127.0.0.1:{self.port}", HANSA_TOKEN=self.firm.token)
        self.image = IMAGE.archive(self.me.home / "image.tar")

    def send(self, body, options):
        return self.me.run(f"sbatch --parsable {self.TO_HOST} --image {self.image} --partition cpu {options}",
                           input=f"#!/bin/sh\n{body}\n")

    def submit(self, body, options=""):
        sent = self.send(body, options)
        self.assertEqual(sent.returncode, 0, sent.stderr)
        return f"wujiang-{sent.stdout.strip()}"

    def told(self, job):
        return self.me.run(f"hansa job {job}; hansa why {job}; hansa logs {job}").stdout

    def wait(self, job, condition):
        try:
            return wait_until(condition, job)
        except AssertionError as error:
            self.fail(f"{error}\n{self.told(job)}")

    def job(self, job):
        return self.firm.json(f"/v1/jobs/{job}")

    def end_of(self, job):
        self.wait(job, lambda: self.job(job)["ended"] and self.job(job)["state"] != "COMPLETING")
        return self.job(job)["state"]

    def log(self, job):
        """Its words, without the host's own notes."""
        return re.sub(r"(?m)^hansa: .*", "", self.me.run(f"hansa logs {job}").stdout).split()

    def output(self, job, state="COMPLETED"):
        self.assertEqual(self.end_of(job), state, self.told(job))
        return self.log(job)

    def serve(self, name):
        """A customer of a ready service. Its /cgi-bin/echo answers with the request's first line."""
        self.me.shell(f"hansa submit --serve {name} {self.TO_HOST} --image {self.image} --pool cpu --mem 2G --time 1h", input=ECHO_SERVER)
        self.addCleanup(self.firm.hansa, "services", "stop", name)
        service = wait_until(lambda: [each for each in self.firm.json("/v1/services")["services"] if each["replicas_ready"]],
                             f"{name} is ready")[0]
        return Customer(service["address"], self.me.shell(f"hansa token create --service {name}"))

    def balance(self):
        return Decimal(json.loads(self.me.shell("hansa org balance --json"))["balance"])


class Stories(Entering, HostedCompany):
    def test_python_runs_a_folder_in_an_uploaded_image_and_its_results_become_the_next_data_set(self):
        image = squash(self.me.home / "own.sif", {".singularity.d/env/90-environment.sh": "export WORD=own"})
        self.assertEqual(upload_image(self.firm, "own", image.read_bytes()).status, 200)
        (self.me.folder / "数据").write_text("rows\n")
        site = hansa.Site(f"http://127.0.0.1:{self.port}", self.firm.token)
        site.add_dataset("rows", self.me.folder)
        where = dict(image="saved:own", **self.WISH_FOR_HOST)
        first = site.submit("echo echo $WORD $(cat 数据 $HANSA_DATASET_ROWS/数据) >>tool; ln -s tool last", folder=self.me.folder,
                            dataset="rows", setup="touch tool; chmod +x tool", output="*", **where)
        self.assertTrue(first.wait(DEADLINE_S).ok, self.told(first.id))
        self.assertEqual(until_stored(self.firm, f"/v1/datasets/made/results?job={first.id}", {}).status, 200)
        second = site.submit("$HANSA_DATASET_MADE/last >said", dataset=["rows", "made"], output="said", **where)
        self.assertTrue(second.wait(DEADLINE_S).ok, self.told(second.id))
        second.fetch(self.me.home / "results")
        self.assertEqual((self.me.home / "results/said").read_text(), "own rows rows\n")

    def test_the_company_sees_what_its_job_uses_while_it_runs_and_after_its_end(self):
        job = self.running("timeout 3 sh -c 'while :; do :; done'")

        def peak_of(use):
            return ((use or {}).get("summary") or {}).get("cpu_percent", {}).get("peak")
        self.wait(job, lambda: peak_of(self.firm.json(f"/v1/jobs/{job}/use")))
        self.me.shell(f"hansa cancel {job}")
        self.end_of(job)
        self.assertGreater(peak_of(json.loads(self.me.shell(f"hansa job --json {job}"))["use"]), 0)

    def test_the_hosts_operator_checks_a_pool(self):
        image = Image(with_c_library(f"{PROGRAMS}/hansa-probe")).archive(self.me.home / "glibc.tar")
        done = self.host.hansa("check", "--image", image, "cpu")
        self.assertRegex(done.stdout, "in an image: passed\n.*two at once: passed\nThe check has passed", done.stderr)

    def test_a_member_uses_the_sshd_of_an_image_and_is_cut_off_when_the_company_removes_them(self):
        member = self.firm.invite("Bo")
        self.me.environment["HANSA_TOKEN"] = member.token
        self.image = image_with_openssh().archive(self.me.home / "ssh.tar")
        job = self.running()
        self.addCleanup(self.firm.hansa, "wait", job)
        self.addCleanup(self.firm.hansa, "cancel", job)
        self.check_ssh(job)
        waiting = self.waiting_in(job)
        self.firm.ask(f"/v1/organisations/{self.firm.org}/members/{member.me['person']['id']}", method="DELETE")
        self.assertNotEqual(waiting.wait(DEADLINE_S), 0)

    def test_a_service_takes_256_requests_at_once_while_its_owner_opens_a_shell(self):
        shop = self.serve("wide")
        replica, = self.firm.json("/v1/services")["services"][0]["replicas"]
        held = [shop.begin("/cgi-bin/echo", b'"', **{"Content-Length": "6"}) for _ in range(256)]
        for each in held:
            self.addCleanup(each.close)
        self.wait(replica["job"], lambda: self.inside(replica["job"], "cat $TMPDIR/cgi-bin/asked | wc -l") == "256")
        for each in held:
            each.send(b'yes"\n')
        self.assertEqual([json.load(each.getresponse()) for each in held], ["yes"] * 256)

    def test_a_job_reads_a_data_set_in_its_image_and_the_company_gets_the_results_and_pays(self):
        self.me.shell("mkdir ~/scans; echo scan >~/scans/a; hansa dataset add scans ~/scans; echo input >in")
        job = self.submit("set -e; python; whoami >/dev/null; cat in $HANSA_DATASET_SCANS/a >model; sleep 1\n"
                          "touch /tmp/a; { touch $HANSA_DATASET_SCANS/b || touch /root/b; } 2>/dev/null || echo read-only",
                          "--dataset scans --container-readonly")
        self.assertEqual(self.output(job), ["trained", "read-only"])
        self.me.shell(f"hansa fetch --merge {job}")
        self.assertEqual(self.me.read("model"), "input\nscan")
        paid, earned = charge_of(self.home, job), charge_of(self.host, self.name_at_host(job))
        rounding = Decimal("0.000001") * (self.MARGINS - 1)  # none without centres
        self.assertLessEqual(abs(Decimal(paid["amount"]) - Decimal(earned["amount"]) * self.MARGINS), rounding)
        self.assertGreater(Decimal(paid["amount"]), 0)
        wait_until(lambda: self.balance() == 10000 - sum(Decimal(each["amount"]) for each in charges(self.home)),
                   "the balance is the top-up less the charges")

    def test_mounts_are_at_their_paths_and_the_writable_one_comes_home(self):
        self.me.shell("mkdir ~/data ../runs; echo data >~/data/a; echo rate >~/settings; touch ../runs/old")
        job = self.submit("cat ~/data/a /opt/settings; touch ~/data/b 2>/dev/null || echo read-only\n"
                          "rm ../runs/old; echo best >../runs/best.pt",
                          "--mount ~/data --mount ~/settings:/opt/settings --mount ../runs:rw")
        self.assertEqual(self.output(job), ["data", "rate", "read-only"])
        self.me.shell(f"hansa fetch --merge {job}")
        self.assertEqual(self.me.shell("cd ../runs; ls; cat best.pt").split(), ["best.pt", "best"])

    def test_a_workspace_is_saved_while_its_job_runs_and_when_it_stops_for_being_idle(self):
        first = self.submit("mkdir ~/.cache; echo early >~/.cache/a; ln -s /bin/sh ~/sh; exec sleep 600", "--workspace lab")
        self.wait(first, lambda: any((each["name"], each["files"]) == ("lab", 3) for each in self.firm.json("/v1/workspaces")["workspaces"]))
        idle = self.submit("trap 'mv ~/.cache/a ~/b; exit 1' TERM; sleep 600 & wait", "--workspace lab --idle 3s")
        last = self.submit("ls ~/.cache; ~/sh -c 'cat ~/b; echo $HOME'", "--workspace lab")
        self.me.shell(f"scancel {first}")
        self.assertEqual(self.output(last), ["early", "/hansa-home"])
        self.assertEqual(self.end_of(idle), "COMPLETED")
        self.assertIn("this session is idle", self.told(idle))
        self.assertGreater(Decimal(charge_of(self.home, idle)["amount"]), 0)

    def test_a_job_from_a_workspaces_folder_runs_in_a_copy_and_brings_only_its_changes_home(self):
        parent = self.submit("mkdir ~/p; cd ~/p; echo 1 >rate; echo same >same; "
                             "sbatch --parsable -p cpu --wrap 'echo $PWD $(cat rate); python >model; echo 2 >rate'", "--workspace copied")
        job = "wujiang-" + self.output(parent)[-1]
        self.assertEqual(self.firm.log_of(job).split()[-2:], ["/hansa-home/p", "1"])
        self.assertEqual(self.firm.hansa("wait", job).returncode, 0)
        self.assertEqual({each["path"] for each in self.firm.json(f"/v1/jobs/{job}/outputs")["entries"]}, {".hansa/stdout", "p", "p/model", "p/rate"})

    def test_srun_runs_at_the_host_with_the_laptops_folder(self):
        done = self.me.run(f"echo input >in; srun {self.SRUN_TO_HOST} -p cpu -t 5 --container-image {self.image} sh -c 'python; cat - in >out; exit 3'",
                           input="typed\n")
        self.assertEqual((done.returncode, done.stdout), (3, "trained\n"), done.stderr)
        self.assertEqual(self.me.read("out"), "typed\ninput")

    def test_both_nodes_have_what_the_setup_step_installed_and_their_results_come_home(self):
        job = self.submit("srun sh -c 'tool >rank$SLURM_PROCID'",
                          TWO_NODES + " --setup 'cp /root/miniconda3/bin/python $HANSA_SETUP_PREFIX/bin/tool'")
        self.assertEqual(self.output(job), [])
        self.me.shell(f"hansa fetch --merge {job}")
        self.assertEqual([self.me.read("rank0"), self.me.read("rank1")], ["trained"] * 2)

    def test_a_requeued_job_finds_the_shards_of_both_nodes_on_each(self):
        job = self.submit('[ -z "$HANSA_CHECKPOINT_FROM" ] || exec srun sh -c "cat state/*"\n'
                          "srun sh -c 'echo shard$SLURM_PROCID >state/$SLURM_PROCID; echo saved; exec sleep 600'",
                          TWO_NODES + " --requeue --checkpoint state")
        self.wait(job, lambda: self.log(job).count("saved") == 2)
        self.me.shell(f"scontrol requeue {job}")
        self.assertEqual(sorted(self.output(job)[-4:]), ["shard0", "shard0", "shard1", "shard1"])

    def lend(self, notice):
        usual = Path(self.host.folder, "policy.toml").read_text()
        self.addCleanup(set_policy, self.host, usual)
        set_policy(self.host, f'{usual}[[lend]]\nprice_factor = 0.5\nnotice = "{notice}"\nleast_run = "0s"\n')

    def states_of_runs(self, job):
        self.wait(job, lambda: len(charges(self.home, job)) == 2)
        return [each["state"] for each in sorted(charges(self.home, job), key=lambda each: each["started"])]

    def test_the_owners_job_takes_lent_nodes_back_and_the_guest_goes_on_from_what_it_saved_at_the_notice(self):
        self.lend("10m")
        job = self.submit('[ -z "$HANSA_CHECKPOINT_FROM" ] || exec ls state\n'
                          """srun sh -c 'trap "sleep 1; cp $HANSA_NOTICE state/shard$SLURM_PROCID; exit 0" TERM\n"""
                          "[ -e $HANSA_NOTICE ] || echo training; while :; do sleep 0.2; done'; true",
                          TWO_NODES + " --time 60 --reclaimable --checkpoint state")
        self.wait(job, lambda: self.log(job).count("training") == 2)
        own = self.host.submit("--sites", "taihu", "--pool", "cpu", "--nodes", "2", "--exclusive", "--image", self.image,
                               "--wrap", "true")
        self.host.wait_for(own, "COMPLETED")
        self.assertEqual(self.output(job)[-2:], ["shard0", "shard1"])
        self.assertEqual(self.states_of_runs(job), ["PREEMPTED", "COMPLETED"])

    def test_a_job_that_is_killed_while_it_saves_goes_on_from_the_copy_that_was_made_while_its_log_grew(self):
        self.lend("3s")
        job = self.submit('[ -z "$HANSA_CHECKPOINT_FROM" ] || exec wc -l state/last.pt\n'
                          "trap 'while :; do echo part; sleep 0.02; done >state/last.pt' TERM; seq 9000 >state/last.pt\n"
                          "while :; do date >>state/train.log; sleep 0.1; done", "--time 60 --reclaimable --checkpoint state")
        self.wait(job, lambda: (json.loads(self.me.shell(f"hansa job --json {job}"))["checkpoint"] or {}).get("copy"))
        must(self.host, "reclaim", "cpu")
        self.wait(job, lambda: charges(self.home, job))
        must(self.host, "reclaim", "cpu", "--end")
        self.assertIn("9000", " ".join(self.output(job)))

    def test_a_job_that_names_its_files_goes_on_with_its_whole_folder_at_the_same_path(self):
        self.lend("10m")
        job = self.submit("[ -e state/best ] || { mkdir tiles; echo first >tiles/1; echo $PWD/tiles/1 >state/best\n"
                          "  trap exit TERM; echo training; while :; do sleep 0.1; done; }\n"
                          "cp $(cat state/best) tiles/2; srun pwd",
                          TWO_NODES + " --time 60 --reclaimable --checkpoint state --output-dataset tiles=tiles")
        self.wait(job, lambda: "training" in self.log(job))
        must(self.host, "reclaim", "cpu")
        self.wait(job, lambda: "tiles/1" in self.me.run(f"hansa fetch --list {job}").stdout)
        must(self.host, "reclaim", "cpu", "--end")
        log = self.output(job)
        self.assertEqual((log[0], log[-2:]), ("training", ["/hansa-job"] * 2))
        self.assertEqual(self.me.shell("hansa dataset get tiles tiles >&2; cat tiles/*").split(), ["first", "first"])

    def test_a_cancel_cuts_a_notice_short(self):
        self.lend("10m")
        job = self.submit("trap 'echo heard' USR1; echo training; while :; do sleep 0.2; done",
                          "--time 60 --reclaimable --signal USR1@1")
        self.wait(job, lambda: "training" in self.log(job))
        self.addCleanup(must, self.host, "reclaim", "cpu", "--end")
        must(self.host, "reclaim", "cpu")
        self.wait(job, lambda: "heard" in self.log(job))
        self.me.shell(f"scancel {job}")
        self.assertEqual(self.output(job, "CANCELLED").count("heard"), 1)

    def test_a_job_that_outstays_its_notice_dies_at_the_deadline_without_a_daemon_and_goes_on_from_its_folder(self):
        self.lend("5s")
        job = self.submit("[ ! -e deadline ] || exec echo $(($(tail -n 1 alive) - $(cat deadline)))\n"
                          "trap 'cp $HANSA_NOTICE deadline; echo heard' USR1; echo training\n"
                          "while :; do date +%s >>alive; sleep 0.2; done", "--time 60 --reclaimable=5s --signal B:USR1@1")
        self.wait(job, lambda: "training" in self.log(job))
        must(self.host, "reclaim", "cpu")
        self.wait(job, lambda: self.log(job) != ["training"])
        must(self.host, "reclaim", "cpu", "--end")
        self.host.kill()
        time.sleep(8)
        self.host.start()
        self.assertLessEqual(int(self.output(job)[-1]), 1)
        self.assertEqual(self.states_of_runs(job), ["PREEMPTED", "COMPLETED"])

    def test_srun_goes_on_through_a_restart_of_its_host(self):
        self.me.shell(f"mkfifo ~/keys; {{ srun {self.SRUN_TO_HOST} -p cpu -t 9 --container-image {self.image} "
                      "sh -c 'echo begun; read key; echo got $key' <>~/keys; echo exit $?; } >~/shown 2>&1 &")
        shown = self.me.home / "shown"
        wait_until(lambda: shown.exists() and re.search("begun|exit", shown.read_text()), "the program runs")
        self.host.kill()
        self.me.shell("echo more 1<>~/keys")
        self.host.start()
        wait_until(lambda: "exit" in shown.read_text(), "srun ends")
        self.assertEqual(re.findall(r"begun|got \w+|exit \d+", shown.read_text()), ["begun", "got more", "exit 0"],
                         shown.read_text())

    def test_the_hosts_operator_cancels_a_guest_which_keeps_its_results_and_pays_nothing(self):
        job = self.submit("echo half >model; echo begun; exec sleep 600", "--requeue")
        self.wait(job, lambda: "begun" in self.log(job))
        cancelled = self.host.hansa("cancel", self.name_at_host(job), "--reason", "a power supply fails")
        self.assertEqual((cancelled.returncode, cancelled.stderr), (0, ""))
        self.assertIn("begun", self.output(job, "CANCELLED"))
        self.assertIn(f"cancelled by the operator of {self.HOST_SHOWN}: a power supply fails", self.told(job))
        self.me.shell(f"hansa fetch --merge {job}")
        self.assertEqual(self.me.read("model"), "half")
        charge = charge_of(self.home, job)
        self.assertEqual((charge["cause"], Decimal(charge["amount"])), ("cancelled_at_host", 0))

    def test_the_manuals_table_says_what_the_backend_can_do(self):
        promised = promised_by_manual(self.BACKEND)
        self.assertEqual(promised.keys(), ABILITIES.keys())
        for ability, (options, script) in ABILITIES.items():
            with self.subTest(ability):
                patience = f"export PATIENCE={1000 if promised[ability] else 10}"
                self.assertEqual(self.succeeds(f"{patience}; {script}", options), promised[ability])

    def succeeds(self, script, options):
        """A job that is refused must be so for an ability that the host does not announce."""
        asked = self.send("true", f"--test-only {options}")
        if asked.returncode != 0:
            self.assertIn("no site can run this job", asked.stdout + asked.stderr)
            return False
        return self.output(self.submit(f"if ({script}) 2>/dev/null; then echo yes; else echo no; fi", options)) == ["yes"]
