// What a company sees first: its balance, its machines, services and running jobs, and the way to start one.
import { get, useAnswer } from "../api";
import { type Card, cardsOnOffer, optionsFor } from "../cards";
import { type Machine, readMachines } from "../machines";
import type { Balance } from "../money";
import { Figure } from "../parts";
import { CardPicker } from "../parts/card_picker";
import { state } from "../state";
import { amount, cost, t } from "../text";
import type { Job, JobList, Reply } from "../types";
import { jobsPath, JobTable } from "./jobs";
import { MachineRows } from "./machines";
import { type Service, ServiceSummary } from "./services";

const running = "CONFIGURING,RUNNING,COMPLETING,UNKNOWN";

// Services and one's own machines have their own panels. A colleague's machine has none, so it stays a job.
export function isPlainJob({ request, user }: Job): boolean {
  return !request.service && !(request.dev_machine && user === state.me!.user);
}

// The jobs behind the panels. While a service is updated, it has an array of replicas for each version.
function jobsOf(machines: Machine[], services: Service[]): string[] {
  const replicas = services.flatMap((service) => [service.job, ...service.replicas.map((each) => each.job.split("_")[0])]);
  return [...new Set([...machines.flatMap((each) => each.job?.id ?? []), ...replicas])];
}

async function countJobs(states: string, leftOut: string[]): Promise<number> {
  const count = async (ids: string[]) =>
    (await get<JobList>(jobsPath({ state: states, limit: 1 }) + ids.map((id) => `&job=${id}`).join(""))).total;
  const [all, others] = await Promise.all([count([]), leftOut.length > 0 ? count(leftOut) : 0]);
  return Math.max(0, all - others);
}

async function readHome() {
  const readServices = get<Reply<"list_services">>("services").then((answer) => answer.services, () => []);
  const [known, services] = await Promise.all([readMachines(), readServices]);
  const machines = known.filter((each) => each.state !== "stopped");
  const [homeRunning, homeWaiting] = await Promise.all([running, "PENDING"].map((states) => countJobs(states, jobsOf(machines, services))));
  return { machines, services, counts: { homeRunning, homeWaiting } };
}

function startWith(card: Card): void {
  location.hash = `#/new?${new URLSearchParams({ ...optionsFor(card, "1"), prefer: "cheapest" })}`;
}

export function CompanyHome({ balance }: { balance?: Balance }) {
  const { machines = [], services = [], counts } = useAnswer("", readHome).value ?? {};
  return (
    <>
      <div class="hero home">
        <dl>
          <Figure label="checkoutBalance">{balance ? cost(balance.available, balance.currency) : "–"}</Figure>
          {(["homeRunning", "homeWaiting"] as const).map((label) => (
            <Figure label={label}>{counts ? amount(counts[label]) : "–"}</Figure>
          ))}
        </dl>
        <div class="row">
          <a class="button" href="#/balance">
            {t("topUp")}
          </a>
          <a class="button large" href="#/machine">
            {t("machineNew")}
          </a>
          <a class="button primary large" href="#/new">
            {t("homeStart")}
          </a>
        </div>
      </div>
      {balance && Number(balance.available) <= 0 && (
        <p class="band warning">
          {t("balanceEmpty")} <a href="#/balance">{t("balanceHow")}</a>
        </p>
      )}
      <MachineRows machines={machines} />
      {services.map((each) => (
        <ServiceSummary key={each.address} service={each} />
      ))}
      {Object.values(counts ?? {}).some(Boolean) && (
        <JobTable filters={{ state: `${running},PENDING`, order: "attention" }} size={5} keeps={isPlainJob} />
      )}
      <h2>{t("chooseCard")}</h2>
      <CardPicker cards={cardsOnOffer()} pick={startWith} />
    </>
  );
}
