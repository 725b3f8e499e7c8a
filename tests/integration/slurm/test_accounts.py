"""A cluster's own users at a site with a real Slurm: their accounts, their folders, and srun."""
import os
import random
import unittest
from unittest import mock

from cluster import ClusterTest, sites
from person import USER, Person, needs_root

# On a busy machine Slurm's srun remarks that it waits for the end of the step before.
FILES = "find . -type f -printf '%p %m ' -exec grep -Ev '^srun: (Job .* step creation|Step created)' {} ';'"


def script(seed):
    """One that uses its folder and steps, in some of the ways in which people do."""
    draw = random.Random(seed)
    options = [draw.choice(each) for each in (
        ["-n1", "-n3", "-N2 --ntasks-per-node=2", "-n2 -c2", "-p a100 --gpus-per-task=1 -n2"],
        ["-o out", "-o data/%x.log -e errors", "-a 1-2%1 -o task%a", "-o /dev/null"])]
    lines = draw.sample(["./tool data/input > result", "echo more >> data/input", "mkdir -p a/b; cp tool a/b",
                         "srun -l printenv SLURM_LOCALID | sort", "srun -o rank%t printenv SLURM_NTASKS",
                         "scontrol show hostnames | wc -l", "cd $SLURM_SUBMIT_DIR && cat data/input >&2"], 4)
    return f"#!/bin/bash\n#SBATCH {' '.join(options)}\n" + "\n".join(lines) + "\n"


class Accounts(ClusterTest):
    def setUp(self):
        self.me = Person(self.site)
        self.me.environment["SLURM_CONF"] = self.conf

    def test_a_watched_run_sees_the_tasks_that_slurm_starts(self):
        self.me.shell("echo 1 > ~/rank1")
        said = self.me.shell("""hansa prepare --run -N2 --wrap 'srun sh -c "cat \\$(echo knar/ | sed s/$/../ | rev)\\$SLURM_PROCID; true"'""")
        self.assertRegex(said, "was seen to read '.*/rank1'")

    def test_a_job_is_its_users_in_slurm_and_has_one_number_that_slurm_never_has(self):
        job = self.me.sbatch("pwd; /usr/bin/squeue -h -j $HANSA_SLURM_JOB_ID -o %u; echo $SLURM_JOB_ID\n"
                             "squeue -h -j $SLURM_JOB_ID -o %i; PATH=/usr/bin; srun -o %j.%t printenv SLURM_JOB_ID", "-N2")
        self.assertEqual(self.me.log(job).split(), [str(self.me.folder), USER, job, job])
        self.assertEqual(self.me.read(f"{job}.1"), job)
        self.assertGreater(int(job), 67_108_863)

    @needs_root
    def test_the_start_claim_is_out_of_the_users_reach(self):
        said = self.me.output('cd "$(dirname "$0")"; rm -f claim; mv ../control ../other; touch status; readlink claim')
        self.assertEqual((said.count("Permission denied"), said.split("\n")[-1].split()[0]), (3, "wrapper"))

    def test_a_running_job_names_its_node_and_can_be_cancelled(self):
        job = self.me.sbatch("sleep 600")
        self.site.wait_for(job, "RUNNING")
        self.assertRegex(self.me.shell(f"squeue -h -j {job} -o %B; scancel {job}"), r"^alpha-c\d$")
        self.site.wait_for(job, "CANCELLED")

    def test_what_a_step_leaves_running_ends_with_the_job(self):
        for then in ("true", 'find "${HANSA_STEPS%/*}" -mindepth 1 -delete'):
            with self.subTest(then=then):
                pid = self.me.output(f"srun sh -c '(setsid sleep 60 </dev/null >/dev/null 2>&1 & echo $!)'; {then}")
                self.assertNotIn("sleep", self.me.shell(f"cat /proc/{int(pid)}/cmdline || true"))

    def test_srun_outside_a_job_runs_on_the_nodes(self):
        self.assertEqual(self.me.shell("srun -N2 printenv SLURMD_NODENAME | sort").split(), ["alpha-c1", "alpha-c2"])

    def test_a_guest_that_needs_pmi_goes_to_slurm_and_starts_its_steps_there(self):
        self.start_other()
        self.assertEqual(Person(self.other).output("srun --mpi=pmi2 printenv HANSA_SITE", "-n2").split(), ["alpha"] * 2)

    @needs_root
    def test_the_daemons_socket_refuses_a_guest_and_its_steps_but_not_its_account(self):
        self.start_other()
        ask = f"env -i HANSA_SOCKET={self.site.folder}/hansa.sock {self.folder}/programs/hansa queue > /dev/null 2>&1; echo $?"
        self.assertEqual(Person(self.site, "nobody").shell(ask), "0")
        guest = Person(self.other)
        plain, with_steps = (guest.sbatch(body, "-N2 --sites alpha") for body in (ask, f"{ask}; srun -N1 -n1 {ask}"))
        self.assertEqual(self.me.output(ask, "--sites alpha"), "0")
        self.assertEqual([code != "0" for job in (plain, with_steps) for code in guest.log(job).split()], [True] * 3)

    @needs_root
    def test_a_runs_socket_answers_its_steps_and_no_other_job(self):
        job = self.me.sbatch("srun hansa queue > /dev/null && echo $HANSA_SOCKET > socket; sleep 600")
        self.addCleanup(self.me.shell, f"scancel {job}")
        path = sites.wait_until(lambda: self.me.run("cat socket").stdout.strip(), "a step is answered")
        self.assertIn("answers only the processes of its job", self.me.output(f"HANSA_SOCKET={path} srun hansa queue"))

    def test_a_daemon_never_calls_the_stand_ins(self):
        self.site.stop()
        with mock.patch.dict(os.environ, PATH=self.me.environment["PATH"]):
            self.site.start()
        self.assertEqual(self.me.output("echo ran"), "ran")

    def test_a_job_that_was_handed_over_leaves_its_folder_as_plain_sbatch_does(self):
        self.start_other()
        pairs = {}
        for seed in range(int(os.environ.get("HANSA_SCRIPTS", "6"))):
            origin, host = (self.site, "beta") if seed % 2 else (self.other, "alpha")
            plain, away = Person(self.site), Person(origin)
            for person, command in ((plain, f"SLURM_CONF={self.conf} /usr/bin/sbatch"), (away, f"sbatch --sites {host}")):
                job = person.shell("cat > job.sh; mkdir data; echo in > data/input; echo 'cat $1' > tool; chmod +x tool; "
                                   f"{command} --parsable job.sh", input=script(seed))
            pairs[seed] = (plain, away, job)
        sites.wait_until(lambda: not self.shell("squeue -h -n job.sh"), "Slurm has run its own jobs")
        for seed, (plain, away, job) in pairs.items():
            with self.subTest(script(seed)):
                away.shell(f"hansa wait {job}")
                self.assertEqual(*(sorted(each.run(FILES).stdout.split("./")) for each in (plain, away)))


if __name__ == "__main__":
    unittest.main(verbosity=2)
