"""The demo's story: a Slurm script runs in Gansu, a site is killed, and a replay measures what federating saved."""
import bills
from centres import EAST_CENTRE, WEST_CENTRE, Centres
from chemist import RESULT, SCRIPT, Chemist
from command import DemoError
from federation import READY_S, Federation, Site
from isolation import has_sandbox
from jobs import Job
from narrator import Narrator, span
from savings import Savings
from scenario import load_named
from story import RUN_S, Story
from table import table_of

HOME, FAR, FOUNDER = "sjtu", "gansu", "wujiang"
A100 = ("--gpu", "a100", "--gpus")
# Every A100 of the city is taken, so the script runs in Gansu however late a busy machine delivers that offer.
BUSY_HOURS = {HOME: 4, "huqiu": 3, "taihu": 6, "guoke": 6, FOUNDER: 6}


class Suzhou(Story):
    def __init__(self, federation: Federation, narrator: Narrator) -> None:
        super().__init__(federation, narrator)
        self.city = list(self.sites)
        self.far = federation.add(next(plan for plan in load_named("east-west").sites if plan.name == FAR))
        self.centres = Centres(federation)
        self.home = self.sites[HOME]
        self.home.sees_users = True  # as on a cluster, where jobs from sbatch run in their users' folders
        self.home.listens = self.far.listens = False
        self.fillers: dict[str, Job] = {}  # by site

    def tell(self) -> None:
        self.open_sites()
        argon = self.keep_the_promise()
        others = self.kill_a_site()
        self.end_fillers()
        self.count_savings([argon, *others])

    def open_sites(self) -> None:
        self.narrator.say(f"This machine starts {len(self.city)} sites in Suzhou and 1 in Gansu. Each region has a centre that passes "
                          f"jobs on: {EAST_CENTRE} and {WEST_CENTRE}. The sites' GPUs and prices are made up. The jobs are real, "
                          "and compute on this CPU.")
        self.federation.make()
        self.centres.connect()
        self.federation.open([*self.city, EAST_CENTRE], self.wait)
        self.federation.open([WEST_CENTRE, FAR], self.wait, "west")

    # --- 1. The promise

    def keep_the_promise(self) -> Job:
        self.narrator.chapter("A Slurm script at a full site runs in Gansu")
        chemist = Chemist(self.users / "chemist", self.home, has_sandbox(self.far))
        earlier = self.run_at_home(chemist)
        self.fill_sites()
        job = chemist.job_in("argon", self.far.plan.region)
        gpus = sum(self.a100_of(name)["units"] for name in self.city)
        self.narrator.say(f"All {gpus} A100 GPUs in Suzhou are busy for hours, with jobs that only sleep. A chemist at the site {HOME} "
                          "has run her usual script there before, and submits it again:")
        self.narrator.typed(f"cat {SCRIPT}", chemist.script)
        self.narrator.typed(f"sbatch {SCRIPT}", chemist.sbatch(job).out)
        self.jobs.append(job)
        self.wait_for_results(job)
        self.narrator.say("A moment later, the job has ended, and its result is in her folder:")
        self.narrator.typed("ls", "  ".join(sorted(path.name for path in job.folder.iterdir())))
        self.tell_way(job, chemist)
        self.compare_with_home(job, earlier)
        return job

    def run_at_home(self, chemist: Chemist) -> Job:
        """The same script, while its site is still free."""
        job = chemist.job_in("earlier", HOME)
        chemist.sbatch(job)
        self.jobs.append(job)
        self.wait_for_results(job)
        return job

    def wait_for_results(self, job: Job) -> None:
        self.wait_for_all([job])
        self.verify(job)

    def a100_of(self, name: str) -> dict:
        own = next(row for row in self.sites[name].ask("/v1/sites")["sites"] if row["self"])
        return next((pool for pool in own["pools"] if pool["pool"] == "a100"), {"units": 0, "units_used": 0})

    def fill_sites(self) -> None:
        for name, hours in BUSY_HOURS.items():
            pool = self.a100_of(name)
            self.fill(name, *A100, str(pool["units"]), "--nodes", str(pool["nodes"]), "--time", f"{hours}h")
        self.fill("taicang", "--nodes", "12", "--ntasks", "12", "--cpus", "64", "--time", "1h")
        self.wait(RUN_S, lambda: all(map(self.is_running, self.fillers.values())), "the jobs that fill the sites to run")
        self.wait(RUN_S, lambda: all(pool["units_used"] == pool["units"] for pool in map(self.a100_of, self.city)),
                  "every A100 to be busy")
        for origin in (HOME, "huqiu"):
            self.centres.wait_until_seen(self.sites[origin], {self.far.plan.region}, self.wait)

    def fill(self, name: str, *words: str) -> None:
        self.fillers[name] = self.submit(self.make.filler(name, *words))

    def tell_way(self, job: Job, chemist: Chemist) -> None:
        self.centres.check_passed(1)
        guests = self.far.ask("/v1/jobs?only_guests=1&history=1")["jobs"]
        if not any(guest["state"] == "COMPLETED" for guest in guests):
            raise DemoError(f"{job.id} has ended, but {FAR} has completed no guest")
        software = "her Python environment" if chemist.has_venv else "her program"
        self.narrator.say(f"It went {HOME} → {EAST_CENTRE} → {WEST_CENTRE} → {FAR}, through two centres, and took {software} along. "
                          "It took the offer that ends it soonest for the money:")
        self.narrator.table(self.offers(job))

    def offers(self, job: Job) -> list[tuple[str, ...]]:
        """From hansa why: the offer that won, and that of the job's own site."""
        lines = [line for line in self.note(job, self.rows(job)[0]).get("sites", []) if line["chosen"] or line["part"] == "home"]
        return [("OFFER", "STARTS IN", "CNY AN HOUR"),
                *((f"{FAR} (chosen)" if line["chosen"] else line["site"],
                   span(line["start"] + line["transfer"]).rjust(9), f"{line['price_per_hour']:11.2f}") for line in lines)]

    def compare_with_home(self, job: Job, earlier: Job) -> None:
        if (job.folder / RESULT).read_bytes() != (earlier.folder / RESULT).read_bytes():
            raise DemoError(f"{RESULT} from {FAR} differs from that of the run at {HOME}")
        for site in (self.home, self.far):
            if ports := site.open_ports():
                raise DemoError(f"{site.name} should only dial out, but listens on the port {ports[0]}")
        there, here = (span(self.rows(each)[0]["outcome"]["elapsed_s"]) for each in (job, earlier))
        self.narrator.say(f"{RESULT} is the same, byte for byte, as from her run at {HOME}. The job took {there} in Gansu, "
                          f"and {here} at home. Neither {HOME} nor {FAR} has an open port.")

    # --- 2. No master

    def kill_a_site(self) -> list[Job]:
        self.narrator.chapter("A site is killed, and the others go on")
        victim = self.sites[FOUNDER]
        first_run = self.rows(self.fillers[FOUNDER])[0]
        victim.kill()
        self.narrator.say(f"{FOUNDER} founded Suzhou's federation. Its daemon gets kill -9. Then other sites get new jobs: two "
                          "trainings (speech, driving), a year's accounts (books) and the frames of a film.")
        jobs = [self.submit(job) for job in self.new_work()]
        self.wait_for_all(jobs)
        for job in jobs:
            self.verify(job)
        self.narrator.table(table_of(self, jobs))
        self.narrator.say(f"An offer of the centre {EAST_CENTRE} stands for the site in Gansu. Suzhou's sites see no name behind it.")
        self.wait(READY_S, lambda: not any(self.sees_victim()), f"all sites to miss {FOUNDER}")
        self.restart(victim, first_run)
        return jobs

    def new_work(self) -> list[Job]:
        return [self.make.train("speech", "taihu", "--gpu", "ascend910b", "--gpus", "8", "--time", "1h", hosts=["taihu"]),
                self.make.train("driving", "huqiu", *A100, "8", "--time", "2h", hosts=[self.far.plan.region]),
                self.make.books("books", "changshu", "--cpus", "64", "--time", "1h", "--prefer", "cheapest"),
                self.make.render("film", "taicang", "--cpus", "32")]

    def sees_victim(self) -> list[bool]:
        return [FOUNDER in self.sites[name].sees() for name in self.city if name != FOUNDER]

    def restart(self, victim: Site, first_run: dict) -> None:
        victim.start()
        self.wait(READY_S, lambda: victim.is_ready() and all(self.sees_victim()), f"{FOUNDER} to be back")
        target = f"/v1/jobs/{first_run['id']}"
        self.wait(READY_S, lambda: victim.ask(target)["state"] != "UNKNOWN", f"{FOUNDER} to look for its job")
        run = victim.ask(target)
        if (run["state"], run["epoch"]) != ("RUNNING", first_run["epoch"]):
            raise DemoError(f"{run['id']} should have outlasted its daemon, but is {run['state']} in run {run['epoch']}")
        self.narrator.say(f"All results came home, and were checked. {FOUNDER} starts again, and finds its own job still running.")

    def end_fillers(self) -> None:
        for job in self.fillers.values():
            self.cancel(job)
        self.wait_for_all(list(self.fillers.values()))

    # --- 3. The savings

    def count_savings(self, jobs: list[Job]) -> None:
        self.narrator.chapter("What federating saved")
        self.narrator.say(f"These jobs ended after seconds, and the owners signed {len(bills.settle(self))} bills for them. Now "
                          "hansa simulate replays the same jobs at isolated and at federated sites, each for its whole time limit. "
                          "The film's wait is the sum of its tasks' waits.")
        savings = Savings(self, jobs, list(self.fillers.values()), [self.sites[name].plan for name in self.city], [self.far.plan])
        self.narrator.table(savings.table())
        self.narrator.say(savings.sentence())
