"""hansa status shows a queue that has stalled. That takes two minutes, so ./dev test leaves this file out."""
import unittest

import support  # noqa: F401
from paying_sites import set_policy
from sites import wait_until
from test_greedy_company import TwoCompanies


class Stalled(TwoCompanies):
    @classmethod
    def configure(cls):
        cls.sites.taihu.write_policy("[bandwidth]\nmbit_s = 1\n")

    def test_operators_and_readers_are_warned_until_the_work_goes_on_and_users_learn_no_names(self):
        def warnings(client):
            return [each["values"] for each in client.json("/v1/status")["problems"] if each["code"] == "queue_stalled"]

        for i in range(3):
            self.start(self.greedy, "mkdir out; head -c 24M /dev/urandom > out/file", "--output-dataset", f"made{i}=out")
        warning, = wait_until(lambda: warnings(self.operator), "the operator is warned", 300)
        self.assertEqual((warning["queue"], warning["tasks"], warning["party"]),
                         ("transfers of output data sets", 1, f"org:{self.greedy.org}@taihu"))
        self.assertEqual([len(warnings(self.local("bo", role))) for role in ("reader", "user")], [1, 0])
        self.assertEqual(self.home.hansa("status").returncode, 0)
        set_policy(self.sites.taihu, "")
        wait_until(lambda: not warnings(self.operator), "the warning is gone")


if __name__ == "__main__":
    unittest.main()
