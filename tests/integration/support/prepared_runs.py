"""What comes before a script at any kind of host: its setup step, and the options of its image."""
import re
import zipfile

from images import Image, squash


def write_wheel(folder):
    """Of the package `greeter`, with the program `greet`."""
    about = {"METADATA": "Metadata-Version: 2.1\nName: greeter\nVersion: 1\n", "RECORD": "",
             "WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
             "entry_points.txt": "[console_scripts]\ngreet = greeter:main\n"}
    with zipfile.ZipFile(folder / "greeter-1-py3-none-any.whl", "w") as wheel:
        wheel.writestr("greeter.py", "def main():\n    print('installed')\n")
        for name, text in about.items():
            wheel.writestr(f"greeter-1.dist-info/{name}", text)
    (folder / "requirements.txt").write_text("--no-index\n--find-links .\ngreeter\n")


class PreparedRuns:
    """For a TestCase with a Person `me`, and the option `away` that sends a job to the host."""

    def said(self, body, options):
        """The words of a job that must succeed, without Hansa's remarks."""
        job = self.me.shell(f"sbatch --parsable {self.away} {options}", input=f"#!/bin/sh\n{body}\n")
        ended = self.me.run(f"hansa wait {job}")
        self.assertEqual(ended.returncode, 0, ended.stderr + self.me.run(f"hansa job {job}; hansa logs {job}").stdout)
        return re.sub("(?m)^hansa: .*", "", self.me.log(job)).split()

    def test_what_pip_installs_in_the_setup_step_serves_every_node_and_is_no_result(self):
        write_wheel(self.me.folder)
        said = self.said("srun greet", "-N2 -p cpu --setup 'pip install -qq -r requirements.txt'")
        self.assertEqual(said, ["installed"] * 2)
        self.assertEqual(self.me.shell("find ~ -name greet -o -name greeter.py"), "")

    def test_a_setup_step_that_fails_is_named_and_the_script_does_not_start(self):
        job = self.me.sbatch("touch started", f"{self.away} --setup 'echo no such package; (exit 3); true'")
        self.assertEqual(self.me.run(f"hansa wait {job}").returncode, 3)
        self.assertIn("the setup step failed with exit code 3", self.me.shell(f"hansa job {job}"))
        self.assertIn("no such package", self.me.log(job))
        self.assertFalse((self.me.folder / "started").exists())

    def test_script_and_steps_have_the_workdir_the_root_and_the_entrypoint_that_the_job_asks_for(self):
        image = Image({"app/enter": '#!/bin/sh\nexport WAY=$1; shift; exec "$@"\n'},
                      Entrypoint=["./enter", "entered"], WorkingDir="/app").archive(self.me.home / "image.tar")
        look = "echo ${WAY:-direct} $(pwd -P) $(id -u | sed s/^[1-9].*/user/)"
        options = f"--container-image {image} --container-entrypoint --container-remap-root"
        self.assertEqual(self.said(f"{look}; srun sh -c '{look}'; whoami", f"{options} --container-workdir /app"),
                         ["entered", "/app", "0"] * 2 + ["root"])
        self.assertEqual(self.said(look, f"{options} --no-container-entrypoint --no-container-remap-root"),
                         ["direct", str(self.me.folder), "user"])

    def test_a_sif_file_is_an_image_with_its_variables(self):
        image = squash(self.me.home / "My tool.sif", {
            "opt/bin/say": "#!/bin/sh\necho $WORD\n", "opt/more": "export WORD=$(echo sif)\n",
            ".singularity.d/env/90-environment.sh": "export PATH=/opt/bin:/bin\nsource /opt/more\n"})
        self.assertEqual(self.said("say; srun say", f"--image '{image}' --setup say"), ["sif"] * 3)
