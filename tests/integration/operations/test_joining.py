"""Joining and parting of real daemons: one line on each side, and nobody else is touched."""
import os
import signal
import socket
import subprocess
import time
import unittest

import support  # noqa: F401
from sites import DEADLINE_S, PROGRAMS, wait_until
from strangers import Strangers, all_connected, connected, enrolment_port, line_of, must, standing, trust


def begin(site, *words):
    return subprocess.Popen([f"{PROGRAMS}/hansa", *words], stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True,
                            env={"HANSA_SOCKET": f"{site.folder}/hansa.sock"})


class Joining(unittest.TestCase):
    def setUp(self):
        self.world = Strangers()
        self.addCleanup(self.world.close)

    def test_a_newcomer_is_let_in_by_everybody(self):
        wujiang = self.world.found("wujiang")
        taihu = self.world.join("taihu", wujiang)
        changshu = self.world.start("changshu")
        all_connected(wujiang, taihu)
        line = line_of(wujiang, "--site", "changshu")
        begun = time.monotonic()
        must(changshu, "join", line)
        all_connected(wujiang, taihu, changshu)
        print(f"joined and connected with both in {time.monotonic() - begun:.2f} s", flush=True)

    def test_jobs_go_to_a_newcomer_and_back(self):
        wujiang = self.world.found("wujiang")
        taihu = self.world.join("taihu", wujiang)
        wujiang.sees(taihu)
        job = wujiang.submit("--sites", "taihu", "--wrap", "echo here")
        wujiang.wait_for(job, "COMPLETED")

    def test_the_chain_of_those_who_vouched_is_shown(self):
        wujiang = self.world.found("wujiang")
        taihu = self.world.join("taihu", wujiang, "--sponsor")
        changshu = self.world.join("changshu", taihu)
        wait_until(lambda: standing(wujiang, "changshu") == "member", "wujiang has heard of changshu")
        vouched = {one["site"]: one["sponsor"] for one in trust(wujiang)["sites"]}
        self.assertEqual(vouched, {"wujiang": "wujiang", "taihu": "wujiang", "changshu": "taihu"})
        all_connected(wujiang, taihu, changshu)

    def test_everything_holds_over_restarts(self):
        wujiang = self.world.found("wujiang")
        taihu = self.world.join("taihu", wujiang)
        all_connected(wujiang, taihu)
        for site in (wujiang, taihu):
            site.kill()
        for site in (wujiang, taihu):
            site.start()
        all_connected(wujiang, taihu)

    def test_a_member_that_was_down_lets_the_newcomer_in_when_it_is_back(self):
        wujiang = self.world.found("wujiang")
        taihu = self.world.join("taihu", wujiang)
        all_connected(wujiang, taihu)
        taihu.kill()
        changshu = self.world.join("changshu", wujiang)
        taihu.start()
        all_connected(wujiang, taihu, changshu)

    def test_a_site_that_only_dials_out_is_a_full_member(self):
        wujiang = self.world.found("wujiang")
        taihu = self.world.join("taihu", wujiang, dials_out_only=True)
        wujiang.sees(taihu)
        job = wujiang.submit("--sites", "taihu", "--wrap", "echo inside")
        wujiang.wait_for(job, "COMPLETED")
        refused = taihu.hansa("invite")
        self.assertEqual(refused.returncode, 1)
        self.assertIn("may not invite", refused.stderr)

    def test_who_leaves_is_gone_and_may_come_back(self):
        wujiang = self.world.found("wujiang")
        taihu = self.world.join("taihu", wujiang)
        all_connected(wujiang, taihu)
        must(taihu, "leave")
        wait_until(lambda: standing(wujiang, "taihu") == "left", "wujiang has heard of it")
        wait_until(lambda: "taihu" not in connected(wujiang), "the door is closed")
        must(taihu, "join", line_of(wujiang))
        all_connected(wujiang, taihu)

    def test_a_founder_that_left_sends_no_job_to_its_former_peer_until_it_has_come_back(self):
        wujiang = self.world.found("wujiang")
        taihu = self.world.join("taihu", wujiang, "--sponsor")
        wujiang.sees(taihu)
        must(wujiang, "leave")
        job = ["--sites", "taihu", "--wrap", "true"]
        wait_until(lambda: "no site called taihu" in wujiang.hansa("submit", "--test-only", *job).stderr,
                   "wujiang knows taihu no more")
        self.assertIn("no site called taihu", wujiang.hansa("submit", *job).stderr)
        must(wujiang, "join", line_of(taihu))
        wujiang.sees(taihu)
        wujiang.wait_for(wujiang.submit(*job), "COMPLETED")

    def test_no_job_crosses_a_link_that_stays_up_for_the_news_of_a_leave(self):
        wujiang = self.world.found("wujiang")
        taihu = self.world.join("taihu", wujiang)
        wujiang.sees(taihu)
        taihu.sees(wujiang)
        jobs = {origin: origin.submit("--hold", "--sites", host, "--wrap", "sleep 600")
                for origin, host in ((wujiang, "taihu"), (taihu, "wujiang"))}
        must(taihu, "leave")
        for origin, job in jobs.items():
            must(origin, "release", job)
        wait_until(lambda: "taihu" not in connected(wujiang), "the door is closed")
        self.assertEqual([origin.state(job) for origin, job in jobs.items()], ["PENDING", "PENDING"])

    def test_an_unused_invitation_to_a_former_federation_keeps_nobody_out_of_the_next(self):
        wujiang = self.world.found("wujiang")
        line_of(wujiang)
        must(wujiang, "leave")
        must(wujiang, "federation", "create", "next")
        all_connected(wujiang, self.world.join("taihu", wujiang))

    def test_a_site_with_a_new_key_gets_its_name_back_as_the_refusal_advises(self):
        wujiang = self.world.found("wujiang")
        self.world.join("taihu", wujiang).kill()
        elsewhere = Strangers()
        self.addCleanup(elsewhere.close)
        again = elsewhere.start("taihu")
        self.assertIn("hansa evict SITE --withdraw", again.hansa("join", line_of(wujiang)).stderr)
        must(wujiang, "evict", "taihu", "--withdraw")
        must(again, "join", line_of(wujiang))
        all_connected(wujiang, again)

    def test_a_ban_cuts_at_once_and_lifting_it_opens_again(self):
        wujiang = self.world.found("wujiang")
        taihu = self.world.join("taihu", wujiang)
        all_connected(wujiang, taihu)
        must(wujiang, "ban", "taihu")
        wait_until(lambda: not connected(wujiang) & {"taihu"}, "it is cut")
        check = wujiang.hansa("site", "check", "taihu")
        self.assertIn("name: taihu is banned here", check.stdout)
        must(wujiang, "ban", "taihu", "--lift")
        all_connected(wujiang, taihu)

    def test_the_majority_puts_a_site_out_everywhere(self):
        wujiang = self.world.found("wujiang")
        taihu = self.world.join("taihu", wujiang)
        mallory = self.world.join("mallory", wujiang)
        all_connected(wujiang, taihu, mallory)
        must(wujiang, "evict", "mallory", "--reason", "bids and never runs")
        self.assertEqual(standing(taihu, "mallory"), "member")
        must(taihu, "evict", "mallory")
        for site in (wujiang, taihu):
            wait_until(lambda: standing(site, "mallory") == "evicted", f"{site.name} knows")
            wait_until(lambda: "mallory" not in connected(site), f"{site.name} has cut it")
        wait_until(lambda: trust(mallory)["standing"] == "evicted", "mallory hears of it")

    def test_an_interrupted_join_says_that_it_goes_on_and_yields_to_the_next_one(self):
        silent, wujiang, taihu = self.world.found("silent"), self.world.found("wujiang"), self.world.start("taihu")
        line = line_of(silent)
        silent.stop()
        with socket.create_server(("127.0.0.1", enrolment_port(silent))) as server, begin(taihu, "join", line) as join:
            server.settimeout(DEADLINE_S)
            with server.accept()[0]:
                join.terminate()
                self.assertIn("the daemon goes on with this join", join.stderr.read())
                self.assertEqual(join.wait(), -signal.SIGTERM)
                must(taihu, "join", line_of(wujiang))
        self.assertEqual(standing(wujiang, "taihu"), "member")

    def test_a_rotation_whose_daemon_dies_says_what_to_do_and_leaves_the_key_in_doubt(self):
        taihu = self.world.make("taihu")
        taihu.inside = [*taihu.inside, "strace", "-D", "-f", "-o", os.devnull, "-P", f"{taihu.folder}/transport.key.next",
                        "-e", "trace=/rename", "-e", "inject=/rename:error=EIO:signal=KILL"]
        done = taihu.start().hansa("key", "rotate")
        self.assertEqual(done.returncode, 69)
        self.assertIn("The key was rotated if the site's file transport.key has just changed", done.stderr)
        self.assertTrue(os.path.exists(f"{taihu.folder}/state/key_in_doubt"))

    def test_a_new_transport_key_is_followed_by_all(self):
        wujiang = self.world.found("wujiang")
        taihu = self.world.join("taihu", wujiang)
        changshu = self.world.join("changshu", wujiang)
        all_connected(wujiang, taihu, changshu)
        with open(f"{taihu.folder}/transport.key", encoding="utf-8") as file:
            before = file.read()
        must(taihu, "key", "rotate")
        with open(f"{taihu.folder}/transport.key", encoding="utf-8") as file:
            self.assertNotEqual(file.read(), before)
        wait_until(lambda: taihu.log().count("event=ready") == 2, "taihu is back")
        all_connected(wujiang, taihu, changshu)
        for site in (wujiang, taihu):
            site.kill()
        for site in (wujiang, taihu):
            site.start()
        all_connected(wujiang, taihu, changshu)

    def test_site_check_goes_there_and_back(self):
        wujiang = self.world.found("wujiang")
        taihu = self.world.join("taihu", wujiang)
        wujiang.sees(taihu)
        done = wujiang.hansa("site", "check", "taihu")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("test job OK (bid, run, file there and back)", done.stdout)
        taihu.kill()
        wait_until(lambda: "taihu" not in connected(wujiang), "it is gone")
        done = wujiang.hansa("site", "check", "taihu")
        self.assertEqual(done.returncode, 1)
        self.assertIn("taihu: route:", done.stdout)
        self.assertIn("no site called nowhere", wujiang.hansa("site", "check", "nowhere").stdout)

    def test_site_check_passes_at_a_site_whose_nodes_all_have_accelerators(self):
        wujiang = self.world.found("wujiang")
        taihu = self.world.join("taihu", wujiang, pool="name=a100,model=a100,nodes=1,accelerators=8,cpus=8,memory_gb=8")
        wujiang.sees(taihu)
        done = wujiang.hansa("site", "check", "taihu")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_a_site_knows_itself_and_its_disk_from_its_first_answer_on(self):
        site = self.world.make("wujiang")
        site.set("limits", 'disk_free_bytes_min = "100T"')
        site.launch()
        wait_until(lambda: os.path.exists(f"{site.folder}/hansa.sock"), "it has a socket")  # a command waits only 5 s
        self.assertIn("wujiang", site.hansa("sites").stdout)
        self.assertNotEqual(site.hansa("submit", "--wrap", "true").returncode, 0)
        self.assertNotRegex(site.hansa("status").stdout, r"disk +0 B free")

    def test_the_log_says_when_the_only_other_site_dies_and_when_it_is_back(self):
        wujiang = self.world.found("wujiang")
        taihu = self.world.join("taihu", wujiang)
        wujiang.sees(taihu)
        taihu.kill()

        def is_isolated():
            log = wujiang.log()
            return log.rfind("warning event=isolation_began") > log.rfind("event=isolation_ended")

        wait_until(is_isolated, "the log has a warning")
        taihu.start()
        wait_until(lambda: not is_isolated(), "the log says that it is over")

    def test_configured_peers_and_members_live_together(self):
        wujiang = self.world.make("wujiang")
        kunshan = self.world.make("kunshan")
        wujiang.know(kunshan)
        kunshan.know(wujiang)
        wujiang.start()
        kunshan.start()
        must(wujiang, "federation", "create", "test")
        taihu = self.world.join("taihu", wujiang)
        all_connected(wujiang, kunshan)
        all_connected(wujiang, taihu)
        self.assertEqual(standing(wujiang, "kunshan"), "configured")
        self.assertEqual(connected(kunshan) & {"taihu"}, set(), "kunshan is in no federation: it knows its peer alone")


if __name__ == "__main__":
    unittest.main(verbosity=2)
