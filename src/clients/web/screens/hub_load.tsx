// A hub's jobs run at other sites, so its overview shows the federation's load.
import { openPools, sum } from "../capacity";
import { useReport, zoneName } from "../capacity_report";
import { Figure, Panel, Pending } from "../parts";
import { SupplyChart } from "../parts/timeline";
import { state } from "../state";
import { amount, t } from "../text";
import type { Site } from "../types";
import { ModelBars } from "./model_bars";
import { Simulated } from "./planning";

// 2 for a site with accelerators, 1 for one with only cores, and 0 for one without machines.
function equipmentOf(site?: Site): number {
  return Math.max(0, ...(site?.pools ?? []).map((pool) => (pool.accelerators_per_node > 0 ? 2 : 1)));
}

// A hub is a site that has less equipment than some peer. "No pools" would not do: `hansa init` gives every site cores.
export function isHub(): boolean {
  const own = equipmentOf(state.sites.get(state.me!.site));
  return [...state.sites.values()].some((site) => equipmentOf(site) > own);
}

// The federation's pools and waiting work: of accelerators, or of cores if it has none.
function federationLoad() {
  const sites = [...state.sites.values()].filter((site) => !site.is_centre && ["alive", "suspect"].includes(site.state));
  const hasCards = sites.some((site) => site.pools.some((pool) => pool.accelerators_per_node > 0));
  const pools = openPools(sites).filter((pool) => pool.accelerators_per_node > 0 === hasCards);
  const waiting = sites.flatMap((site) => site.waiting ?? []).filter((each) => (each.model !== "cpu") === hasCards);
  return { hasCards, pools, waiting, knowsWaiting: sites.every((site) => site.waiting) };
}

export function HubBars() {
  const { pools, waiting } = federationLoad();
  return <ModelBars title="hubBusy" pools={pools} waiting={waiting} />;
}

export function HubWaiting() {
  const { hasCards, waiting, knowsWaiting } = federationLoad();
  return (
    <Figure label="hubWaiting">
      {!knowsWaiting && "≥ "}
      {t(hasCards ? "planCardCount" : "planCoreCount", amount(sum(waiting, (each) => each.units)))}
    </Figure>
  );
}

// The overview shows all times in the reader's zone, as its table of events does.
export function ReadersZone() {
  return <small>{t("timesIn", zoneName())}</small>;
}

export function HubDay() {
  const answer = useReport("since=24h");
  const tools = (
    <span class="row">
      <ReadersZone />
      <a href="#/capacity">{t("planTitle")}</a>
    </span>
  );
  return (
    <Panel title="hubDay" tools={tools}>
      {answer.value && <Simulated {...answer.value} />}
      {answer.value ? <SupplyChart report={answer.value} zone={undefined} measure="cards" /> : <Pending answer={answer} />}
    </Panel>
  );
}
