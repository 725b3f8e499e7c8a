// An organisation's statement and usage of one month.
import { useState } from "preact/hooks";
import { download, report, useAnswer } from "../api";
import type { Spending, Statement } from "../money";
import { Choice, Panel, Pending, Table } from "../parts";
import { loanText } from "../parts/lending";
import { Act, costs, monthsUpTo, record, Sums } from "../parts/money";
import { endOf, FirstPage, subjectOf } from "../parts/paper";
import { state } from "../state";
import { amount, budgetName, cents, cost, estimate, moment, money, priced, siteName, t, type Text } from "../text";

// The organisation's own part is the rounded cost minus the rounded voucher part, so that each line adds up.
function Charges({ charges, charges_left_out, currency }: Statement) {
  return (
    <Panel title="chargeLines">
      <Table
        whole
        heads={["job", "member", "budget", "host", "endTime", "cost", "voucherPart", "ownPart"]}
        rows={charges}
        cells={(each) => [
          <span>
            {subjectOf(each)}
            <small>{each.corrects ? t("labelled", t("billCorrection"), each.text) : each.name}</small>
            {each.reclaimable && <small>{loanText(each.reclaimable)}</small>}
            {each.late && <small>{t("statementLate", each.month!)}</small>}
          </span>,
          each.member,
          budgetName(each.budget),
          siteName(each.host),
          endOf(each),
          ...[cents(each.booked), cents(each.voucher_part), cents(each.booked) - cents(each.voucher_part)].map((part) =>
            priced(money(part / 100), currency),
          ),
        ]}
      />
      {charges_left_out > 0 && <p class="faint">{t("chargesLeftOut", amount(charges_left_out))}</p>}
    </Panel>
  );
}

function Use({ budgets, members, hosts, currency }: Statement) {
  const table = (head: Text, rows: Spending[], nameOf: (name: string) => string) => (
    <Table
      whole
      heads={[head, "runs", "unitHours", "cost", "voucherPart", "ownPart"]}
      rows={rows}
      cells={(each) => [
        nameOf(each.name),
        amount(each.runs),
        estimate(each.billed_unit_hours),
        ...costs(currency, each.total, each.voucher_total, each.own_total),
      ]}
    />
  );
  return (
    <Panel title="usage" class="aligned">
      {table("budget", budgets, budgetName)}
      {table("member", members, String)}
      {table("host", hosts, siteName)}
    </Panel>
  );
}

function Transfers({ entries, moves, currency }: Statement) {
  return (
    <Panel title="transfers">
      <Table
        whole
        heads={["time", "details", "amount"]}
        rows={[...entries, ...moves].sort((a, b) => a.at.localeCompare(b.at))}
        cells={(each) => [
          moment(each.at),
          each.from
            ? `${budgetName(each.from)} → ${budgetName(each.to!)}`
            : t("labelled", t("reference"), each.reference),
          cost(each.amount, currency),
        ]}
      />
    </Panel>
  );
}

export function StatementScreen({ id }: { id: string }) {
  const [wanted, want] = useState("");
  const path = `organisations/${id}/statement`;
  const answer = useAnswer<Statement>(wanted ? `${path}?month=${wanted}` : path);
  if (!answer.value) return <Pending answer={answer} />;
  const all = answer.value;
  const rounding = (cents(all.closing) - cents(all.opening) - cents(all.topped_up) + cents(all.own_total)) / 100;
  const saveCsv = () =>
    download(`${path}?month=${all.month}&format=csv`, `statement-${id}-${all.month}.csv`).catch(report);
  return (
    <>
      <div class="heading">
        <h2>
          {all.name}
          <small>
            {t(
              all.month === all.this_month ? "statementSoFar" : "statementOf",
              all.month,
              all.issuer || state.me!.title || state.me!.site,
            )}
          </small>
        </h2>
      </div>
      <Sums
        of={{ costTotal: all.total, voucherPart: all.voucher_total, ownPart: all.own_total }}
        currency={all.currency}
      />
      <Sums
        of={{
          openingBalance: all.opening,
          toppedUp: all.topped_up,
          ...(rounding !== 0 && { rounding }),
          closingBalance: all.closing,
        }}
        currency={all.currency}
      />
      <div class="row filters months unprinted">
        <Choice label="ofMonth" value={wanted || all.month} set={want} options={monthsUpTo(all.this_month)} />
        {state.me!.role === "operator" && !all.closed && all.month < all.this_month && (
          <Act
            label="statementClose"
            detail="statementCloseHelp"
            inputs={{}}
            send={() => record(`${path}/close`, { month: all.month })}
          />
        )}
        <button onClick={saveCsv}>{t("statementCsv")}</button>
        <button onClick={() => print()}>{t("statementPrint")}</button>
      </div>
      <p class="faint unprinted">
        {t("statementExact", all.opening, all.topped_up, all.own_sum, priced(all.closing, all.currency))}
      </p>
      {all.closed && <p>{t("statementClosed", moment(all.closed))}</p>}
      {all.other_currencies?.map((each) => <p>{t("statementOther", cost(each.total, each.name))}</p>)}
      <FirstPage paper={all.paper!} more={cents(all.closing) >= 0 ? { dueDate: t("dueNothing") } : {}} />
      {all.charges.length > 0 && <Use {...all} />}
      <Transfers {...all} />
      <Charges {...all} />
    </>
  );
}

export function MyStatement() {
  return <StatementScreen id={state.me!.organisation!.id} />;
}
