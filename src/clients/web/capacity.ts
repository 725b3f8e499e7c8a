import { state } from "./state";
import { amount, t } from "./text";
import type { Job, Pool, Site } from "./types";

export function sum<T>(items: T[], of: (item: T) => number): number {
  return items.reduce((all, item) => all + of(item), 0);
}

export function grouped<T>(items: T[], keyOf: (item: T) => string): [string, T[]][] {
  const groups = new Map<string, T[]>();
  for (const item of items) (groups.get(keyOf(item)) ?? groups.set(keyOf(item), []).get(keyOf(item))!).push(item);
  return [...groups].sort(([a], [b]) => (a < b ? -1 : 1));
}

export function takesJobs(site: Site): boolean {
  return ["alive", "suspect"].includes(site.state) && !site.draining;
}

export function stateOf(site: Site): string {
  return site.draining && site.state === "alive" ? "draining" : site.state;
}

export function openPools(sites = [...state.sites.values()]): Pool[] {
  return sites.filter(takesJobs).flatMap((site) => site.pools);
}

// The pools in which a job can run, by site: the federation's own, and each summed pool once.
export function poolsOnOffer(): Pick<Site, "pools" | "currency">[] {
  const shown = new Set<string>();
  const isNew = ({ pool }: Pool) => !shown.has(pool) && shown.add(pool);
  const open = [...state.sites.values()].filter((site) => takesJobs(site) && !site.is_outer);
  return open.map(({ pools, summed, currency }) => ({ pools: summed?.filter(isNew) ?? pools, currency }));
}

export function reportedPools(sites?: Site[]): Pool[] {
  return openPools(sites).filter((pool) => pool.units_free !== null);
}

export function pflops(pools: Pool[]): string {
  return (["units_free", "units"] as const)
    .map((units) => amount(sum(pools, (pool) => (pool[units] ?? 0) * pool.tflops_per_unit) / 1000, 1))
    .join(" / ");
}

// Counts the sites' accelerators, or their cores if they have none. A unit is busy while a job holds it.
// Sites that take no jobs are left out. So are pools that have not reported `field`: an older release reports no use.
export function loadOf(
  sites: Site[],
  field: "units_used" | "units_free" | "units_unavailable" = "units_used",
): { count: number; units: number; text: string } {
  const open = openPools(sites);
  const accelerated = open.some((pool) => pool.accelerators_per_node > 0);
  const pools = open.filter((pool) => pool.accelerators_per_node > 0 === accelerated && typeof pool[field] === "number");
  const units = sum(pools, (pool) => pool.units);
  const count = sum(pools, (pool) => pool[field]!);
  return { count, units, text: t(accelerated ? "gpusOfAll" : "coresOfAll", amount(count), amount(units)) };
}

export function regionSum(sites: Site[]): string {
  const { units, text } = loadOf(sites);
  return t("regionSum", amount(sites.length), units > 0 ? text : "–");
}

// How many of these jobs this site has sent to `others`, and taken from them.
export function jobsBetween(others: Site[], jobs: Job[]): { sent: number; taken: number } {
  const names = new Set(others.map((site) => site.site));
  const count = (side: "host" | "origin") => jobs.filter((job) => names.has(job[side] ?? "")).length;
  return { sent: count("host"), taken: count("origin") };
}
