// What this site's machines earned in a month, and what its users spent at other sites.
import { useState } from "preact/hooks";
import { get, useAnswer } from "../api";
import { Choice, Panel, Pending, Table } from "../parts";
import { monthsUpTo, Sums } from "../parts/money";
import { state } from "../state";
import { amount, cost, estimate, siteName, type Text } from "../text";
import type { Organisation, Usage } from "../types";
import { Sales } from "./selling";

type Sum = Usage["usage"][number];

const total = (sums: Sum[], field: "amount" | "runs" | "billed_unit_hours" = "amount") =>
  sums.reduce((sum, each) => sum + Number(each[field]), 0);

// A table of sums by name, the largest first. Each currency gets its own row.
function Ranking(props: { title: Text; head: Text; sums: Sum[]; nameOf: (sum: Sum) => string }) {
  const groups = new Map<string, Sum[]>();
  for (const sum of props.sums) {
    const key = `${props.nameOf(sum)}\n${sum.currency}`;
    groups.set(key, [...(groups.get(key) ?? []), sum]);
  }
  return (
    <Panel title={props.title} class="aligned">
      <Table
        heads={[props.head, "runs", "unitHours", "amount"]}
        rows={[...groups.values()].sort((a, b) => a[0].currency.localeCompare(b[0].currency) || total(b) - total(a))}
        cells={(sums) => [
          props.nameOf(sums[0]),
          amount(total(sums, "runs")),
          estimate(total(sums, "billed_unit_hours")),
          cost(total(sums).toFixed(2), sums[0].currency),
        ]}
      />
    </Panel>
  );
}

async function askMonth(wanted: string) {
  const month = wanted || (await get<Usage>("usage?by=month")).this_month;
  const named = state.me!.platform ? await get<{ organisations: Organisation[] }>("organisations") : null;
  const names = new Map(named?.organisations.map(({ id, name }) => [id, name]));
  return { month, names, ...(await get<Usage>(`usage?by=site,budget,pool&month=${month}`)) };
}

export function Earnings() {
  const [wanted, want] = useState("");
  const answer = useAnswer(wanted, askMonth);
  if (!answer.value) return <Pending answer={answer} />;
  const { month, this_month, names } = answer.value;
  const usage = answer.value.usage.filter((sum) => sum.runs > 0 || Number(sum.amount) !== 0); // drop storage
  const { site } = state.me!;
  const [here, away] = [usage.filter((sum) => sum.host === site), usage.filter((sum) => sum.host !== site)];
  const guests = usage.filter((sum) => sum.origin !== site);
  const paid = answer.value.usage
    .filter((sum) => sum.origin === site)
    .map((sum) => ({ ...sum, amount: String(Number(sum.amount) + Number(sum.margin ?? 0)) }));
  const figures = (currency: string) => {
    const of = (sums: Sum[]) => total(sums.filter((sum) => sum.currency === currency));
    const atHome = here.filter((sum) => sum.origin === site);
    return (
      <Sums of={{ earnedFromSites: of(guests), earnedAtHome: of(atHome), spentAway: of(away) }} currency={currency} />
    );
  };
  const payer = ({ budget }: Sum) => names.get(budget.substring(0, budget.indexOf(":"))) ?? (budget || "–");
  return (
    <>
      <div class="row">
        <Choice label="ofMonth" value={wanted || month} set={want} options={monthsUpTo(this_month)} />
      </div>
      {[...new Set(usage.map((sum) => sum.currency))].map(figures)}
      {state.me!.platform && <Sales month={month} />}
      <Ranking title="earnedByPool" head="pool" sums={here} nameOf={(sum) => sum.pool} />
      <Ranking title="earnedFromSites" head="origin" sums={guests} nameOf={(sum) => siteName(sum.origin)} />
      <Ranking title="spentAway" head="host" sums={away} nameOf={(sum) => siteName(sum.host)} />
      <Ranking title="usedByPayer" head="billPayer" sums={paid} nameOf={payer} />
    </>
  );
}
