"""On each vendor's node, jobs get their own cards and a driver, people see the use, and hansa check proves it."""
import json
import subprocess
import unittest

import nodes
from card_sites import OnANode, wait_until


class OfAnyVendor:
    def test_init_finds_the_model_and_the_site_announces_the_measured_memory(self):
        pool, = self.pools().values()
        self.assertEqual((pool["model"], pool["accelerators_per_node"]), (self.node.model, 8))
        self.assertEqual(pool["accelerator_memory_bytes"], self.node.total << 20)

    def test_a_guest_and_an_own_user_see_and_use_only_their_cards_with_and_without_an_image(self):
        _, taken = self.hold(self.guest)
        image = self.image()
        for who in (self.guest, self.owner):
            for options in ("--gpus 2", f"--gpus 2 --image {image}"):
                with self.subTest(guest=who is self.guest, options=options):
                    result, *devices = self.output(who, f"{self.probe}; ls {self.node.pattern}", options).splitlines()
                    numbers = self.numbers_in(result)
                    self.assertEqual(len(set(numbers) - set(taken)), 2)
                    if who is self.owner:  # the other render nodes of an MI300 lead to no card
                        devices = set(devices) & {card["device"] for card in self.node.cards}
                    self.assertCountEqual(devices, [self.node.cards[number]["device"] for number in numbers])

    def test_a_job_without_cards_sees_none(self):
        for who in (self.guest, self.owner):
            seen = self.output(who, f"ls {self.node.pattern} 2>/dev/null; true", "--sites host")
            self.assertEqual(seen, "")

    def test_a_job_shows_the_use_of_its_own_card_while_it_runs_and_afterwards(self):
        self.addCleanup(self.node.heal)
        self.hold(self.owner)
        job, (number,) = self.hold(self.guest)
        self.node.set(number, load=73, used=9000)

        def latest():
            return (self.job(self.guest, job).get("use") or {}).get("latest") or {}
        wait_until(lambda: latest().get("accelerators") == [{"load_percent": 73, "memory_bytes": 9000 << 20}],
                   "the origin shows the card's use")
        self.assertRegex(self.guest.shell(f"hansa job {job}"), r"gpu 0 load +73 % now")
        self.cancel(self.guest, job)
        card, = self.job(self.guest, job)["use"]["summary"]["accelerators"]
        self.assertEqual((card["load_percent"]["peak"], card["memory_total_bytes"]), (73, self.node.total << 20))
        self.assertRegex(self.guest.shell(f"seff {job}"), r"GPU 0 Utilization: .* mean, 73.00% peak")

    def test_status_asks_for_a_check_until_each_of_its_steps_has_passed(self):
        pool, = self.pools()
        self.assertIn(f"the pool {pool} were never checked", self.status())
        code, steps = self.check(pool, *(("--image", self.image()) if self.node.toolkit else ()))
        self.assertEqual((code, {name: step["result"] for name, step in steps.items()}),
                         (0, dict.fromkeys(("outside", "plain", "image", "two", "all"), "passed")), json.dumps(steps))
        self.assertEqual(len(steps["all"]["cards"].split(",")), 8)
        wait_until(lambda: "checked" not in self.status(), "the warning goes")


class Nvidia(OfAnyVendor, OnANode):
    NODE = nodes.Nvidia

    def test_a_job_for_four_cards_gets_the_upper_half_beside_a_job_for_one(self):
        self.assertEqual([self.hold(self.guest, f"--gpus {count}")[1] for count in (1, 4)], [[0], [4, 5, 6, 7]])

    def test_only_the_session_whose_own_card_is_idle_stops(self):
        self.addCleanup(self.node.heal)
        self.node.set(0, load=87)
        self.node.set(2, load="[N/A]")
        jobs = [self.hold(self.guest, "--gpus 1 --idle 4s")[0] for _ in range(3)]
        self.assertEqual(self.state_at_end(self.guest, jobs[1]), "COMPLETED")
        witness, _ = self.hold(self.guest, "--gpus 1 --idle 4s")
        self.assertEqual(self.state_at_end(self.guest, witness), "COMPLETED")
        self.assertEqual([self.job(self.guest, job)["state"] for job in jobs[::2]], ["RUNNING"] * 2)


class Amd(OfAnyVendor, OnANode):
    NODE = nodes.Amd

    def test_a_job_gets_both_variables_that_ray_asks_for(self):
        self.assertEqual(self.output(self.guest, "echo $ROCR_VISIBLE_DEVICES $HIP_VISIBLE_DEVICES", "--gpus 2"),
                         "0,1 0,1")


class Hygon(OfAnyVendor, OnANode):
    NODE = nodes.Hygon


class Ascend(OfAnyVendor, OnANode):
    NODE = nodes.Ascend

    def test_the_stand_in_refuses_a_namespace_that_sees_a_card_of_another(self):
        self.hold(self.guest)
        seen = subprocess.run(["unshare", "--mount", *self.probe.split()], capture_output=True, check=False)
        self.assertEqual(json.loads(seen.stdout)["code"], 507899)

    def test_the_tasks_of_one_node_share_the_card_of_their_container(self):
        self.assertEqual(self.cards_of_tasks(self.guest, "--gres=npu:1 -n 2"), [[0], [0]])


class Cambricon(OfAnyVendor, OnANode):
    NODE = nodes.Cambricon


if __name__ == "__main__":
    unittest.main()
