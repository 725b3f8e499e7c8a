// A bar for each model, the busiest first. One sum would hide that a model is full while another is idle.
import { grouped, sum } from "../capacity";
import { modelOf } from "../capacity_report";
import { Panel } from "../parts";
import { PoolUse } from "../parts/pool_use";
import { amount, t, type Text } from "../text";
import type { Pool, Site } from "../types";

function busyShare(pools: Pool[]): number {
  const known = pools.filter((pool) => typeof pool.units_used === "number");
  return sum(known, (pool) => pool.units_used!) / (sum(known, (pool) => pool.units) || 1);
}

export function ModelBars({ title, pools, waiting = [] }: { title: Text; pools: Pool[]; waiting?: Site["waiting"] }) {
  const counted = (pool: Pool) => (pool.accelerators_per_node > 0 ? pool.model || "other" : "cpu");
  const models = grouped(pools.filter((pool) => pool.units > 0), counted).sort(([, a], [, b]) => busyShare(b) - busyShare(a));
  const waitingFor = (model: string) => sum(waiting ?? [], (each) => (each.model === model ? each.units : 0));
  // Jobs also wait for any model, and for one whose sites are down.
  for (const { model } of waiting ?? []) {
    if (!models.some(([name]) => name === model)) models.push([model, []]);
  }
  if (models.length === 0) return null;
  return (
    <Panel title={title}>
      <dl class="model-bars">
        {models.map(([model, all]) => (
          <div>
            <dt>{modelOf({ model })}</dt>
            <dd>
              {all.length > 0 && <PoolUse pools={all} />}
              {waitingFor(model) > 0 && <small>{t("unitsWaiting", amount(waitingFor(model)))}</small>}
            </dd>
          </div>
        ))}
      </dl>
    </Panel>
  );
}
