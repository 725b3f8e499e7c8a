"""What a site does about images: its policy, unpacking, and fetching for the API."""
import stat
import tarfile
import unittest
from pathlib import Path

import support  # noqa: F401
from homes import may_mount
from image_sites import WithRegistry
from images import Image, entry
from mounted_runs import hand_to_ordinary_user
from person import needs_root
from sites import Federation, free_ports, wait_until
from web_site import Client


class ImageHosts(WithRegistry):
    @classmethod
    def configure(cls):
        super().configure()
        cls.image = cls.registry.push(Image({"mark": "plain"}), "team/app:1")
        cls.port = free_ports(1)
        cls.home.set("", f'http = "127.0.0.1:{cls.port}"')
        cls.locked = cls.new_registry(password=True)
        Path(cls.home.folder, "logins.json").write_text(cls.locked.docker_config())
        cls.home.set("images", 'auth_file = "logins.json"')

    def api(self):
        return Client(self.port, self.home.hansa("token", "create", "--user", "ana").stdout.strip())

    def output_by_api(self, image):
        job = self.api().submit("cat /mark", image=image, placement={"sites": ["away"]})
        self.assertEqual(self.home.hansa("wait", job).returncode, 0)
        return self.home.hansa("logs", job).stdout

    def test_the_policy_declines_also_an_image_that_is_cached(self):
        self.output(self.image, "true")
        for rule, reason in (('repositories = ["hub.example/*"]', "no images of the repository"),
                             ('origins = ["other"]', "no images from home"), ('size_max = "1KiB"', "takes 1024")):
            self.set_policy(self.away, rule)
            job = self.submit(self.image, "true")
            wait_until(lambda: reason in self.me.shell(f"hansa why {job}"), reason)
            self.me.shell(f"hansa cancel {job}")
        self.set_policy(self.away, f'repositories = ["{self.registry.address}/team/*"]\norigins = ["home"]')
        self.output(self.image, "true")

    def test_the_policy_holds_for_the_sites_own_users(self):
        self.set_policy(self.home, 'repositories = ["archive/*"]\norigins = ["other"]')
        self.assertIn("no images of the repository", self.refusal(self.image, "--sites home"))
        self.output(self.archive(Image()), "true", site="home")

    def test_an_upgraded_site_takes_no_images_until_its_operator_allows_them(self):
        with Federation(old="name=cpu,nodes=1,cpus=1,memory_gb=1") as sites:
            sites.old.drop_keys("enabled")
            sites.start()
            self.me.environment["HANSA_SOCKET"] = f"{sites.old.folder}/hansa.sock"
            self.assertIn("runs no images", self.refusal(self.image))
            self.me.sbatch(f"srun --container-image={self.image} true", "--hold")  # left to a Slurm with Pyxis

    def test_the_daemon_fetches_only_from_what_its_operator_lists(self):
        api = self.api()
        for rules in ("", f'registries = ["{self.registry.address}/team"]'):
            self.set_policy(self.home, rules)
            for image in (f"{self.registry.address}/unlisted", self.archive(Image())):
                self.assertIn(b"image_registry_not_listed", api.ask("/v1/jobs", {"arguments": ["true"], "image": image}).body)
        self.assertNotIn("unlisted", (self.registry.folder / "log").read_text())
        self.assertEqual(self.output_by_api(self.image), "plain")
        self.assertIn(b"manifest unknown", api.ask("/v1/jobs", {"arguments": ["true"], "image": f"{self.image}0"}).body)

    def test_the_daemon_fetches_from_the_mirror_with_the_operators_login(self):
        self.locked.push(Image({"mark": "mirrored"}), "copy/team/app:1")
        listed = self.registry.address
        self.set_policy(self.home, f'registries = ["{listed}"]\nmirrors = {{ "{listed}" = "{self.locked.address}/copy" }}')
        self.assertEqual(self.output_by_api(self.image), "mirrored")

    def test_the_page_gets_offers_for_a_script_without_fetching_a_layer(self):
        self.set_policy(self.home, f'registries = ["{self.registry.address}"]')
        api = self.api()
        script = f"#!/bin/sh\n#HANSA --image {self.registry.push(Image(), 'quoted')}\ntrue\n"
        quotes = api.json("/v1/jobs?test_only=1", api.json("/v1/scripts", {"script": script})["job"])["quotes"]
        self.assertTrue(any(quote["offers"] for quote in quotes))
        self.assertEqual(self.registry.downloads("quoted"), 1)  # its config


class Unpacking(WithRegistry):
    @classmethod
    def configure(cls):
        super().configure()
        cls.away.set("images", 'unpacked_bytes_max = "8MiB"\nfiles_max = 500')

    def failure(self, *layers):
        job = self.submit(self.archive(Image(layers=layers)), "true")
        self.me.run(f"hansa wait {job}")
        self.assertEqual(self.home.state(job), "FAILED")
        return self.me.shell(f"hansa job {job}")

    def test_no_device_and_no_special_bit_is_unpacked(self):
        layer = [entry("odd/setuid", mode=0o6777), entry("odd/device", type=tarfile.CHRTYPE, devmajor=1, devminor=3),
                 entry("odd/pipe", type=tarfile.FIFOTYPE), entry("odd/closed", type=tarfile.DIRTYPE, mode=0),
                 entry("odd/closed/file", "read", mode=0o600, uid=1234), entry("odd/gone")]
        image = self.archive(Image(layers=[layer, layer, [entry("odd/.wh.gone")]]))
        self.assertEqual(self.output(image, "cat /odd/closed/file; test ! -e /odd/gone"), "read")
        folder, = self.unpacked("odd")
        for file in map(Path.lstat, folder.rglob("*")):
            self.assertIn(stat.filemode(file.st_mode), ("drwxr-xr-x", "-rwxr-xr-x", "-rw-r--r--"))
            self.assertEqual(file.st_uid, Path(self.away.config).stat().st_uid)

    def test_no_name_and_no_link_leads_out_of_the_folder(self):
        outside = Path(self.sites.witness)
        (outside / "kept").write_text("kept")
        up = "../" * 20 + str(outside)
        layer = [entry(f"{up}/by-name"), entry("out", type=tarfile.SYMTYPE, linkname=str(outside)), entry("out/by-link")]
        self.output(self.archive(Image(layers=[layer, [entry("out/.wh.kept")]])), "true")
        self.assertIn("can't be unpacked", self.failure([entry("hard", type=tarfile.LNKTYPE, linkname=f"{up}/kept")]))
        self.assertIn("image", self.failure([entry(".wh.."), entry(".", type=tarfile.SYMTYPE, linkname=str(outside))]))
        self.assertEqual([(file.name, file.stat().st_nlink) for file in outside.iterdir()], [("kept", 1)])

    def test_an_image_beyond_the_limits_fails_and_leaves_nothing(self):
        self.assertIn("images.unpacked_bytes_max", self.failure([entry("beyond", bytes(40 << 20))]))
        self.assertIn("images.files_max", self.failure([entry(f"beyond/{number}") for number in range(500)]))
        self.assertIn("levels deep", self.failure([entry("beyond/" + "d/" * 200 + "file")]))
        self.assertEqual(list(Path(self.away.folder).rglob("beyond")), [])


@needs_root
class UnpackingAsOrdinaryUser(Unpacking):
    @classmethod
    def configure(cls):
        super().configure()
        cls.away.spare_network_notice()
        hand_to_ordinary_user(cls.away)


@unittest.skipUnless(may_mount(), "needs a file system of its own")
class SmallDisk(WithRegistry):
    @classmethod
    def configure(cls):
        super().configure()
        cls.away.set("limits", 'disk_free_bytes_min = "1MiB"')
        cls.away.inside = ["sh", "-c", 'mkdir -p "$0" && mount -nt tmpfs -o size=48m none "$0" && exec "$@"',
                           f"{cls.away.folder}/state/cache"]

    def test_an_unused_image_makes_room_for_one_that_unpacks_to_much(self):
        for name in ("first", "second"):
            self.output(self.archive(Image({name: bytes(28 << 20)})), f"test -s /{name}")


if __name__ == "__main__":
    unittest.main()
