"""A company starts a service from a template, and runs it from the page. The steps are in page.mjs."""
import json
import os
import shutil
import subprocess
import unittest
from pathlib import Path

from service_sites import ServiceSites
from sites import DEADLINE_S, PROGRAMS

CATALOGUE = """[[template]]
name = "serve-model"
title = "Serve a model"
files = ["server.py"]
command = ["python3", "server.py", "1", "{model}"]
resources = { serve = "chat", replicas = 2, health = "/health", sites = "taihu,kunshan" }

  [[template.field]]
  name = "model"
  type = "dataset"
  title = "Model"
"""


class Page(ServiceSites):
    @classmethod
    def configure(cls):
        super().configure()
        Path(cls.sites.folder, "templates.toml").write_text(CATALOGUE, encoding="utf-8")
        cls.home.set("platform", f'templates = "{cls.sites.folder}/templates.toml"')

    def test_a_company_goes_from_a_data_set_to_a_served_model(self):
        ana = self.paying("Silk")
        model = Path(self.sites.folder, "model")
        model.mkdir()
        (model / "weights").write_text("1", encoding="utf-8")
        ana.hansa("dataset", "add", "tiny", str(model), check=True)
        world = dict(port=self.port, token=ana.token, build=str(Path(PROGRAMS).parent), chromium=shutil.which("chromium"),
                     deadline=DEADLINE_S * 1000)
        subprocess.run(["node", Path(__file__).with_name("page.mjs")], check=True, env=dict(os.environ, WORLD=json.dumps(world)))


if __name__ == "__main__":
    unittest.main()
