"""Cards under a real Slurm, whose nodes are all the one imitated node."""
import json
import os
import unittest

import nodes
from card_sites import USER, Person, WithCards, wait_until
from cluster import ClusterTest


class UnderSlurm(WithCards, ClusterTest):
    """Slurm gives a job the groups of its account, so the guests' account is in that of the cards."""
    TESTBED_OPTIONS = ("--npu",)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.set_group(USER, "nobody")
        ClusterTest.setUpClass.__func__(cls)
        cls.host = cls.site
        cls.other.start().sees(cls.site)
        cls.guest, cls.owner = Person(cls.other), Person(cls.site)

    output = WithCards.output


class Ascend(UnderSlurm):
    NODE = nodes.Ascend

    def setUp(self):
        self.node.build_toolkit(int((self.folder / "slurm/alpha/slurmd-alpha-n1.pid").read_text()))

    def test_guests_that_ask_for_npus_get_those_that_slurm_chose(self):
        _, first = self.hold(self.guest, "--sites alpha --gpu 910b --gpus 2")
        script = f"{self.probe}; ls {self.node.pattern}"
        result, *devices = self.guest.output(script, "--sites alpha --gres=npu:2").splitlines()
        self.assertEqual((first, self.numbers_in(result), devices), ([0, 1], [2, 3], ["/dev/davinci2", "/dev/davinci3"]))

    def test_an_own_users_script_for_npus_gets_them(self):
        self.hold(self.guest, "--sites alpha --gpu 910b --gpus 1")
        self.assertEqual(self.numbers_in(self.owner.output(self.probe, "--sites alpha --gres=npu:2")), [1, 2])

    def test_the_tasks_of_one_node_share_the_cards_of_their_container(self):
        self.hold(self.guest, "--sites alpha --gpu 910b --gpus 1")
        for who in (self.guest, self.owner):
            self.assertEqual(self.cards_of_tasks(who, "--sites alpha --gres=npu:2 -N 1 -n 3"), [[1, 2]] * 3)

    def test_a_check_passes(self):
        code, steps = self.check("--image", self.image(), "910b")
        self.assertEqual((code, {step["result"] for step in steps.values()}), (0, {"passed"}), json.dumps(steps))


class ClosedDevices(UnderSlurm):
    NODE = nodes.Ascend

    def test_a_guest_that_cannot_open_its_card_does_not_start_and_a_check_says_why(self):
        os.chmod("/dev/davinci0", 0o600)
        code, steps = self.check("910b")
        self.assertEqual(code, 1)
        self.assertIn("may not open /dev/davinci0", steps["plain"]["text"])


class Nvidia(UnderSlurm):
    NODE = nodes.Nvidia
    ON_A100 = "--sites alpha --gpu a100 --gpus 1"

    def test_a_guest_in_an_image_gets_the_driver_and_the_site_learns_its_cards(self):
        job, (number,) = self.hold(self.guest, f"{self.ON_A100} --image {self.image()}")
        self.addCleanup(self.node.heal)
        self.node.set(number, load=61)
        wait_until(lambda: "61 % now" in self.guest.shell(f"hansa job {job}"), "the origin shows the load")
        wait_until(lambda: self.host.hansa("nodes").stdout.count(job) == 2, "its node and its card name the job")
        wait_until(lambda: self.guest.run(f"hansa submit --test-only --time 5m {self.ON_A100} --gpu-memory 80G "
                                          "--label 'cuda>=12' --wrap true").returncode == 0, "the pool is measured")

    def test_no_job_fails_on_the_node_with_a_dead_card_which_is_then_avoided(self):
        broken = f"{nodes.STATE}.alpha-g1"
        nodes.write(broken, json.dumps([{**card, "lost": card is self.node.cards[0]} for card in self.node.cards]))
        self.addCleanup(os.remove, broken)
        self.assertEqual([self.output(self.guest, "echo $SLURMD_NODENAME", self.ON_A100) for _ in range(3)],
                         ["alpha-g2"] * 3)
        self.assertRegex(self.status(), r"accelerator 0 \(GPU-\S+\) of alpha-g1 does not answer")


if __name__ == "__main__":
    unittest.main()
