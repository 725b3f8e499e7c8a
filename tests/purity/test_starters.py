"""The files that may start a thread or a process. Any other asks an actor, or uses FairWorkers or subprocess.hpp."""
import re
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
THREAD = r"std::(j?thread\b(?!::)|async\b)|\bpthread_create\b"
PROCESS = r"\b(v?fork|fork_with|forkpty|posix_spawnp?|popen)\(|(std| )::(system|clone|daemon)\(|\bSYS_clone"

# Each name stands for a source and its header.
START_THREADS = """
    src/backends/slurm/node_execs src/client/reach/forward src/client/reach/job_stream
    src/audit/audit_log src/backends/fake/fake_backend src/backends/kubernetes/cluster/cluster_view
    src/backends/shared/channel/channel src/backends/kubernetes/pod/agent src/backends/kubernetes/pod/agent_files
    src/backends/kubernetes/pod_link src/backends/kubernetes/pod_server src/backends/shared/disk/sweeper
    src/backends/shared/run/process_handle src/bin/hansa_top src/bundle/unpack src/client/files/bundle
    src/client/files/volume src/client/verbs/web src/enrolment/enrolment_server src/gateway/server src/home/call_relay
    src/home/helper_process src/os/event_loop src/os/fair_workers src/replay/command src/service/federation_service
    src/service/load_history src/staging/store/disk_sync src/store/state_loader src/transport/names
    src/transport/zmq_transport
"""
# Beside the runner: a job's wrapper, its pod and srun, whose children go on with their code or get a job's state.
START_PROCESSES = """
    src/backends/wrapper/exec/exec_command src/backends/wrapper/exec/exec_server
    src/backends/kubernetes/pod/job_init src/backends/kubernetes/pod/task_server src/backends/wrapper/guest_init
    src/backends/wrapper/image/image_layer src/backends/wrapper/image/setup_step
    src/backends/wrapper/job_launch src/backends/wrapper/root/mount_trial src/backends/wrapper/mounted_steps
    src/backends/wrapper/namespaces src/backends/wrapper/root/new_root src/backends/wrapper/outbound_network
    src/backends/wrapper/run_socket src/client/slurm/srun src/client/slurm/steps/local_step
    src/client/slurm/steps/pod_step src/client/slurm/steps/slurm_step src/client/slurm/steps/step_server
    src/client/slurm/steps/task_group src/os/subprocess
    src/backends/wrapper/idle/idle_watch src/client/slurm/streamed_allocation
    src/backends/wrapper/shared_container src/backends/wrapper/use/use_watch
"""


def files_with(pattern):
    sources = (path for top in ("actors", "include", "protocol", "src") for path in (ROOT / top).rglob("*.[ch]pp"))
    return {str(path.relative_to(ROOT).with_suffix("")) for path in sources
            if re.search(pattern, re.sub(r'"(\\.|[^"\\\n])*"|//.*', "", path.read_text(encoding="utf-8")))}


class Starters(unittest.TestCase):
    def test_only_the_listed_files_start_a_thread(self):
        self.assertEqual(files_with(THREAD), set(START_THREADS.split()))

    def test_only_the_listed_files_start_a_process(self):
        self.assertEqual(files_with(PROCESS), set(START_PROCESSES.split()))


if __name__ == "__main__":
    unittest.main(verbosity=2)
