// The terms of a reclaimable run, and the operator's order that ends such runs.
import { change } from "../api";
import { tellDone } from "../state";
import { amount, moment, span, t } from "../text";
import type { Bid, Reply, Site } from "../types";
import { Act } from "./money";

export function loanText(loan: NonNullable<Bid["reclaimable"]>): string {
  return t("loanTerms", span(loan.notice_s), span(loan.least_run_s));
}

export function Reclaim({ site }: { site: Site }) {
  const lent = site.pools.filter((pool) => pool.units_reclaimable);
  if (lent.length === 0) return null;
  const options = lent.map(({ pool, units_reclaimable }) => [pool, t("withRemark", pool, amount(units_reclaimable!))]);
  const send = async (order: Record<string, string>) => {
    const { runs, free_at } = await change<Reply<"reclaim_pool">>("POST", "site/reclaim", order);
    tellDone(t("reclaimOrdered", amount(runs), moment(free_at)));
  };
  const inputs = { pool: { label: "pool" as const, options } };
  return <Act label="reclaim" question={t("confirmReclaim")} detail="reclaimHelp" inputs={inputs} send={send} />;
}
