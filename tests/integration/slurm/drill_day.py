"""A day's work of a platform, a Slurm site and a third host. Sites can lose their daemon and its disk at noon."""
import shutil
import signal
from decimal import Decimal
from pathlib import Path

from cluster import ClusterTest, sites
from companies import Member
from paying_sites import answer, charges, must, total
from web_site import Client

PRICE = 360  # of a core's hour
CITY_PART = Decimal("0.3")
PAID = 1000


class Day(ClusterTest):
    @classmethod
    def configure(cls):
        cls.platform, cls.port = cls.other, sites.free_port_pair()
        cls.third = sites.Site(str(cls.folder), "gamma", ["name=cpu,nodes=1,cpus=16,memory_gb=16"])
        cls.addClassCleanup(cls.third.kill)
        cls.all_sites = (cls.site, cls.platform, cls.third)
        cls.site.set("slurm", f'runs = "{cls.folder}/shared"')
        cls.platform.set("", f'http = "127.0.0.1:{cls.port}"')
        cls.platform.set("platform", "enabled = true\nisolating_hosts_only = false")
        for site in (cls.site, cls.platform):
            site.know(cls.third)
            cls.third.know(site)
        for site in cls.all_sites:
            site.set("billing", 'currency = "CNY"')
            with open(f"{site.folder}/policy.toml", "a", encoding="utf-8") as policy:
                policy.write(f"\n[prices]\ncpu = {PRICE}\n")

    def setUp(self):
        self.witness = self.folder / "witness"
        self.witness.mkdir(exist_ok=True)
        self.witness.chmod(0o777)
        self.addCleanup(self.release, "noon", "evening", "never")
        self.platform.start()
        self.third.start()
        for site in self.all_sites:
            site.sees(*(peer for peer in self.all_sites if peer is not site))
        self.jobs = {}  # by their marks: origin and id

    def release(self, *times):
        for each in times:
            (self.witness / each).touch()

    def company(self, name):
        founder = Member.by_link(self.port, answer(self.platform, "org", "invite"))
        must(founder, "org", "register", name, "--contact", "office@example.org")
        must(self.platform, "org", "approve", name)
        must(self.platform, "org", "top-up", str(PAID), "--org", name, "--reference", name)
        return founder

    def add_voucher(self, company):
        secret = str(self.folder / "city.key")
        must(self.platform, "voucher", "trust", "Suzhou", must(self.platform, "voucher", "key", secret).strip())
        self.write("voucher.json", must(
            self.platform, "voucher", "sign", "--key", secret, "--city", "Suzhou", "--org", company.org, "--cap", "5000",
            "--percent", str(100 * CITY_PART), "--origin", answer(company, "voucher")["origin_key"], "--currency", "CNY",
            "--from", "2020-01", "--until", "2099-12"))
        must(company, "voucher", "add", str(self.folder / "voucher.json"))

    def start(self, user, host, until):
        """A job that runs until that time of the day."""
        mark = f"job{len(self.jobs)}-{host.name}-{until}"
        (self.witness / mark).touch()
        (self.witness / mark).chmod(0o666)
        script = (f"echo start >> {self.witness}/{mark}; while [ -e {self.witness}/{mark} -a ! -e {self.witness}/{until} ];"
                  f" do sleep 0.5; done; echo {mark} > result; echo end >> {self.witness}/{mark}")
        job = must(user, "submit", "--parsable", "--sites", host.name, "--time", "15m", "--mem", "100M", "--output", "result",
                   "--wrap", script).strip()
        origin = self.platform if isinstance(user, Member) else user
        self.jobs[mark] = origin, job
        origin.wait_for(job, "RUNNING", "COMPLETED")
        return job

    def back_up(self, site):
        site.set("backup", f'folder = "{self.folder}/backups-{site.name}"')
        site.process.send_signal(signal.SIGHUP)
        sites.wait_until(lambda: "event=backup_made" in site.log(), f"{site.name} makes a backup")

    def morning(self):
        self.release("now")
        self.early = self.company("Early")
        self.clerk = self.early.invite("Clerk")
        self.token = answer(self.platform, "token", "create", "--user", "chief", "--role", "operator")
        for user, host in ((self.early, self.site), (self.early, self.third), (self.site, self.site)):
            self.start(user, host, "evening")
        for site in (self.site, self.platform):
            self.back_up(site)
        must(self.early, "org", "remove", "Clerk")
        must(self.platform, "token", "revoke", self.token["id"])
        self.unsubsidised = self.start(self.early, self.third, "now")
        sites.wait_until(lambda: charges(self.platform, self.unsubsidised), "the first charge is booked")
        self.add_voucher(self.early)
        later = self.company("Later")
        for host in (self.site, self.third):
            self.start(self.early, host, "noon")
            self.start(later, host, "evening")
        self.start(self.site, self.site, "noon")
        self.start(self.third, self.site, "evening")
        self.unwanted = self.start(self.early, self.site, "never")
        sites.wait_until(lambda: "RUNNING" in self.third.hansa("job", self.unwanted).stdout, "a peer has the last record")

    def lose_and_restore(self, *lost):
        for site in lost:
            site.kill()
            shutil.rmtree(site.folder)
        self.release("noon")
        for mark in self.jobs:
            if mark.endswith("noon"):
                sites.wait_until(lambda mark=mark: "end" in (self.witness / mark).read_text(), f"{mark} ends")
        for site in lost:
            site.folder += "-restored"
            must(self.third, "restore", f"{self.folder}/backups-{site.name}", site.folder)
            site.start()
        for mark, (origin, job) in self.jobs.items():
            state = "COMPLETED" if mark.endswith(("now", "noon")) else "RUNNING"
            sites.wait_until(lambda origin=origin, job=job, state=state: state in origin.hansa("job", job).stdout,
                             f"{mark} is {state}")
        if self.site in lost:
            sites.wait_until(lambda: f"event=run_taken_up job={self.unwanted}" in self.site.log(), "it is taken up")

    def evening(self):
        """Checks the day. Returns each company's balance, and the seconds that it was charged for."""
        must(self.early, "cancel", self.unwanted)
        self.platform.wait_for(self.unwanted, "CANCELLED")
        self.release("evening")
        for mark, (origin, job) in self.jobs.items():
            if job != self.unwanted:
                self.check_result(mark, origin, job)
            self.assertEqual((self.witness / mark).read_text().count("start"), 1, mark)
            for site in {origin, self.site if "alpha" in mark else self.third}:
                booked = sites.wait_until(lambda site=site, job=job: charges(site, job), f"{site.name} books {mark}")
                self.assertEqual(len(booked), 1, mark)
        for refused in (self.clerk, Client(self.port, self.token["token"])):
            self.assertEqual(refused.ask("/v1/jobs").status, 401)
        founder, = answer(self.platform, "org", "members", "--org", "Later")["members"]
        later = Member.by_link(self.port, answer(self.platform, "org", "link", founder["id"], "--org", "Later"))
        return {"Early": self.account_of(self.early, CITY_PART), "Later": self.account_of(later, 0)}

    def check_result(self, mark, origin, job):
        origin.wait_for(job, "COMPLETED")
        must(origin, "fetch", job, str(self.folder / mark))
        self.assertEqual(Path(self.folder, mark, "result").read_text(encoding="utf-8"), f"{mark}\n")

    def account_of(self, company, city_part):
        rows = charges(company)
        for row in rows:
            part = 0 if row["job"] == self.unsubsidised else city_part
            self.assertGreater(Decimal(row["amount"]), 0)
            self.assertAlmostEqual(Decimal(row["voucher_part"]), part * Decimal(row["amount"]), 3, row)
        balance = Decimal(answer(company, "org", "balance")["balance"])
        self.assertEqual(balance, PAID - total(rows) + total(rows, "voucher_part"))
        seconds = sum(Decimal(row["billed_s"]) * (1 if row["job"] == self.unsubsidised else 1 - city_part) for row in rows)
        return balance, seconds
