// Whether lending pays: use by own people and by guests, earnings beside the cost of power, and lost bids.
import { useState } from "preact/hooks";
import { download, report, useAnswer } from "../api";
import { Choice, Figure, Panel, Pending, Table } from "../parts";
import { monthsUpTo } from "../parts/money";
import { amount, cost, estimate, siteName, t } from "../text";
import type { Schemas } from "../types";

type Report = Schemas["Lending"];
type Row = Schemas["LendingRow"];

const known = (sum: string | null | undefined, currency?: string) => (sum ? cost(sum, currency) : "–");
const lost = (row: Row) => row.bids_lost_free + row.bids_lost_busy;

function Use({ hours, percent }: { hours?: number; percent?: number | null }) {
  if (typeof percent !== "number") return <>{estimate(hours)}</>;
  return (
    <span class="meter">
      <span>{t("withRemark", estimate(hours), `${amount(percent, 1)}%`)}</span>
      <progress aria-hidden value={percent} max={100} />
    </span>
  );
}

function Totals(row: Row) {
  return (
    <dl class="cards sums">
      <Figure label="lentEarned">{known(row.earned, row.currency)}</Figure>
      <Figure label="lentPower">{known(row.power_cost, row.currency)}</Figure>
      <Figure label="lentAfterPower">{known(row.after_power, row.currency)}</Figure>
      <Figure label="bidsLost">{`${amount(lost(row))} / ${amount(lost(row) + row.bids_won)}`}</Figure>
    </dl>
  );
}

export function Lending() {
  const [wanted, want] = useState("");
  const answer = useAnswer<Report>(wanted ? `lending?from=${wanted}` : "lending");
  if (!answer.value) return <Pending answer={answer} />;
  const { from, to, totals, months, origins } = answer.value;
  const saveCsv = () => download(`lending?from=${from}&format=csv`, `lending-${from}-${to}.csv`).catch(report);
  return (
    <>
      {totals.map(Totals)}
      {totals.some((row) => !row.power_cost) && <p class="faint">{t("lentPowerUnknown")}</p>}
      <div class="row filters months">
        <Choice label="lentSince" value={wanted || from} set={want} options={monthsUpTo(to)} />
        <button onClick={saveCsv}>{t("statementCsv")}</button>
      </div>
      <Panel title="lentByMonth">
        <p class="faint">{t("lentHelp")}</p>
        <Table
          heads={["ofMonth", "pool", "lentOwn", "lentGuests", "lentEarned", "lentPower", "lentAfterPower", "bidsLost"]}
          rows={[...months].reverse()}
          cells={(row) => [
            row.month,
            row.pool,
            <Use hours={row.own_unit_hours} percent={row.own_percent} />,
            <Use hours={row.guest_unit_hours} percent={row.guest_percent} />,
            ...[row.earned, row.power_cost, row.after_power].map((sum) => known(sum, row.currency)),
            amount(lost(row)),
          ]}
        />
      </Panel>
      <Panel title="bidsByOrigin">
        <p class="faint">{t("bidsHelp")}</p>
        <Table
          heads={["origin", "bidsWon", "bidsLostFree", "bidsLostBusy"]}
          rows={origins}
          cells={(row) => [
            siteName(row.origin!),
            ...[row.bids_won, row.bids_lost_free, row.bids_lost_busy].map((count) => amount(count)),
          ]}
        />
      </Panel>
    </>
  );
}
