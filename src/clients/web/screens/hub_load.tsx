// A hub's jobs run at other sites, so its overview shows the federation's load.
import { loadOf, sum } from "../capacity";
import { useReport } from "../capacity_report";
import { Figure, Meter, Panel, Pending } from "../parts";
import { state } from "../state";
import { amount, t } from "../text";
import type { Site } from "../types";
import { Simulated, UseOverTime } from "./planning";

// 2 for a site with accelerators, 1 for one with only cores, and 0 for one without machines.
function equipmentOf(site?: Site): number {
  return Math.max(0, ...(site?.pools ?? []).map((pool) => (pool.accelerators_per_node > 0 ? 2 : 1)));
}

// A hub is a site that has less equipment than some peer. "No pools" would not do: `hansa init` gives every site cores.
export function isHub(): boolean {
  const own = equipmentOf(state.sites.get(state.me!.site));
  return [...state.sites.values()].some((site) => equipmentOf(site) > own);
}

export function HubFigures() {
  const sites = [...state.sites.values()].filter((site) => !site.is_centre && ["alive", "suspect"].includes(site.state));
  const { count, units } = loadOf(sites);
  const hasCards = sites.some((site) => site.pools.some((pool) => pool.accelerators_per_node > 0));
  const waiting = sites.flatMap((site) => site.waiting ?? []).filter((each) => (each.model !== "cpu") === hasCards);
  return (
    <>
      <Figure label="hubBusy">{units > 0 ? <Meter value={count} max={units} /> : t("planUnknown")}</Figure>
      <Figure label="hubWaiting">
        {sites.some((site) => !site.waiting) && "≥ "}
        {t(hasCards ? "planCardCount" : "planCoreCount", amount(sum(waiting, (each) => each.units)))}
      </Figure>
    </>
  );
}

export function HubDay() {
  const answer = useReport("since=24h");
  return (
    <Panel title="hubDay" tools={<a href="#/capacity">{t("planTitle")}</a>}>
      {answer.value && <Simulated {...answer.value} />}
      {answer.value ? <UseOverTime report={answer.value} measure="cards" /> : <Pending answer={answer} />}
    </Panel>
  );
}
