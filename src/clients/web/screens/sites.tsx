// The screen of free capacity, by model and by site.
import { useState } from "preact/hooks";
import { openPools, pflops, reportedPools, stateOf, takesJobs } from "../capacity";
import { Field, Panel, State, Table } from "../parts";
import { PoolUse } from "../parts/pool_use";
import { state } from "../state";
import { amount, listed, regionName, siteName, span, t, unitPrice, wait } from "../text";
import type { Pool, Site } from "../types";
import { OtherRegions, PassedRuns } from "./centres";
import { Federation } from "./federation";

// The lowest price of the model in each currency.
function lowestPrices(model: string): string {
  const lowest = new Map<string, number>();
  for (const site of state.sites.values()) {
    const { currency } = site;
    for (const pool of openPools([site]).filter((each) => each.model === model))
      lowest.set(currency, Math.min(pool.price_per_unit_hour, lowest.get(currency) ?? Infinity));
  }
  return listed([...lowest].map(([currency, price]) => unitPrice(price, currency)));
}

export function Capacity() {
  const all = reportedPools();
  const cells = (model: string) => {
    const pools = all.filter((pool) => pool.model === model);
    const soonest = Math.min(...pools.map((pool) => pool.wait_small_s ?? Infinity));
    return [
      model || t("cores"),
      <PoolUse pools={pools} />,
      model && pflops(pools),
      soonest < 1e8 ? wait(soonest) : "",
      lowestPrices(model),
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

function busyOfAll({ pool, units, units_used }: Pool): string {
  return `${pool}\u00a0${units_used ?? "?"}/${units}`;
}

// Lists this site first, then the sites that are not alive, then the others by region.
export function SiteTable() {
  const [part, set] = useState("");
  const key = (site: Site) => `${site.self ? 0 : site.state === "alive" ? 2 : 1} ${site.region} ${site.site}`;
  const sites = [...state.sites.values()]
    .filter((site) => `${site.site} ${site.title} ${site.region} ${regionName(site.region)}`.toLowerCase().includes(part.toLowerCase()))
    .sort((a, b) => (key(a) < key(b) ? -1 : 1));
  const cells = (site: Site) => [
    <span>
      <a href={`#/sites/${site.site}`}>{siteName(site.site)}</a>
      <small>{siteName(site.site) === site.site ? site.title : site.site}</small>
    </span>,
    <State of={stateOf(site)} />,
    <span>
      {regionName(site.region)}
      {state.regionTitles.has(site.region) && <small>{site.region}</small>}
    </span>,
    site.self ? t("thisSite") : site.rtt_s && t("milliseconds", amount(site.rtt_s * 1000, 1)),
    site.is_centre ? t("centre") : takesJobs(site) && listed(site.pools.map(busyOfAll)),
    !site.self && span(site.age_s),
  ];
  return (
    <Panel title="allSites" tools={<Field label="findSite" type="search" value={part} set={set} />}>
      <Table heads={["site", "state", "region", "delay", "units", "age"]} rows={sites} cells={cells} />
    </Panel>
  );
}

export function Sites() {
  return (
    <>
      <Federation />
      <Capacity />
      <OtherRegions />
      <PassedRuns />
      <SiteTable />
    </>
  );
}
