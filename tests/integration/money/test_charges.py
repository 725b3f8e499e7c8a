"""Each run has one charge at both sites, whatever is killed or restored."""
import os
import time
import unittest

import support  # noqa: F401
from paying_sites import PayingSites, answer, charge_of, charges, must, total
from sites import wait_until


class Charges(PayingSites):
    def setUp(self):
        super().setUp()
        self.open_budget(1000)

    def come_to_rest(self, count):
        def lines(site):
            return sorted((each["list"], each["number"], each["job"], each["booked"]) for each in charges(site, "--host", "away"))
        wait_until(lambda: len(lines(self.home)) == count and lines(self.home) == lines(self.away), f"both keep {count} charges")
        wait_until(lambda: self.budget("set_aside") == 0, "nothing stays aside")
        self.assertEqual(self.budget("charged"), total(charges(self.home)))

    def back_up(self, site):
        backup = os.path.join(self.sites.folder, "backup")
        must(site, "backup", backup, site.folder)
        return backup

    def restore(self, site, backup):
        site.kill()
        site.lose_folder()
        must(site, "restore", backup, site.folder)
        site.start()

    def test_money_stays_aside_while_both_daemons_are_killed_and_downtime_is_free(self):
        began = time.monotonic()
        job = self.start_job("job")
        self.away.kill()
        self.away.kill_wrapper()
        lived_s = time.monotonic() - began
        self.home.kill()
        self.home.start()
        self.assertEqual(self.budget("set_aside"), 300)
        time.sleep(2)
        self.away.start()
        self.come_to_rest(1)
        self.assertEqual(charge_of(self.home, job)["cause"], "wrapper_killed")
        self.assertLess(charge_of(self.home, job)["billed_s"], lived_s + 1)

    def test_a_job_costs_all_its_runs(self):
        job = self.start_job("job")
        must(self.home, "rerun", job)
        wait_until(lambda: charges(self.home), "the first run is charged")
        self.sites.release("job")
        self.come_to_rest(2)
        self.assertEqual(total([self.home.job(job)["cost"]]), self.budget("charged"))

    def test_what_is_set_aside_at_a_silent_host_can_be_written_off(self):
        job = self.start_job("job")
        self.away.kill()
        must(self.home, "rerun", job)
        must(self.home, "cancel", job)
        self.assertEqual(self.budget("set_aside"), 300)
        self.assertEqual(answer(self.home, "budget", "write-off", "lab", job)["written_off"], "300.00")
        self.assertEqual(self.budget("available"), 1000)
        self.away.start()
        self.come_to_rest(1)

    def test_a_restored_origin_gets_back_its_charges_and_top_ups(self):
        backup = self.back_up(self.home)
        must(self.home, "budget", "add", "lab", "50", "--reference", "after the backup")
        charge_of(self.home, self.home.submit("--sites", "home", "--wrap", "true"))
        charge_of(self.home, self.send())
        balance = self.budget("balance")
        self.restore(self.home, backup)
        wait_until(lambda: self.budget("balance") == balance, "the balance is what it was")
        self.send()
        self.come_to_rest(2)

    def test_a_restored_host_gets_back_its_charges_and_bills_them(self):
        charge_of(self.home, self.send())
        backup = self.back_up(self.away)
        charge_of(self.home, self.send())
        self.restore(self.away, backup)
        self.come_to_rest(2)
        self.send()
        self.come_to_rest(3)
        self.assertEqual(total(answer(self.away, "bill", "--until", "now")["bills"], "sum"), self.budget("charged"))


if __name__ == "__main__":
    unittest.main()
