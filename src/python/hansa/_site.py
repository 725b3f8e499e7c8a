from __future__ import annotations

import base64
import itertools
import os
import re
import uuid
import warnings
from pathlib import Path
from typing import Any, Mapping

from ._address import find_address
from ._command import InstalledCommand
from ._errors import Error
from ._folder import travel_wish, warn_of_project
from ._http import Api, escaped
from ._job import Job
from ._script import Command, script_of, without_added_line
from ._upload import DatasetUpload, JobFolder
from ._values import Balance, Dataset, Offer, Status

JOBS_PER_PAGE = 1000


def warn_of_remarks(answer: dict[str, Any]) -> None:
    texts = [each["text"] for kind in ("budget", "deadline", "host") for each in answer.get(f"{kind}_warnings", [])]
    for text in [*texts, *answer.get("warnings", []), *answer.get("notes", []), answer.get("secrets")]:
        if text:
            warnings.warn(f"hansa: {text}")


class Site:
    """A Hansa site, by default the one that `hansa` uses. Transient failures are retried for `patience` seconds."""

    def __init__(self, url: str = "", token: str = "", *, socket: str | os.PathLike[str] = "", patience: float = 60) -> None:
        self._api = Api(find_address(url, token, os.fspath(socket)), patience)

    def __repr__(self) -> str:
        return f"<hansa.Site {self._api.address.socket or self._api.address.url}>"

    def quote(self, command: Command = "true", *, folder: str | os.PathLike[str] | None = None,
              env: Mapping[str, object] | None = None, **options: object) -> list[Offer]:
        """Returns the offers for this job, best first. Nothing is submitted, and no file is sent."""
        form = self._describe(command, folder, env, options)["job"]
        if folder is not None:
            form["inputs"] = JobFolder(self._api, Path(folder).expanduser().resolve()).manifest
        quotes = self._api.ask("POST", "jobs", form, test_only=1)["quotes"]
        offers = [Offer.of(each) for each in quotes if each["offers"] and not each.get("above_max_cost")]
        if not offers:
            reasons = "; ".join(f"{each['site']}: {each.get('reason') or 'above max_cost'}" for each in quotes)
            raise Error("refused", "no_offer", f"no site offers to run this job ({reasons})", {"quotes": quotes})
        return sorted(offers, key=lambda offer: (not offer.raw.get("chosen"), offer.raw.get("rank", len(offers))))

    def submit(self, command: Command, *, folder: str | os.PathLike[str] | None = None,
               env: Mapping[str, object] | None = None, idempotency_key: str | None = None,
               in_place: bool | None = None, **options: object) -> Job:
        """Runs `command` in a copy of `folder`: a line for the shell, a list of words, or the Path of a script.

        `options` are those of `hansa submit`: gpus=8, time="2h", output=["model.pt", "logs"], max_cost=50.
        With `in_place`, the installed command submits it as sbatch does: with hansa.toml, mounts and your environment.
        """
        key = idempotency_key or uuid.uuid4().hex
        installed = InstalledCommand(self._api.address, Path(folder or ".").expanduser().resolve(), env)
        if in_place:
            return self.job(self.job(installed.submit(command, key, options)).status().id)
        described = self._describe(command, folder, env, options)
        warn_of_remarks(described)
        if folder is not None:
            files = JobFolder(self._api, Path(folder).expanduser().resolve())
            if in_place is None and not described["job"].get("image"):
                installed.warn_of_what_stays(command)
            files.send()
            described["job"]["inputs"] = files.manifest
        elif described["inputs"]:
            raise Error("usage", "bad_option", "the script names files with --input: send them with folder=")
        try:
            answer = self._api.ask("POST", "jobs", described["job"], key=key)
        except Error as error:
            error.idempotency_key = key
            raise
        warn_of_remarks(answer)
        return self.job(answer["id"])

    def _describe(self, command: Command, folder: str | os.PathLike[str] | None, env: Mapping[str, object] | None,
                  options: Mapping[str, object]) -> Any:
        script = script_of(command, options)
        try:
            described = self._api.ask("POST", "scripts", {"script_base64": base64.b64encode(script).decode()})
        except Error as error:
            raise without_added_line(error, command, script) from None
        root = Path(folder or ".").expanduser().resolve()
        warn_of_project(root, options)
        if not options.get("travel") and (wish := travel_wish(root)) != "auto":
            described["job"].setdefault("needs", {}).setdefault("travel", wish)
        if env:
            variables = described["job"]["environment"]
            variables.update((name, str(value)) for name, value in env.items())
            variables["HANSA_EXPORT"] = ",".join([variables.get("HANSA_EXPORT", "ALL"), *env])  # named secrets may travel
        return described

    def job(self, id: str | int) -> Job:
        return Job(self._api, str(id))

    def jobs(self, *, state: str = "", name: str = "", ended: bool = False, limit: int | None = None) -> list[Status]:
        """Your jobs that wait or run, the newest first; with `ended` or a `state`, ended ones too. An array counts once."""
        wanted: dict[str, Any] = {"state": state.upper(), "name": name, "history": "all" if ended or state else ""}
        wanted = {key: value for key, value in wanted.items() if value}
        wanted["user"] = self._api.ask("GET", "me")["user"]
        page_size = JOBS_PER_PAGE if limit is None else min(limit, JOBS_PER_PAGE)
        found: dict[str, Status] = {}  # by id, since a new job moves the others to later pages
        for offset in itertools.count(0, page_size):
            page = self._api.ask("GET", "jobs", guests="false", arrays="fold", order="newest", limit=page_size, offset=offset,
                                 **wanted)
            found.update((each["id"], Status.of(each)) for each in page["jobs"])
            if offset + page_size >= page["total"] or (limit is not None and len(found) >= limit):
                break
        return list(found.values())[:limit]

    def datasets(self) -> list[Dataset]:
        """Lists all versions of the data sets that you can see."""
        return [Dataset.of(each) for each in self._api.ask("GET", "datasets")["datasets"]]

    def add_dataset(self, name: str, folder: str | os.PathLike[str]) -> Dataset:
        """Uploads the folder as the next version of the data set `name`."""
        if not re.fullmatch(r"[a-z0-9._-]{1,63}", name):
            raise Error("usage", "bad_option", f"{name!r} is not a name for a data set: use 1 to 63 of a-z, 0-9, '-', '_' and '.'")
        DatasetUpload(self._api, name, Path(folder).expanduser().resolve()).send()
        me = self._api.ask("GET", "me")  # an operator sees the data sets of all users
        own = [each for each in self.datasets() if me["role"] != "operator" or each.raw["owner"] == me["user"]]
        return max((each for each in own if each.name == name), key=lambda each: each.version)

    def remove_dataset(self, which: str | Dataset) -> None:
        """Removes all versions of a data set ("scans"), or a single version ("scans@2")."""
        self._api.ask("DELETE", f"datasets/{escaped(which)}")

    def balance(self, budget: str | None = None) -> Balance:
        """The balance of `budget`. By default: your organisation's, or for a local user the budget that pays jobs."""
        organisation = self._api.ask("GET", "me").get("organisation")
        answer = self._api.ask("GET", f"organisations/{escaped(organisation['id'])}/balance" if organisation else "budgets")
        if organisation and budget is None:
            return Balance.of(answer)
        if budget is None and answer["budgets"]:
            budget = self._api.ask("POST", "jobs", {"arguments": ["true"]}, test_only=1).get("budget", {}).get("name")
        for each in answer["budgets"]:
            if each["name"] == budget:
                return Balance.of(each)
        names = [each["name"] for each in answer["budgets"]]
        raise Error("not_found", "no_such_budget", f"you have no such budget; yours are: {', '.join(names) or 'none'}")
