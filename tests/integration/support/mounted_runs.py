"""What a job finds at any kind of host: its folder's path, its limits, its environment, its data sets and its image."""
import json
import os
import pwd
import shutil
import subprocess
from pathlib import Path

from images import Image
from sites import PROGRAMS, wait_until

RUNTIME = os.environ.get("HANSA_IMAGE_RUNTIME", "bwrap")
IMAGE = Image(files={"opt/tool/bin/greet": '#!/bin/sh\necho "$GREETING"\n', "etc/passwd": "chef:x:77:77::/:/bin/sh\n"},
              env={"PATH": "/opt/tool/bin:/bin", "GREETING": "hello", "LEVEL": "1"})
SPECIFICATION = """cdiVersion: 0.6.0
kind: nvidia.com/gpu
containerEdits:
  env: [DRIVER=550]
  mounts:
  - {{hostPath: {driver}/libmade.so.550.1, containerPath: /usr/lib/libmade.so.550.1, options: [ro, bind]}}
  - {{hostPath: {driver}/smi, containerPath: /bin/smi, options: [ro, bind]}}
devices: {devices}
"""


def node(number):
    """Apptainer can't rename a device."""
    return f"/dev/made{number}" if RUNTIME == "bwrap" else "/dev/zero"


def give_driver(site, pool):
    """A made-up one, for eight devices."""
    driver = Path(site.folder).parent / "driver"
    (driver / "cdi").mkdir(parents=True)
    for name in ("libmade.so.550.1", "smi", "version"):
        (driver / name).write_text(f"{name}\n")
    (driver / "libmade.so.1").symlink_to("libmade.so.550.1")
    devices = [{"name": str(n), "containerEdits": {"env": [f"MADE{n}={node(n)}"],
                                                   "deviceNodes": [{"path": node(n), "hostPath": "/dev/zero"}]}}
               for n in range(8)]
    (driver / "cdi/made.yaml").write_text(SPECIFICATION.format(driver=driver, devices=json.dumps(devices)))
    site.set("backend", f'cdi_folders = ["{driver}/cdi"]\nimage_paths = ["{pool}={driver}/version"]')
    return driver


def hand_to_ordinary_user(site):
    """Before its start."""
    account = pwd.getpwnam("news")
    site.programs = shutil.copytree(PROGRAMS, Path(site.folder).parent / "programs-of-host", symlinks=True)
    site.inside = ["setpriv", f"--reuid={account.pw_uid}", f"--regid={account.pw_gid}", "--clear-groups", "--reset-env"]
    subprocess.run(["chown", "-R", "news:", site.folder], check=True)


class FolderRuns:
    """For a TestCase with a Person `me`, and the option `away` that sends a job to the host."""

    def test_the_folder_has_its_own_path_in_the_script_and_its_steps(self):
        self.me.shell("mkdir deep; echo 1 > deep/in")
        lines = self.me.output(f"pwd -P; echo $SLURM_SUBMIT_DIR; cat {self.me.folder}/deep/in ~/project/deep/in > out\n"
                               "cd deep; srun -o step-%t pwd; touch ../../lost 2>/dev/null || echo refused", f"-W {self.away}")
        self.assertEqual(lines.split(), [str(self.me.folder)] * 2 + ["refused"])
        self.assertEqual(self.me.shell("cat out deep/step-0").split(), ["1", "1", f"{self.me.folder}/deep"])

    def test_umask_and_soft_limits_are_the_submitters(self):
        job = self.me.shell(f"umask 027; ulimit -s 4000; ulimit -n 300; sbatch --parsable {self.away} "
                            "--wrap 'umask; ulimit -s; ulimit -n; ulimit -S -n 301 && echo raised'")
        self.assertEqual(self.me.log(job).split(), ["0027", "4000", "300", "raised"])

    def test_an_environment_and_a_data_set_are_read_only(self):
        self.me.shell("python3 -m venv --without-pip ~/env; mkdir ~/set; echo 7 > ~/set/n; hansa dataset add digits ~/set")
        script = """#!/bin/sh
            srun python -c 'import os, sys; print(sys.prefix, os.statvfs(sys.prefix).f_flag & (os.ST_RDONLY | os.ST_NOSUID))'
            cat $HANSA_DATASET_DIGITS/n; chmod u+w $HANSA_DATASET_DIGITS/n 2>/dev/null || echo refused
            """
        job = self.me.shell(f". ~/env/bin/activate; sbatch --parsable {self.away} --dataset digits", input=script)
        self.assertEqual(self.me.log(job).split(), [f"{self.me.home}/env", "3", "7", "refused"])


class ImageRuns:
    """As FolderRuns, with the `driver` of give_driver()."""

    def in_image(self, body, options=""):
        image = IMAGE.archive(self.me.home / "image.tar")
        return self.me.shell(f"GREETING=mine sbatch --parsable {self.away} --container-image {image} {options}",
                             input=f"#!/bin/sh\n{body}\n")

    def test_a_job_has_the_images_files_and_variables_and_its_own_folder_and_commands(self):
        job = self.in_image("greet; echo $LEVEL; pwd; id -u chef; whoami > /tmp/who && cp /tmp/who who\n"
                            "[ -e /etc/debian_version ] || touch /opt/tool/new 2>/dev/null || echo apart\n"
                            "squeue -h -j $SLURM_JOB_ID -o %j", "-J inside --container-readonly --export ALL,LEVEL=2")
        self.assertEqual(self.me.log(job).split(), ["hello", "2", str(self.me.folder), "77", "apart", "inside"])
        self.assertIn(self.me.read("who"), ("hansa-guest", "nobody", "news"))

    def test_steps_run_in_the_image_on_every_node(self):
        job = self.in_image("ulimit -S -s 3000; srun sh -c 'echo $SLURM_NODEID:$(greet):$(ulimit -s):$PWD' | sort\n"
                            "srun -N1 -n1 sh -c 'exit 3' 2>/dev/null; echo $?", "-N2 -p cpu")
        self.assertEqual(self.me.log(job).split(), [f"{node}:hello:3000:{self.me.folder}" for node in (0, 1)] + ["3"])

    def test_the_script_gets_signals_and_time_to_end(self):
        job = self.in_image("trap 'echo warned' USR1; trap 'sleep 0.2; echo saved; exit' TERM; echo ready\n"
                            "while :; do sleep 600 & wait; done")
        wait_until(lambda: self.me.shell(f"squeue -h -j {job} -o %T") == "RUNNING", "the job runs")
        for word, command in (("ready", "scancel -b -s USR1"), ("warned", "scancel")):
            wait_until(lambda: word in self.me.run(f"hansa logs {job}").stdout, f"the job says {word}")
            self.me.shell(f"{command} {job}")
        self.assertRegex(self.me.log(job), r"(?s)^ready\nwarned\n.*saved")

    def test_a_job_has_its_devices_and_their_driver(self):
        look = f"echo $MADE0 $MADE1 $MADE2 $DRIVER; cat /usr/lib/libmade.so.1 /bin/smi {self.driver}/version"
        look += "; head -c 2 $MADE1 | wc -c"
        job = self.in_image(f"{look}; srun sh -c '{look}'", "--gres gpu:a100:2")
        self.assertEqual(self.me.log(job).split(),
                         [node(0), node(1), "550", "libmade.so.550.1", "smi", "version", "2"] * 2)
