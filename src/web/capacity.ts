// Sums over sites and their pools.
import { state } from "./state";
import { amount, t } from "./text";
import type { Pool, Site } from "./types";

export function sum<T>(items: T[], of: (item: T) => number): number {
  return items.reduce((all, item) => all + of(item), 0);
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

export function pflops(pools: Pool[]): string {
  return (["units_free", "units"] as const)
    .map((units) => amount(sum(pools, (pool) => (pool[units] ?? 0) * pool.tflops_per_unit) / 1000, 1))
    .join(" / ");
}

// Of their accelerators, or of their cores if they have none. Nothing is free at a site that takes no jobs.
export function freeOf(sites: Site[]): { share: number; text: string } {
  const all = sites.flatMap((site) => site.pools);
  const accelerated = all.some((pool) => pool.accelerators_per_node > 0);
  const counts = (pool: Pool) => pool.accelerators_per_node > 0 === accelerated;
  const free = sum(openPools(sites).filter(counts), (pool) => pool.units_free ?? 0);
  const units = sum(all.filter(counts), (pool) => pool.units);
  return { share: free / (units || 1), text: t(accelerated ? "freeGpus" : "freeCores", amount(free), amount(units)) };
}
