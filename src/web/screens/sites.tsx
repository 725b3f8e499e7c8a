import { useState } from "preact/hooks";
import { Field, Panel, State, Table } from "../parts";
import { state } from "../state";
import { amount, money, siteName, span, t, wait } from "../text";
import type { Pool, Site } from "../types";

export function sum<T>(items: T[], of: (item: T) => number): number {
  return items.reduce((all, item) => all + of(item), 0);
}

function takesJobs(site: Site): boolean {
  return ["alive", "suspect"].includes(site.state) && !site.draining;
}

export function openPools(): Pool[] {
  return [...state.sites.values()].filter(takesJobs).flatMap((site) => site.pools);
}

export function pflops(pools: Pool[]): string {
  return (["units_free", "units"] as const)
    .map((units) => amount(sum(pools, (pool) => (pool[units] ?? 0) * pool.tflops_per_unit) / 1000, 1))
    .join(" / ");
}

export function Capacity() {
  const all = openPools();
  const cells = (model: string) => {
    const pools = all.filter((pool) => pool.model === model);
    const free = sum(pools, (pool) => pool.units_free ?? 0);
    const units = sum(pools, (pool) => pool.units);
    const soonest = Math.min(...pools.map((pool) => pool.wait_small_s ?? Infinity));
    return [
      model || t("cores"),
      <span>
        <progress aria-hidden value={free} max={units} /> {amount(free)} / {amount(units)}
      </span>,
      model && pflops(pools),
      soonest < 1e8 ? wait(soonest) : "",
      money(Math.min(...pools.map((pool) => pool.price_per_unit_hour))),
    ];
  };
  return (
    <Panel title="freeNow">
      <Table
        heads={["model", "units", "pflops", "usualWait", "priceFrom"]}
        rows={[...new Set(all.map((pool) => pool.model))].sort()}
        cells={cells}
      />
    </Panel>
  );
}

// This site, then those that are in trouble, then by region.
export function SiteTable() {
  const [part, set] = useState("");
  const key = (site: Site) => `${site.self ? 0 : site.state === "alive" ? 2 : 1} ${site.region} ${site.site}`;
  const sites = [...state.sites.values()]
    .filter((site) => `${siteName(site.site)} ${site.region}`.toLowerCase().includes(part.toLowerCase()))
    .sort((a, b) => (key(a) < key(b) ? -1 : 1));
  const cells = (site: Site) => [
    siteName(site.site),
    <State of={site.draining && site.state === "alive" ? "draining" : site.state} />,
    site.region,
    site.self ? t("thisSite") : site.rtt_s && `${amount(site.rtt_s * 1000, 1)} ms`,
    takesJobs(site) && site.pools.map((pool) => `${pool.pool} ${pool.units_free ?? "?"}/${pool.units}`).join(", "),
    !site.self && span(site.age_s),
  ];
  return (
    <Panel title="sites">
      <div class="row">
        <Field label="findSite" type="search" value={part} set={set} />
      </div>
      <Table heads={["site", "state", "region", "delay", "freeNow", "age"]} rows={sites} cells={cells} />
    </Panel>
  );
}

export function Sites() {
  return (
    <>
      <Capacity />
      <SiteTable />
    </>
  );
}
