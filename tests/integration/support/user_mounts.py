"""A user's mounts at any kind of host."""
from images import Image, needs_image_tools


class MountRuns:
    """For a TestCase with a Person `me`, and the option `away` that sends a job to the host."""

    def test_mounts_are_at_their_own_paths_or_at_others_and_writable_ones_come_home(self):
        self.me.shell("mkdir ~/data ~/runs ~/set; echo 1 > ~/data/a; echo 2 > ~/one; echo 3 > ~/set/n; "
                      "echo 0 > ~/table;"
                      "echo old > ~/runs/old; hansa dataset add numbers ~/set; ln -s ~/data link")
        mounts = "~/data ../runs:rw ~/one:/in/one ~/table:rw dataset:numbers:/in/set".replace(" ", " --mount ")
        log = self.me.output("srun cat ~/data/a link/a /in/one /in/set/n > ../runs/new; rm ../runs/old; "
                             "echo 4 >> ~/table\n"
                             "touch ~/data/b 2>/dev/null || echo refused; find . -name new", f"-W "
                             f"{self.away} --mount {mounts}")
        self.assertEqual(log, "refused")
        self.assertEqual(self.me.shell("cat ~/runs/* ~/table; ls -A | grep -v slurm").split(), [*"112304", "link"])

    @needs_image_tools
    def test_pyxis_mounts_the_folder_over_the_code_of_the_image(self):
        image = Image({"workspace/run.sh": "echo old"}).archive(self.me.home / "image.tar")
        self.me.shell("mkdir ~/data ~/out; echo new > ~/data/a; echo 'cat /workspace/data/a | tee /mnt/b "
                      "/workspace/c' > run.sh")
        job = self.me.shell(f"sbatch -W --parsable {self.away} --container-image {image} "
                            "--container-mounts $HOME/data:/workspace/data:ro,$HOME/out:/mnt "
                            "--wrap 'srun --container-mounts $PWD:/workspace sh /workspace/run.sh'")
        self.assertEqual([self.me.log(job), self.me.read("../out/b"), self.me.read("c")], ["new"] * 3)
