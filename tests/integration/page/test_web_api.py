"""What the web page asks of a real daemon."""
import gzip
import io
import json
import random
import re
import tarfile
import time
import unittest
from pathlib import Path

import support  # noqa: F401
from sites import Federation, wait_until
from web_site import Client, WebSite


class WebApi(WebSite):
    def test_the_first_view_is_small_cached_and_runs_only_its_own_script(self):
        anybody, sizes = Client(self.port), {}
        imported = re.findall(r'(?:from|import) ?"\.(/scripts/[^"]+)"', anybody.ask("/app.js").body.decode())
        self.assertTrue(imported)
        for path in ("/app.js", *imported, "/app.css", "/icon.svg", "/v1/reasons?language=zh&common=true", "/"):
            packed = anybody.ask(path, headers={"Accept-Encoding": "gzip, br"})
            sizes[path] = len(packed.body)
            plain = gzip.decompress(packed.body) if packed.headers["Content-Encoding"] else packed.body
            self.assertEqual(plain, anybody.ask(path, headers={"Accept-Encoding": "gzip;q=0"}).body)
            self.assertEqual(anybody.ask(path, headers={"If-None-Match": packed.headers["ETag"]}).status, 304)
        sentences = sizes.pop("/v1/reasons?language=zh&common=true")  # they come with the first answer that may need one
        print(f"first view: {sum(sizes.values())} bytes, and {sentences} of sentences")
        self.assertLess(sum(sizes.values()), 125_000)  # one second at 1 Mbit/s
        self.assertLess(sentences, 42_000)
        self.assertIn("default-src 'none'; script-src 'self';", packed.headers["Content-Security-Policy"])

    def test_nothing_is_served_under_a_foreign_name_without_a_token(self):
        for host, status in (("rebound.example", 421), ("127.0.0.1.example:80", 421), ("LOCALHOST:1", 200), ("[::1]:2", 200)):
            self.assertEqual(Client(self.port).ask("/metrics", headers={"Host": host}).status, status, host)

    def test_the_scrape_example_works_with_the_default_http_hosts(self):
        example = (Path(__file__).resolve().parents[3] / "deploy/monitoring/README.md").read_text()
        targets = re.findall(r"'([^']+)'", re.search(r"targets: \[(.*)\]", example)[1])
        self.assertTrue(targets)
        for target in targets:  # only the header names it: the request goes to this test's site
            self.assertEqual(Client(self.port).ask("/metrics", headers={"Host": target}).status, 200, target)

    def test_the_port_of_hansa_web_lends_nobody_its_users_rights_and_its_code_works_once(self):
        address = self.hansa_web()
        self.assertEqual(Client(address.port).ask("/v1/me").status, 401)
        code = Client(address.port, address.fragment.removeprefix("code="))
        self.assertEqual(code.ask("/v1/me").status, 401)
        session = code.session()
        self.assertEqual(session.json("/v1/me")["role"], "operator")
        self.assertEqual(code.ask("/v1/sessions", {}).status, 401)
        self.assertEqual(session.ask("/v1/me", headers={"Host": "rebound.example"}).status, 421)

    def test_a_session_has_its_tokens_rights_and_ends_with_it_or_by_signing_out(self):
        reader = self.user("screen", "reader")
        first, second = reader.session(), reader.session()
        for target in ("/v1/jobs", "/v1/sessions", "/v1/sessions/codes"):
            self.assertEqual(first.ask(target, {}).status, 403)
        first.ask("/v1/sessions/current", method="DELETE")
        self.assertEqual([each.ask("/v1/me").status for each in (first, second)], [401, 200])
        self.home.hansa("token", "revoke", reader.token.split("_")[1])
        self.assertEqual(second.ask("/v1/me").status, 401)

    def test_others_jobs_are_hidden_at_a_new_site_and_shown_at_an_older_one(self):
        ana, bo = self.user("ana"), self.user("bo")
        secret, own = ana.submit(name="secret", held=True), bo.submit(held=True)
        self.assertEqual([job["id"] for job in bo.json("/v1/jobs?history=all")["jobs"]], [own])
        self.assertEqual(bo.json("/v1/jobs?user=ana")["total"], 0)
        for part in ("", "/why", "/logs", "/source", "/download", "/outputs", "/files"):
            self.assertEqual(bo.ask(f"/v1/jobs/{secret}{part}").status, 404, part)
        self.assertEqual(bo.ask(f"/v1/jobs/{secret}/cancel", {}).status, 404)
        with bo.ask("/v1/events?after=0") as stream:
            events = (json.loads(line[5:]) for line in stream if line.startswith(b"data:"))
            self.assertEqual(next(event["job"] for event in events if event["job"]), own)
        config, session = Path(self.home.config), bo.session()
        strict = config.read_text(encoding="utf-8")
        for text, status in ((strict.replace('\nshow_jobs = "own"', ""), 200), (strict, 404)):
            config.write_text(text, encoding="utf-8")
            self.home.stop()
            self.home.start().sees(self.sites.taihu)
            self.assertEqual(session.ask(f"/v1/jobs/{secret}").status, status)

    def test_the_daemon_filters_orders_and_pages_jobs_and_acts_on_several(self):
        me = self.user("lister")
        failed, held = me.submit("false", name="Train 模型"), me.submit(name="retrain", held=True)
        self.home.hansa("wait", failed)
        time.sleep(0.05)
        then = int(time.time() * 1000) - 25
        array = me.submit("true", name="array", array="1-3")
        self.home.hansa("wait", array)
        for query, jobs in {"order=newest": [array, held, failed], "order=attention": [failed, held, array],
                            "order=oldest&offset=1&limit=1": [held], "search=TRAIN": [failed, held],
                            f"until_ms={then}": [failed, held], f"from_ms={then}": [array]}.items():
            listed = me.json(f"/v1/jobs?history=all&arrays=fold&{query}")["jobs"]
            self.assertEqual([job["id"] for job in listed], jobs, query)
        self.assertEqual(listed[0]["array_counts"], {"COMPLETED": 3})
        acted = me.json("/v1/jobs/actions", {"act": "cancel", "jobs": [held, "99999", "?"]})
        self.assertEqual(acted["done"], [held])
        self.assertEqual([each["code"] for each in acted["failed"]], ["job_not_found", "wrong_job_name"])

    def test_a_script_is_read_as_the_command_reads_it_without_the_daemons_variables(self):
        me = self.user("writer")
        script = "\ufeff#!/bin/sh\n#SBATCH -J 训练 --gres=gpu:2 -t 90 -a 1-4 --export=ALL,PATH\n#HANSA --hold\ntrue\n"
        read = me.json("/v1/scripts", {"script": script})
        self.assertEqual((read["tasks"], set(read["job"]["environment"]) - {"HANSA_EXPORT"}), (4, set()))
        by_page = self.home.job(me.json("/v1/jobs", read["job"])["id"])
        by_command = self.home.job(self.home.hansa("submit", "--parsable", input=script).stdout.strip())
        for field in ("name", "request", "time_limit_s", "array_waiting"):
            self.assertEqual(by_page[field], by_command[field])
        self.assertIn(b"line 2", me.ask("/v1/scripts", {"script": "#!/bin/sh\n#SBATCH -t soon\n"}).body)

    def test_the_source_of_a_job_repeats_its_wishes_its_max_cost_and_its_deadline(self):
        me = self.user("thrifty")

        def words(**placement):
            job = me.submit(held=True, max_cost="50", placement=placement)
            return {word["name"]: word["value"] for word in me.json(f"/v1/jobs/{job}/source?options=true")["options"]}
        self.assertLessEqual({"prefer": "greenest", "speed": "a100=2.5", "max-cost": "50.00"}.items(),
                             words(prefer="greenest", speeds={"a100": 2.5}).items())
        self.assertRegex(words(deadline_in_s=86_400)["deadline"], r"^\d{4}-\d\d-\d\dT")

    def test_a_plain_upload_comes_back_as_a_file_and_in_an_archive(self):
        me, data, long = self.user("carrier"), random.Random(1).randbytes(9_000_001), "结果" * 30
        inputs = {"entries": [{"path": "in", **me.json("/v1/files", data)}, {"path": "none", **me.json("/v1/files", b"")}]}
        job = me.submit(f"mkdir out; cp in none out; cd out; echo x > {long}; echo y > y; ln -s {long} link",
                        inputs=inputs, outputs=["out"], resources={"accelerators_per_node": 1})
        self.home.hansa("wait", job)
        file = me.ask(f"/v1/jobs/{job}/download?path=out/in")
        self.assertTrue(file.body == data)
        self.assertIn("sandbox", file.headers["Content-Security-Policy"])
        self.assertEqual(me.ask(f"/v1/jobs/{job}/download?path=../in").status, 404)
        with tarfile.open(fileobj=io.BytesIO(me.ask(f"/v1/jobs/{job}/download").body)) as archive:
            found = [archive.extractfile(f"out/{name}").read() for name in ("in", "none", long, "link")]
        self.assertTrue(found == [data, b"", b"x\n", b"x\n"])

    def test_a_chunk_comes_in_parts_that_may_be_repeated_and_belong_to_their_sender(self):
        me, other, data = self.user("parted"), self.user("nosy"), random.Random(2).randbytes(3_000)
        for offset in (0, 1_000, 1_000):
            self.assertEqual(me.ask(f"/v1/files?upload=a&offset={offset}&more=1", data[offset:offset + 1_000]).status, 204)
        self.assertEqual(other.ask("/v1/files?upload=a&offset=2000", b"x").status, 404)
        for name in range(40):
            self.assertEqual(other.ask(f"/v1/files?upload={name}&more=1", b"x").status, 204)
        self.assertEqual(other.ask("/v1/files?upload=0&offset=1", b"x").status, 404)
        self.assertEqual(me.ask("/v1/files?upload=a&offset=2001", b"x").status, 404)
        self.assertEqual(me.ask("/v1/files?upload=a&offset=2000", bytes(4 << 20)).status, 400)
        self.assertEqual(me.json("/v1/files?upload=a&offset=2000", data[2_000:]), me.json("/v1/files", data))

    def test_a_cancelled_array_counts_all_its_tasks(self):
        me = self.user("sweeper")
        for held in (False, True):
            array = me.submit(self.sites.until_released("never"), array="1-50%2", held=held)
            wait_until(lambda: held or me.json(f"/v1/jobs/{array}")["state"] == "RUNNING", "a task runs")
            me.json(f"/v1/jobs/{array}/cancel", {})
            self.assertEqual(me.json(f"/v1/jobs/{array}?wait=100")["array_counts"], {"CANCELLED": 50})

    def test_an_array_whose_tasks_are_held_says_so_and_only_its_user_downloads_it(self):
        me = self.user("holder")
        array = me.submit(f"echo x > out; {self.sites.until_released('held')}", array="1-2", outputs=["out"],
                          resources={"cores_per_node": 4}, placement={"sites": ["wujiang"]})
        wait_until(lambda: me.json(f"/v1/jobs/{array}")["state"] == "RUNNING", "a task runs")
        me.json(f"/v1/jobs/{array}/hold", {})
        self.assertEqual(me.json(f"/v1/jobs/{array}")["next_code"], "next_release")
        self.sites.release("held")
        me.json(f"/v1/jobs/{array}/release", {})
        self.home.hansa("wait", array)
        with tarfile.open(fileobj=io.BytesIO(me.ask(f"/v1/jobs/{array}/download").body)) as archive:
            self.assertEqual([name for name in archive.getnames() if ".hansa" not in name], ["1/out", "2/out"])
        self.assertEqual(self.user("nosy").ask(f"/v1/jobs/{array}/download").status, 404)

    def test_the_stream_of_events_can_begin_with_the_latest(self):
        me = self.user("latecomer", "operator")
        jobs = [me.submit(held=True) for _ in range(30)]
        with me.ask("/v1/events?after=-10") as stream:
            first = next(json.loads(line[5:]) for line in stream if line.startswith(b"data:") and b"job_submitted" in line)
        self.assertIn(first["job"], jobs[20:])

    def test_the_days_history_outlasts_a_restart_and_only_operators_read_the_audit_log(self):
        me = self.user("chief", "operator")
        first = wait_until(lambda: me.json("/v1/history")["samples"], "a sample")[0]
        self.home.stop()
        self.home.start().sees(self.sites.taihu)
        self.assertEqual(me.json("/v1/history")["samples"][0], first)
        self.assertIn("token-create", [line["act"] for line in me.json("/v1/audit")["lines"]])
        self.assertEqual(self.user("curious").ask("/v1/audit").status, 403)

    def test_the_offer_that_is_marked_is_where_the_job_then_runs(self):
        pool = "name=gpu,model=a100,nodes=1,accelerators=1,cpus=1,memory_gb=1,tflops="
        with Federation(slow=pool + "100", fast=pool + "900").start() as sites:
            job = ("--gpus", "1", "--wrap", "true")
            quotes = json.loads(sites.slow.hansa("submit", "--test-only", "--json", *job).stdout)["quotes"]
            host = sites.slow.job(sites.slow.submit("--wait", *job))["host"]
        self.assertEqual([quote["site"] for quote in quotes if quote["chosen"]], [host])


if __name__ == "__main__":
    unittest.main()
