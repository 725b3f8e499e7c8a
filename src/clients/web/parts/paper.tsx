// What a finance office wants on the first page of a bill or statement.
import { Figure, Panel, Table } from ".";
import { amount, cost, moment, money, t, type Text } from "../text";
import type { Schemas } from "../types";

export type Paper = Schemas["Paper"];

// A charge for a day of storage or rent has epoch 0 and ends at midnight. Show it a second earlier, within its day.
export const endOf = ({ ended, epoch }: { ended: string | null; epoch?: number }) =>
  moment(ended && epoch === 0 ? Date.parse(ended) - 1000 : ended);

// Days of storage and of rentals are charged under ids that no job has.
export const subjectOf = ({ job, epoch, rental }: { job: string; epoch?: number; rental?: string }) =>
  job === "storage" ? t("storageLine") : rental && !epoch ? t("rentalDay", rental) : job;

// A list of labelled values. Entries without a value are left out.
export function Particulars({ of }: { of: Partial<Record<Text, string | false>> }) {
  return (
    <dl class="particulars">
      {Object.entries(of).map(([label, text]) => text && <Figure label={label as Text}>{text}</Figure>)}
    </dl>
  );
}

function Pools({ pools, rounding, total, currency }: Paper) {
  const nameOf = (pool: string) => (pool === "storage" ? t("storageLine") : pool);
  const rows = [
    ...pools.map((each) => [nameOf(each.name), amount(each.runs), money(each.billed_unit_hours), each.total]),
    ...(Number(rounding) ? [[t("rounding"), "", "", rounding]] : []),
    [t("costTotal"), "", "", total],
  ];
  return (
    <Panel title="paperPools" class="pools">
      <Table
        whole
        heads={["pool", "runs", "unitHours", "amount"]}
        rows={rows}
        cells={(row) => [...row.slice(0, 3), cost(row[3], currency)]}
      />
    </Panel>
  );
}

export function FirstPage({ paper, more }: { paper: Paper; more: Partial<Record<Text, string | false>> }) {
  const { provider, customer, currency, tax, net } = paper;
  return (
    <>
      {paper.pools.length > 0 && <Pools {...paper} />}
      <Panel title="paperDetails" tools={<span class="faint">{t("paperNoInvoice")}</span>}>
        <div class="columns">
          <Particulars
            of={{
              billPayer: customer.name,
              taxNumber: customer.tax_number,
              paperNet: net && cost(net, currency),
              paperTax: tax && t("withRemark", cost(tax, currency), `${paper.tax_percent}%`),
              paperCapitals: paper.total_in_capitals,
            }}
          />
          <Particulars
            of={{
              billPayee: provider.name,
              taxNumber: provider.tax_number,
              bankName: paper.bank,
              bankAccount: paper.bank_account,
              dueDate: paper.due,
              ...more,
            }}
          />
        </div>
      </Panel>
    </>
  );
}
