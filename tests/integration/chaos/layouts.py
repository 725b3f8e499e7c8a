"""Which sites a round has, who knows whom, and how a user asks for a host."""
import itertools

from charges import MARGIN
from harbour import ChaosSite

NAMES = ("ada", "bern", "cork", "delft", "essen", "fano")


class OneFederation:
    def __init__(self, members):
        self.members, self.centres = members, []
        self.links = list(itertools.combinations(members, 2))

    @classmethod
    def build(cls, world):
        for name in NAMES[:world.shape["sites"]]:
            world.sites.append(ChaosSite(world.folder, name, world.network))
        return cls(list(world.sites))

    def wish_for(self, host):
        return ["--sites", host.name]

    def wish_to_leave(self, origin):
        return ["--sites", ",".join(site.name for site in self.members if site is not origin)]

    def hosts_of(self, view):
        """The names of the sites that may be the real host of a job, as its origin shows it."""
        return {view["host"]}


class TwoRegions(OneFederation):
    """Two federations behind a centre each. Every member has a region of its own, by which users can ask for it."""

    def __init__(self, members, centres):
        super().__init__(members)
        self.centres = centres
        self.behind = {centres[0].name: members[1::2], centres[1].name: members[::2]}
        self.links = [*itertools.combinations([*members[::2], centres[0]], 2),
                      *itertools.combinations([*members[1::2], centres[1]], 2), tuple(centres)]

    @classmethod
    def build(cls, world):
        for number, name in enumerate((*NAMES[:world.shape["sites"]], "east", "west")):
            world.sites.append(ChaosSite(world.folder, name, world.network, region=f"cn/r{number}"))
        for centre in world.sites[-2:]:
            centre.become_centre(MARGIN)
        return cls(world.sites[:-2], world.sites[-2:])

    def wish_for(self, host):
        return ["--region", host.region]

    def wish_to_leave(self, origin):
        return ["--exclude", origin.name]

    def hosts_of(self, view):
        if view["host"] not in self.behind:
            return {view["host"]}
        region = (view["where"] or "").rpartition(":")[0]
        return {site.name for site in self.behind[view["host"]] if region in ("", site.region)}
