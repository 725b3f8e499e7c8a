"""The full list of events, for --events: a thread for each site prints what its stream of events says."""
import json
import threading
import time
from http.client import HTTPException

from command import SocketConnection
from federation import Federation, Site
from narrator import Narrator

PACE_S = 0.1
JOB_KINDS = {"job_submitted", "job_placed", "job_started", "job_finished", "job_moved"}
SITE_KINDS = {"site_alive", "site_failed"}


class Events:
    def __init__(self, federation: Federation, narrator: Narrator) -> None:
        self.federation, self.narrator = federation, narrator
        self.started = time.monotonic()
        self.over = threading.Event()
        self.states: dict[str, str] = {}  # the last that any site said of each site

    def start(self) -> None:
        for site in self.federation.sites.values():
            threading.Thread(target=self.follow, args=(site,), daemon=True).start()

    def stop(self) -> None:
        self.over.set()

    def follow(self, site: Site) -> None:
        """Connects again until the demo ends, since a site starts later than this thread, and may be killed."""
        while not self.over.wait(PACE_S):
            connection = SocketConnection(site.socket, 3600)
            try:
                connection.request("GET", "/v1/events")
                for line in connection.getresponse():
                    if line.startswith(b"data:") and not self.over.is_set():
                        self.hear(site, json.loads(line[5:]))
            except (OSError, HTTPException, ValueError):
                pass
            finally:
                connection.close()

    def hear(self, site: Site, event: dict) -> None:
        job, kind = event["job"] or "", event["kind"]
        if kind in SITE_KINDS and self.states.get(event["site"]) != kind:
            self.states[event["site"]] = kind
            self.show(f"{event['site']} {kind.removeprefix('site_')}")
        elif kind in JOB_KINDS and job.rpartition("-")[0] == site.name:
            self.show(words_of(kind, job, event, site.name))

    def show(self, text: str) -> None:
        self.narrator.line(f"{time.monotonic() - self.started:9.1f} s  {text}")


def words_of(kind: str, job: str, event: dict, origin: str) -> str:
    """One line on what happened to a job; an arrow where it goes to another site."""
    host, text = event["site"] or "", event["text"]
    if kind == "job_submitted":
        return f"{job} submitted: {text}"
    if kind == "job_placed":
        return f"{job} stays at home" if host in ("", origin) else f"{job} ─► {host}"
    if kind == "job_started":
        return f"{job} starts at {host or origin}, {text}"
    if kind == "job_moved":
        return f"{job} is taken back to be moved: {text}"
    return f"{job} {text}"
