"""hansa simulate reads files as Slurm prints them and as people save them, or names what it can't read."""
import csv
import gzip
import json
import os
import unittest

import test_simulate

GPU_JOBS = "submit_s,run_s,gpus\n0,60,1\n"
GPU_SITE = "site,nodes,gpus_per_node\na,1,8\n"


class Reading(test_simulate.Simulation):
    def site(self, sinfo):
        return self.figures("--mode", "isolated", jobs=GPU_JOBS, sites=sinfo)["read"]["sites"][0]

    def column(self, name, jobs):
        self.figures("--mode", "isolated", "--csv", "out", jobs=jobs, sites=GPU_SITE)
        with open(self.folder / "out", encoding="utf-8") as file:
            return [float(row[name]) for row in csv.DictReader(file)]

    def refused(self, cause, *words, **files):
        done = self.call(*words, **files)
        self.assertEqual(done.returncode, 2, files)
        self.assertIn(cause, done.stderr)

    def test_the_output_begins_with_what_was_read(self):
        lines = self.call(jobs="site,user,submit_s,run_s,gpus\na,x,0,3600,2\na,y,60,3600,1\n", sites=GPU_SITE).stdout.splitlines()
        self.assertRegex(lines[0], "^Read 2 jobs of 2 users, .* 1 site")
        self.assertEqual(lines[2].split(), ["a", "1", "8", "0", "2", "2", "3.0", "0.0", "gpu"])

    def test_every_form_of_sinfo_gives_the_same_accelerators(self):
        for sinfo in (
                "NODELIST CPUS MEMORY GRES\ngpu[01-08] 64 500000+ gpu:a100:4\n",
                "NODELIST|NODES|CPUS|GRES\ngpu[1-8]|8|64|gpu:h200_4g.71gb:2(S:0,2),gpu:h200:2(S:1,3),shard:8\n",
                "PARTITION NODES CPUS GRES NODELIST\nall* 8 64 npu:4 n[01-08]\nlong 4 64 npu:4 n[05-08]\n",
                "PARTITION NODES CPUS GRES\nbig 2 64 dcu:8\nsmall 4 32 dcu:4\n",
                "NODELIST CPUS GRES\nn[1-4] 64 NPU:910B:8\n",
                "NODELIST|NODES|CPUS|GRES\nn[1-8]||64|gpu:4\n",
                "CLUSTER: x\nNODES(A/I/O/T) CPUS(A/I/O/T) GRES\n2/6/0/8 128/384/0/512 gpu:4\n",
                "Mon Jan 05 10:00:00 2026\nNODELIST NODES S:C:T GRES REASON\nn[1-8] 8 2:32:1 gpu:4 Not responding\n"):
            self.assertEqual(self.site(sinfo)["accelerators"], 32, sinfo)

    def test_a_sinfo_that_does_not_tell_its_nodes_is_refused_with_the_cause(self):
        for cause, sinfo in (
                ("may share nodes", "PARTITION NODES CPUS GRES\nall* 8 64 gpu:4\ndebug 1 64 gpu:4\n"),
                ("may share nodes", "PARTITION NODES CPUS GRES\nall* 8 32+ gpu:4\ndebug 1 64 gpu:4\n"),
                ("cut it off", "NODELIST NODES CPUS GRES\nn[1-8] 8 64 gpu:tesla_\n"),
                ("cut it off", "NODELIST CPUS GRES\nn[01-03,0 64 gpu:4\n"),
                ("cut its name off", "NODELIST PARTITION CPUS\nnode-0 all 64\nnode-0 all 64\n"),
                ("could mean", "NODELIST|CPUS|MEMORY\nn1|64|500.000\n"),
                ("run together", "GRES NODELIST CPUS\ngpu:a100:4n1 64\n")):
            self.refused(cause, sites=sinfo)

    def test_accelerators_of_every_kind_and_model_count(self):
        for column, cell in (("AllocTRES", "cpu=1,gres/npu=4"), ("AllocTRES", "gres/dcu:z100=4,gres/dcu=4,mem=1G"),
                             ("AllocTRES", "gres/gpu:a100=1,gres/gpu:v100=3,gres/gpumem=40G"),
                             ("AllocTRES", "gres/NPU=4"), ("AllocTRES", "gres/gpu:2080=4,gres/gpu=4"), ("AllocGRES", "gpu:a100:4"),
                             ("AllocGRES", "7696487:4"), ("NNodes|ReqGRES", "2|gpu:2")):
            sacct = f"JobID|Submit|Elapsed|{column}\n1|2026-01-01T00:00:00|00:01:00|{cell}\n"
            self.assertEqual(self.column("gpus", sacct), [4], cell)

    def test_what_is_left_out_is_noted(self):
        said = self.call(jobs="JobID|Submit|Elapsed|AllocTRES|Karten\n1|2026-01-01T00:00:00|01:00|cpu=1,gres/fpga=1|2\n",
                         sites=GPU_SITE).stderr
        for note in ("columns not used: Karten", "not counted as accelerators: fpga", "no job asks for any"):
            self.assertIn(note, said)
        for cell in ("gpu:k80:4,", "gpu:4(S:0-"):
            self.assertIn("cut off the GRES", self.call(jobs=GPU_JOBS, sites=f"NODELIST CPUS GRES\nn1 64 {cell}\n").stderr)

    def test_a_sites_name_may_be_in_capitals_and_jobs_of_unknown_sites_are_noted(self):
        done = self.call(jobs="site,submit_s,run_s,gpus\nA,0,60,1\na,0,60,1\nb,0,60,1\n", sites=GPU_SITE)
        self.assertIn("Read 2 jobs", done.stdout)
        self.assertIn("such as 'b', are left out", done.stderr)

    def test_an_id_with_a_decimal_point_is_a_step_only_in_sacct(self):
        rows = ",Submit,Elapsed,gpus\n7,2026-01-01 00:00,60,1\n7.0,2026-01-01 00:00,60,2\n"
        self.assertEqual([self.column("gpus", name + rows) for name in ("JobID", "job")], [[1], [1, 2]])

    def test_sacct_in_columns_is_read_unless_it_cut_a_value_off(self):
        sacct = ("JobID  User              Submit  Elapsed  AllocTRES\n----- ----- ------------------- -------- ----------\n"
                 "1           2026-01-01T00:00:00 00:01:00 gres/gpu=2\n")
        self.assertEqual(self.column("gpus", sacct), [2])
        self.refused("--parsable2", jobs=sacct.replace("gres/gpu=2", "cpu=2,gre+"))

    def test_a_column_tells_whether_its_points_are_decimal(self):
        for first, second, read in (("3.600", "12,5", [3600, 12.5]), ("3.600", "12.5", [3.6, 12.5]),
                                    ("3,600", "1.234,5", [3.6, 1234.5]), ("3\u00a0600", "1 h", [3600, 3600])):
            self.assertEqual(self.column("run_s", f"Submit (s);Run (s);GPUs\n0;{first};1\n0;{second};1\n"), read)
        self.assertEqual(self.column("run_s", 'submit_s,run_s,gpus\n0,"3,600",1\n0,3.600,1\n0,"1,234.5",1\n'), [3600, 3.6, 1234.5])
        self.refused("could mean 3.6 or 3600", jobs="submit_s;run_s;gpus\n0;3.600;1\n")
        self.refused("has 4 cells", jobs="submit_s,run_s,gpus\n0,3,600,1\n")
        self.refused("totals", jobs="job,submit_s,run_s,gpus\n1,0,60,1\nTotal,0,60,1\n")

    def test_an_empty_price_or_round_trip_is_refused_and_a_zero_is_taken(self):
        sites = 'site,region,nodes,gpus_per_node,price\na,,1,8,{}\n"b, east",,1,8,{}\n'
        self.refused("line 2: price is ''", jobs=GPU_JOBS, sites=sites.format("", 4))
        for prices, cost in (((60, 0), 1), (("", ""), None)):
            self.assertEqual(self.figures("--mode", "isolated", jobs=GPU_JOBS, sites=sites.format(*prices))["cost"], cost)
        for rtt in ("0,5\n,0\n", ",a,b\na,,5\nb,,\n"):
            (self.folder / "rtt").write_text(rtt, encoding="utf-8")
            self.refused("an empty cell does not count as 0", "--rtt", "rtt")

    def test_a_site_without_watts_or_carbon_is_refused_if_another_has_them(self):
        sites = "site,nodes,gpus_per_node,watts,carbon_g_per_kwh\na,1,8,400,500\na,1,4,400,\nb,1,8,{},{}\n"
        self.refused("line 4: watts is ''", jobs=GPU_JOBS, sites=sites.format("", 100))
        self.refused("the site b has no carbon_g_per_kwh", jobs=GPU_JOBS, sites=sites.format(300, ""))
        self.assertEqual(self.figures("--mode", "isolated", jobs=GPU_JOBS, sites=sites.format(300, 100))["jobs"], 1)

    def test_a_name_or_a_header_in_another_encoding_is_refused_with_the_cause(self):
        for line, file, text in ((2, "sites", "site,nodes,cpus\n太湖,1,8\n"), (1, "sites", "站点,节点数,核数\na,1,8\n"),
                                 (1, "sites", "site,nodes,cpus,单价\na,1,8,2\n"), (1, "jobs", "提交时间,运行时长,核数\n0,60,1\n"),
                                 (2, "jobs", "user,submit_s,run_s,cpus\n李明,0,60,1\n")):
            self.refused(f"{file}, line {line}: '", **{file: text.encode("gbk")})
            self.refused("perhaps GBK", **{file: text.encode("gbk")})
        (self.folder / "rtt").write_text(",a,München\na,0,5\nMünchen,5,0\n", encoding="latin-1")
        self.refused("'M\\xFCnchen' is not UTF-8", "--rtt", "rtt", sites=GPU_SITE + "München,1,8\n")

    def test_titles_unused_columns_and_slurms_job_names_may_have_any_encoding(self):
        sacct = "五月\nJobID|Submit|Elapsed|AllocTRES|Comment|JobName\n1|2026-01-01T00:00:00|01:00|gres/gpu=2|备注|训练\n"
        self.assertEqual(self.column("gpus", sacct.encode("gbk")), [2])

    def test_every_file_is_refused_once_it_passes_a_limit(self):
        for name in ("huge", "huge.toml"):
            (self.folder / name).touch()
            os.truncate(self.folder / name, 3 << 30)
        for option, limit in (("--jobs", "1 GiB"), ("--compare", "1 GiB"), ("--capacity", "64 MiB"), ("--rtt", "64 MiB"),
                              ("--bandwidth", "64 MiB"), ("--policy", "1 MiB")):
            self.refused(f"huge has more than {limit}", option, "huge")
            self.refused("1 MiB", option, "/dev/zero")
        self.refused("64 MiB", "--capacity", "huge.toml")
        self.refused("jobs, line 3: a line may have at most 1 MiB", jobs=gzip.compress(GPU_JOBS.encode() + b"x" * 2 ** 21))
        self.refused("64 MiB", sites=gzip.compress(b"{" + b" " * 2 ** 20) * 3000)
        self.refused("20 million lines", jobs=gzip.compress(b"\n" * 2 ** 20) * 3000)
        self.refused("10,000 cells", jobs="," * 20000 + GPU_JOBS)

    def test_json_may_be_one_long_line_and_a_table_may_be_longer_than_a_line(self):
        pool = {"pool": "gpu", "nodes": 1, "accelerators_per_node": 8}
        sites = json.dumps({"sites": [{"site": "a", "pools": [pool]}], "note": "x" * 2 ** 21})
        for end in ("\n", "\r"):
            jobs = (("#" * 1000 + "\n") * 2000 + GPU_JOBS).replace("\n", end)
            self.assertEqual(self.figures("--mode", "isolated", jobs=jobs, sites=sites.encode("utf-16"))["jobs"], 1)

    def test_a_date_follows_the_summer_time_of_its_sites_policy(self):
        (self.folder / "policy").write_text('time_zone = "Europe/Berlin"\n[[prices.rule]]\nhours = "22:00-23:00"\nprice = 1\n', encoding="utf-8")
        for day in ("2027-01-15", "2027-07-15"):
            jobs = f"submit,run_s,limit_s,gpus\n{day} 22:10,1800,1800,2\n"
            sites = "site,nodes,gpus_per_node,price\na,1,8,10\n"
            self.assertEqual(self.figures("--mode", "isolated", "--policy", "policy", jobs=jobs, sites=sites)["cost"], 1)

    def test_dates_in_other_spellings_are_the_same_moments(self):
        for first, second in (("2026-01-02 15:00", "2026-01-13 00:30:00"), ("2026/1/2 15:00", "2026年1月13日 00:30"),
                              ("02.01.2026 15:00", "13 Jan 2026 00:30"), ("02/01/2026 15:00", "13/01/2026 00:30"),
                              ("1/2/2026 3:00 PM", "1/13/2026 12:30:00 AM"),
                              ("2026-01-02T15:00:00Z", "2026-01-13T08:30:00.000+08:00")):
            jobs = f"Submit Time,Duration,GPU Num\n{first},60,1\n{second},60,1\n"
            self.assertEqual(self.column("submit_s", jobs), [0, (10 * 24 + 9.5) * 3600], first)
        for cause, date in (("day or the month", "01/02/2026 15:00"), ("day numbers", "46024.625"), ("a date and time", "2026-02-30 15:00")):
            self.refused(cause, jobs=f"Submit,Elapsed,gpus\n{date},60,1\n")


if __name__ == "__main__":
    unittest.main()
