"""Two sites with prices: a core's second costs 1 CNY at away, and half of that at home."""
import getpass
import json
import signal
import unittest
from decimal import Decimal
from pathlib import Path

from sites import Federation, wait_until

ME = getpass.getuser()
OWNERS = {"home": "Wujiang Silk & Sons <Ltd>", "away": "苏州太湖智算科技有限公司"}


def must(site, *words, **options):
    done = site.hansa(*words, **options)
    assert done.returncode == 0, f"{words}: exit {done.returncode}\n{done.stdout}{done.stderr}"
    return done.stdout


def answer(site, *words):
    return json.loads(must(site, *words, "--json"))


def charges(site, *words):
    return answer(site, "charges", *words)["charges"]


def total(rows, field="amount"):
    return sum(Decimal(row[field]) for row in rows)


def charge_of(site, job):
    charge, = wait_until(lambda: charges(site, job), f"{site.name} has the charge of {job}")
    return charge


def set_policy(site, text):
    reloads = site.log().count("event=reloaded")
    site.write_policy(text)
    site.process.send_signal(signal.SIGHUP)
    wait_until(lambda: site.log().count("event=reloaded") > reloads, f"{site.name} takes up its policy")


class PayingSites(unittest.TestCase):
    def setUp(self):
        self.sites = Federation(home="name=cpu,nodes=1,cpus=4,memory_gb=8,price=1800",
                                away="name=cpu,nodes=2,cpus=4,memory_gb=8,price=3600")
        self.addCleanup(self.sites.close)
        self.home, self.away = self.sites.home, self.sites.away
        for name, owner in OWNERS.items():
            self.sites.sites[name].set("billing", f'currency = "CNY"\nlegal_name = "{owner}"\nutc_offset = "+08:00"')
        self.home.set("placement", "call_again_ms = 200")
        self.mailer = Path(self.sites.folder, "mail")
        self.mailer.write_text('#!/bin/sh\n{ echo "$@"; cat; } >> "$0.sent"\n')
        self.mailer.chmod(0o755)
        self.home.set("", f'mailer = "{self.mailer}"')
        self.sites.start()

    def open_budget(self, amount, name="lab", members=ME):
        must(self.home, "budget", "create", name, "--members", members)
        must(self.home, "budget", "add", name, str(amount), "--reference", "first")

    def budget(self, field, name="lab"):
        return Decimal(answer(self.home, "budget", "show", name)[field])

    def send(self, *words, script="true"):
        """Unless `words` say otherwise, it costs 300 CNY at most."""
        return self.home.submit("--sites", "away", "--wrap", script, *words)

    def start_job(self, mark, *words):
        job = self.send(*words, script=self.sites.until_released(mark))
        self.home.wait_for(job, "RUNNING")
        return job

    def refused(self, site, words, text, code=1):
        done = site.hansa(*words)
        self.assertEqual((done.returncode, text in done.stderr), (code, True), (words, done.stdout, done.stderr))
