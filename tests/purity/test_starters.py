"""The files that may start a thread or a process. Any other asks an actor, or uses FairWorkers or subprocess.hpp."""
import re
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
THREAD = r"std::(j?thread\b(?!::)|async\b)|\bpthread_create\b"
PROCESS = r"\b(v?fork|fork_with|forkpty|posix_spawnp?|popen)\(|(std| )::(system|clone|daemon)\(|\bSYS_clone"

# Each name stands for a source and its header.
START_THREADS = """
    src/backends/slurm/node_execs src/clients/command/reach/forward src/clients/command/reach/job_stream
    src/site/audit/audit_log src/backends/fake/fake_backend src/backends/kubernetes/cluster/cluster_view
    src/node/channel/channel src/node/pod/agent src/node/pod/agent_files
    src/backends/kubernetes/pod_link src/backends/kubernetes/pod_server src/backends/shared/disk/sweeper
    src/node/run/process_handle src/bin/hansa_top src/files/unpack src/clients/command/files/bundle
    src/clients/command/files/volume src/clients/command/verbs/web src/site/enrolment/enrolment_server src/gateway/server
    src/site/local_users/helper_process src/base/os/event_loop src/base/os/fair_workers src/simulator/replay/command
    src/site/staging/store/disk_sync src/site/store/state_loader src/site/transport/names
    src/site/transport/zmq_transport src/clients/command/submit/shown_folders
"""
# Beside the runner: a job's wrapper, its pod and srun, whose children go on with their code or get a job's state.
START_PROCESSES = """
    src/node/shim/exec/exec_command src/node/shim/exec/exec_server
    src/node/pod/job_init src/node/pod/task_server src/node/shim/guest_init
    src/node/shim/image/image_layer src/node/shim/image/setup_step
    src/node/shim/job_launch src/node/shim/root/mount_trial src/node/shim/mounted_steps
    src/node/shim/namespaces src/node/shim/root/new_root
    src/node/shim/run_socket src/clients/command/slurm/srun src/clients/command/slurm/steps/local_step
    src/clients/command/slurm/steps/pod_step src/clients/command/slurm/steps/slurm_step src/clients/command/slurm/steps/step_server
    src/clients/command/slurm/steps/task_group src/base/os/subprocess
    src/node/shim/idle/idle_watch src/clients/command/slurm/streamed_allocation
    src/node/shim/shared_container src/node/shim/use/use_watch src/node/shim/misses/miss_layer
"""


def files_with(pattern):
    sources = (path for top in ("actors", "include", "protocol", "src") for path in (ROOT / top).rglob("*.[ch]pp"))
    return {str(path.relative_to(ROOT).with_suffix("")) for path in sources
            if re.search(pattern, re.sub(r'"(\\.|[^"\\\n])*"|//.*', "", path.read_text(encoding="utf-8")))}


class Starters(unittest.TestCase):
    def test_only_the_listed_files_start_a_thread(self):
        self.assertEqual(files_with(THREAD), set(START_THREADS.split()))

    def test_each_of_those_files_names_its_threads(self):
        self.assertEqual(files_with(THREAD) - files_with(r"\b(named_thread|name_this_thread)\("), set())

    def test_only_the_listed_files_start_a_process(self):
        self.assertEqual(files_with(PROCESS), set(START_PROCESSES.split()))


if __name__ == "__main__":
    unittest.main(verbosity=2)
