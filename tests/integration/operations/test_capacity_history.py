"""Any member keeps the history of the federation's supply and demand."""
import csv
import getpass
import json
import unittest
from pathlib import Path

import support  # noqa: F401
from sites import wait_until
from web_site import Client, WebSite

A100 = 'model="nvidia-a100",region="cn/east/test"'


class CapacityHistory(WebSite):
    def report(self):
        return json.loads(self.home.hansa("capacity", "--since", "1h", "--json", check=True).stdout)

    def test_a_member_sees_use_waiting_work_and_cost_and_keeps_them_through_a_restore(self):
        reader = self.user("planner", "reader")
        cards = ("--gpus", "8", "--gpu", "a100")
        self.home.submit(*cards, "--wait", "--wrap", "sleep 1")
        self.home.submit(*cards, "--hold", "--wrap", "true")
        self.home.submit(*cards, "--array", "1-44", "--wrap", "exec sleep 280")
        expected = {f'hansa_federation_units_used{{{A100},site="taihu"}} 8',
                    f'hansa_federation_units_waiting{{{A100},site="wujiang"}} 344',
                    f'hansa_federation_units_waiting{{{A100},site="taihu"}} 0',
                    'hansa_federation_model_short{model="nvidia-a100"} 1'}
        wait_until(lambda: expected <= set(reader.ask("/metrics").body.decode().splitlines()), f"the metrics say {expected}")

        report = reader.json("/v1/capacity/history?since=1h&model=a100")
        model, = report["models"]
        self.assertEqual((model["units"], model["pflops"], model["list_price"], model["currency"]), (8, 2.496, 6.8, "CNY"))
        self.assertGreater(model["short_hours"], 0)
        spent, = wait_until(lambda: self.report()["spending"], "the charge has come")
        self.assertEqual((spent["region"], spent["model"]), ("cn/east/test", "nvidia-a100"))
        self.assertGreaterEqual(spent["cost"], 8 * 6.8 / 3600 - 1e-6)
        rows = csv.DictReader(reader.ask("/v1/capacity/history?format=csv").body.decode("utf-8-sig").splitlines())
        self.assertEqual([float(row["cost"]) for row in rows if row["kind"] == "spending"], [spent["cost"]])
        self.assertEqual(self.user("ana").json("/v1/capacity/history")["spending"], [])
        self.assertEqual(Client(self.port).ask("/v1/capacity/history").status, 401)
        self.assertEqual(reader.ask("/v1/capacity/history?since=soon").status, 400)

        backup = f"{self.sites.folder}/backup"
        self.home.hansa("backup", backup, check=True)
        self.sites.taihu.kill()
        self.home.kill()
        self.home.lose_folder()
        self.home.hansa("restore", backup, self.home.folder, check=True)
        self.home.start()
        self.assertGreaterEqual(self.report()["total"]["used_unit_hours"], model["used_unit_hours"])
        self.assertGreater(model["used_unit_hours"], 0)

    def test_with_a_damaged_history_a_site_is_still_backed_up_and_begins_a_new_one(self):
        self.home.stop()
        Path(self.home.folder, "state/capacity.db").write_bytes(b"x" * 8192)
        self.home.hansa("backup", f"{self.sites.folder}/damaged", check=True)
        self.home.start()
        wait_until(lambda: "capacity.db.damaged" in self.home.hansa("status").stdout, "the status names the damage")
        wait_until(lambda: self.report()["sites"], "a new sample")


class Money(WebSite):
    def test_tasks_no_longer_count_once_a_late_bid_shows_that_their_budget_is_too_small(self):
        def waiting():
            return json.loads(self.home.hansa("sites", "--json").stdout)["sites"][0]["waiting"]

        host, cards = self.sites.taihu, ("--gpus", "8", "--gpu", "a100", "--wrap", "exec sleep 280")
        host.wait_for(host.submit(*cards), "RUNNING")
        host.hansa("drain", check=True)
        self.home.hansa("budget", "create", "small", "--members", getpass.getuser(), "--monthly", "1", check=True)
        self.home.submit("--array", "1-1000", *cards)
        wait_until(lambda: waiting() == [{"model": "nvidia-a100", "units": 8000}], "all tasks count")
        host.hansa("resume", check=True)
        wait_until(lambda: waiting() == [], "no task counts")


if __name__ == "__main__":
    unittest.main()
