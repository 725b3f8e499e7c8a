// What a company sees first: its balance, its machines and running jobs, and the way to start one.
import { useAnswer } from "../api";
import { type Card, cardsOnOffer, optionsFor } from "../cards";
import { readMachines } from "../machines";
import type { Balance } from "../money";
import { Figure } from "../parts";
import { CardPicker } from "../parts/card_picker";
import { amount, cost, t } from "../text";
import type { JobList } from "../types";
import { jobsPath, JobTable } from "./jobs";
import { MachineRows } from "./machines";

const running = "CONFIGURING,RUNNING,COMPLETING,UNKNOWN";

function useCount(states: string): number | undefined {
  return useAnswer<JobList>(jobsPath({ state: states, limit: 1 })).value?.total;
}

function startWith(card: Card): void {
  location.hash = `#/new?${new URLSearchParams({ ...optionsFor(card, "1"), prefer: "cheapest" })}`;
}

export function CompanyHome({ balance }: { balance?: Balance }) {
  const counts = { homeRunning: useCount(running), homeWaiting: useCount("PENDING") };
  const machines = useAnswer("", readMachines).value ?? [];
  return (
    <>
      <div class="hero home">
        <dl>
          <Figure label="checkoutBalance">{balance ? cost(balance.available, balance.currency) : "–"}</Figure>
          {(["homeRunning", "homeWaiting"] as const).map((label) => (
            <Figure label={label}>{counts[label] === undefined ? "–" : amount(counts[label])}</Figure>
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
      <MachineRows machines={machines.filter((each) => each.state !== "stopped")} />
      {Object.values(counts).some(Boolean) && <JobTable filters={{ state: `${running},PENDING`, order: "attention" }} size={5} />}
      <h2>{t("chooseCard")}</h2>
      <CardPicker cards={cardsOnOffer()} pick={startWith} />
    </>
  );
}
