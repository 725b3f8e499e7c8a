"""The same day undisturbed, and with sites that are restored from their automatic backups. No job is lost or runs twice,
every result arrives, and the balances differ only by the seconds that jobs took."""
import signal
import unittest

from drill_day import PRICE, Day, sites
from restored_site import RestoredSite


class Undisturbed(Day):
    def noon(self):
        self.lose_and_restore()

    def test_day(self):
        self.morning()
        self.noon()
        type(self).accounts = self.evening()
        for name, (balance, seconds) in self.accounts.items():
            usual, usual_seconds = Undisturbed.accounts[name]
            print(f"\n{name}: {balance} after {seconds:.1f} s; undisturbed {usual} after {usual_seconds:.1f} s", end="")
            self.assertAlmostEqual(usual - balance, (seconds - usual_seconds) * PRICE / 3600, 2)
        print(f"\n{len(self.jobs)} jobs ran once and were charged once")


class InTurn(Undisturbed):
    def noon(self):
        self.lose_and_restore(self.site)
        self.lose_and_restore(self.platform)


class AtOnce(Undisturbed):
    def noon(self):
        self.lose_and_restore(self.site, self.platform)


class StalledOriginal(Undisturbed):
    """The Slurm site's daemon only seemed dead, and wakes up when its successor has the runs."""

    def noon(self):
        original = self.site
        original.process.send_signal(signal.SIGSTOP)
        self.site = RestoredSite(str(self.folder), original, f"{self.folder}/backups-alpha")
        self.addCleanup(self.site.kill)
        self.site.start()
        self.jobs = {mark: (self.site if origin is original else origin, job) for mark, (origin, job) in self.jobs.items()}
        runs = sum("alpha" in mark for mark in self.jobs)
        sites.wait_until(lambda: self.site.log().count("event=run_taken_up") == runs, "all runs are taken up")
        original.process.send_signal(signal.SIGCONT)
        sites.wait_until(lambda: "event=site_runs_twice" in original.log().partition("event=site_restored")[2],
                         "the original starts again behind the fence")
        self.lose_and_restore()


if __name__ == "__main__":
    unittest.main(defaultTest=["Undisturbed", "InTurn", "AtOnce", "StalledOriginal"], verbosity=2)
