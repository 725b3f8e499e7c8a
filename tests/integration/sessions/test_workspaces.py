"""A home that lasts between jobs, has one writer, and is its person's alone."""
import json
import unittest
from pathlib import Path

from fixtures import AtHome, Federation, Person, PlatformSite, refusal, wait_until
from web_site import Client

FILL = """set -e; shopt -s dotglob; (cd; mkdir -p .ssh .cache/pip .config/hansa empty
echo key >.ssh/id_rsa; echo 'alias l=ls' >.bashrc; echo wheel >.cache/pip/w; echo token >.config/hansa/logins
head -c 5M /dev/urandom >大; touch $'odd\\xff\\n'; mkfifo pipe; python3 -m venv --without-pip venv
echo 'print("installed")' >$(echo venv/lib/*/site-packages)/tool.py); rm -rf * 2>/dev/null || true"""
DIGEST = """cd; { find . ! -type p -printf '%y %p %l\\n'; find . -type f -printf '%T@ %p\\n' -exec md5sum {} +; } | sort | md5sum
venv/bin/python -B -m tool"""


class Workspaces(AtHome):
    @classmethod
    def configure(cls):
        cls.home.set("volumes", "workspace_save_s = 1\nquota_bytes = 20_000_000")

    def versions(self, name):
        return [each for each in json.loads(self.me.shell("hansa workspace list --json"))["workspaces"] if each["name"] == name]

    def saved(self, name, file):
        return self.me.run(f"rm -rf ~/copy; hansa workspace get {name} ~/copy && cat ~/copy/{file}").stdout.strip()

    def test_all_files_and_packages_last_from_site_to_site_and_the_real_home_is_untouched(self):
        first = self.me.output(f"{FILL}\n{DIGEST}", "--workspace lab --sites away")
        self.assertTrue(first.endswith("installed"), first)
        for site in ("home", "away"):
            self.assertEqual(self.me.output(f"{DIGEST}; stat -c %a .ssh/id_rsa", f"--workspace lab --sites {site}"), first + "\n600")
        self.assertEqual(self.me.shell("ls -A ~ | grep -c 'venv\\|bashrc'; ls -A | grep -vc 'out$'; hansa dataset list -h"), "0\n0")
        self.me.shell("hansa workspace remove lab")
        self.assertEqual(self.me.output("ls -A ~", "--workspace lab"), "")

    def test_jobs_and_tasks_take_turns_whatever_their_end_and_three_versions_stay(self):
        count = "echo $(($(cat ~/n 2>/dev/null) + 1)) >~/next; mv ~/next ~/n"
        first = self.me.sbatch(f"{count}; sleep 600", "--workspace turns --sites away")
        wait_until(lambda: self.saved("turns", "n") == "1", "a save of the running job")
        others = [self.me.sbatch(f"{count}; exit 1", f"--workspace turns {how}") for how in ("--sites home", "--sites away -a 1-3")]
        self.assertIn(f"home-{first}, which has its workspace", self.me.shell(f"hansa why {others[0]}"))
        self.assertIn("end it first", self.me.run("hansa workspace remove turns").stderr)
        self.me.shell(f"scontrol requeue {first}")
        wait_until(lambda: self.saved("turns", "n") == "2", "the second run has the first one's files")
        self.me.run(f"scancel {first}; hansa wait {' '.join(others)}")
        self.assertEqual((self.saved("turns", "n"), len(self.versions("turns"))), ("6", 3))

    def test_a_late_save_replaces_nothing_newer_even_after_a_restart(self):
        busy = "while :; do echo x >>~/log; mkdir ~/t; echo y >~/t/a; rm -r ~/t; sleep 0.01; done &"
        first = self.me.sbatch(f"trap '' TERM; {busy} echo early >~/a; {self.sites.until_released('late')}; echo late >~/a",
                               "--workspace late --sites away")
        wait_until(lambda: self.saved("late", "a") == "early", "a save of a busy folder")
        self.sites.away.kill()
        self.sites.release("late")
        self.me.shell(f"scancel {first}; hansa rerun {first}")
        self.assertEqual(self.me.output("cat ~/a; echo newer >~/a", "--workspace late --sites home"), "early")
        self.home.stop()
        self.home.start()
        self.sites.away.start()
        self.assertEqual(self.me.output("cat ~/a", "--workspace late --sites away"), "newer")

    def test_a_save_beyond_the_quota_is_reported_and_its_files_stay_at_the_host(self):
        job = self.me.sbatch(f"head -c 21M /dev/urandom >/tmp/big; mv /tmp/big ~; {self.sites.until_released('big')}",
                             "--workspace big --sites away")
        wait_until(lambda: "quota" in self.me.run("hansa workspace list").stderr, "the failed save is told")
        self.sites.release("big")
        done = self.me.run(f"hansa wait {job}")
        self.assertEqual(done.returncode, 74)
        self.assertIn("was not saved as the workspace", done.stderr)
        self.me.shell(f"hansa workspace remove big; hansa fetch --from-host --only .hansa-workspace/home {job} .")
        self.assertEqual((self.me.folder / ".hansa-workspace/home/big").stat().st_size, 21 << 20)
        self.assertEqual(self.me.output("ls ~", "--workspace big --sites away"), "")

    def test_older_versions_make_room_for_a_save(self):
        for number in "123":
            for script in (f"head -c 12M /dev/urandom >~/model; echo {number} >~/n", "rm ~/model"):
                self.me.output(script, "--workspace roomy --sites away")
        self.assertEqual(self.saved("roomy", "n"), "3")
        self.me.shell("hansa workspace remove roomy")

    def test_a_bad_name_is_refused(self):
        for name in ("''", "../a", "A", "a@2", "a+b", "a" * 64):
            self.assertIn("not a name for a workspace", self.me.run(f"sbatch --workspace {name} --wrap true").stderr)


class AfterARestore(AtHome):
    def test_a_job_that_is_newer_than_the_backup_tells_where_its_unsaved_files_are(self):
        backup = f"{self.sites.folder}/backup"
        self.home.hansa("backup", backup, self.home.folder)
        job = self.me.sbatch(f"echo precious >~/a; {self.sites.until_released('restored')}", "--workspace lab --sites away")
        self.home.wait_for(job, "RUNNING")
        self.home.kill()
        self.home.lose_folder()
        self.home.hansa("restore", backup, self.home.folder)
        self.home.start()
        wait_until(lambda: "RUNNING" in self.me.run("hansa queue").stdout, "the job is taken up")
        self.sites.release("restored")
        done = self.me.run(f"hansa wait {job}")
        self.assertEqual(done.returncode, 74)
        self.assertRegex(done.stderr, "(?s)was not saved as the workspace.*hansa fetch --from-host")
        self.me.shell(f"hansa fetch --from-host {job} .")
        self.assertEqual(self.me.read(".hansa-workspace/home/a"), "precious")


class OlderAfterARestore(unittest.TestCase):
    def test_the_list_and_the_jobs_that_get_the_version_of_the_backup_name_its_time(self):
        sites = Federation(home="name=cpu,nodes=1,cpus=4,memory_gb=8")
        self.addCleanup(sites.close)
        home, backups = sites.home, Path(sites.folder, "backups")
        home.set("backup", f"folder = '{backups}'\ndatasets = true\ninputs = true")
        sites.start()
        me = Person(home)
        me.output("echo old >~/a", "--workspace lab")
        waiting = me.sbatch("cat ~/a", "--workspace lab --hold")
        self.assertEqual(home.hansa("backup", "--now").returncode, 0)
        me.output("echo new >~/a", "--workspace lab")
        home.kill()
        home.lose_folder()
        home.hansa("restore", str(max(backups.glob("*.backup"))), home.folder, check=True)
        home.start()

        version = json.loads(me.shell("hansa workspace list --json"))["workspaces"][-1]
        self.assertTrue(version["restored"])
        told = f"the workspace lab went back to its version of {version['added'][:19]}"
        self.assertIn("the workspace lab went back to its version of", me.run("hansa workspace list").stderr)
        me.shell(f"hansa release {waiting}")
        self.assertEqual(me.log(waiting), "old")
        in_copy = me.shell("hansa submit --parsable --workspace-copy lab --wrap true")
        writer = me.sbatch("echo newer >~/a", "--workspace lab")
        me.log(writer)
        for job in (waiting, in_copy, writer):
            self.assertEqual(me.shell(f"hansa job {job}").count(told), 1, job)
            reasons = json.loads(me.shell(f"hansa job {job} --json"))["submission"]["remark_reasons"]
            self.assertIn(("workspace_went_back", "lab"), [(each["code"], each["values"].get("workspace")) for each in reasons])
        self.assertEqual(me.run("hansa workspace list").stderr, "")
        self.assertNotIn("restored", me.shell(f"hansa job {me.sbatch('true', '--workspace lab')}"))


class AmongColleagues(PlatformSite):
    def test_neither_a_colleague_nor_an_administrator_reads_a_persons_workspace(self):
        boss = self.company("Lakeside")
        ben = boss.invite("Ben")
        job = ben.submit("echo private >~/diary", workspace="lab", placement={"sites": ["taihu"]}, outputs=["*", ".*"])
        self.assertEqual(ben.hansa("wait", job).returncode, 0)
        volume = ben.json("/v1/workspaces")["workspaces"][-1]["hash"]
        self.assertEqual(boss.json("/v1/workspaces"), {"workspaces": []})
        self.assertEqual([each.ask(f"/v1/volumes/{volume}/chunks/{volume}").status for each in (ben, boss)], [200, 404])
        self.assertEqual([b"diary" in each.ask(f"/v1/jobs/{job}/files").body for each in (ben, boss)], [True, False])
        self.assertNotIn(b"diary", boss.ask(f"/v1/jobs/{job}/outputs").body)
        reader = Client(self.port, ben.hansa("token", "create", "--name", "screen", "--role", "reader").stdout.strip())
        self.assertNotIn("diary", str(reader.json(f"/v1/jobs/{job}/files")))
        self.assertEqual(refusal(boss.ask("/v1/workspaces/lab", method="DELETE")), (404, "workspace_not_found"))
        self.assertNotIn("diary", boss.log_of(boss.submit("ls ~", workspace="lab")))
        self.assertGreater(boss.json("/v1/volumes")["used_bytes"], 0)

    def test_an_administrator_lists_and_removes_those_of_members_and_former_members_of_no_other_company(self):
        boss, rival = self.company("Hillside"), self.company("Rival")
        mei, twin, gone = boss.invite("Mei"), boss.invite("Mei"), boss.invite("王 Gone")
        for member in (mei, twin, gone):
            self.assertEqual(member.hansa("wait", member.submit("echo private >~/diary", workspace="lab")).returncode, 0)
        boss.ask(f"/v1/organisations/{boss.org}/members/{gone.me['person']['id']}", method="DELETE")
        listed = boss.json("/v1/workspaces?all=true")["workspaces"]
        self.assertEqual({(each["owner_name"], each["hash"]) for each in listed}, {("Mei", "0" * 64), ("王 Gone", "0" * 64)})
        self.assertIn("王 Gone", boss.hansa("workspace", "list", "--all").stdout)
        self.assertIn("administrator", mei.hansa("workspace", "list", "--all").stderr)
        self.assertEqual(rival.json("/v1/workspaces?all=true"), {"workspaces": []})
        for other in (twin, rival):
            self.assertNotEqual(other.hansa("workspace", "remove", "lab", "--user", mei.me["user"]).returncode, 0)
        self.assertIn("several people", boss.hansa("workspace", "remove", "lab", "--user", "Mei").stderr)
        for owner in (mei.me["user"], "王 Gone"):
            self.assertEqual(boss.hansa("workspace", "remove", "lab", "--user", owner).returncode, 0)
        self.assertEqual({each["owner"] for each in boss.json("/v1/workspaces?all=true")["workspaces"]}, {twin.me["user"]})
        self.assertIn("remove_workspace", str(self.operator.json("/v1/audit")))


if __name__ == "__main__":
    unittest.main()
