// The bills between this site and others: closing, signing, objections, corrections and payments.
import { useEffect, useState } from "preact/hooks";
import { change, get, report, save, useAnswer } from "../api";
import { Pages, pageSize, Panel, Pending, Table } from "../parts";
import { Guarded } from "../parts/guarded";
import { loanText } from "../parts/lending";
import { Act, amountInput, costs, paymentInputs, record, Sums } from "../parts/money";
import { endOf, FirstPage, type Paper, subjectOf } from "../parts/paper";
import { state, tellDone } from "../state";
import { cents, cost, listed, moment, money, priced, siteName, span, t } from "../text";
import type { Bill, BillAct, BillList, Charge } from "../types";

const isHost = (bill: Bill) => bill.host === state.me!.site;
const isWriter = (bill: Bill) => isHost(bill) || bill.one_sided;
const hasSigned = (bill: Bill) => Boolean((isHost(bill) ? bill.host_owner : bill.origin_owner).signed_at);

function signers(bill: Bill): string {
  const sites = [bill.host_owner.signed_at && bill.host, bill.origin_owner.signed_at && bill.origin];
  return listed(sites.map(siteName).filter(Boolean)) || "–";
}

// To close bills "until now", send a future time: the site replaces it with the present by its own clock.
async function closeBills({ until, ...rest }: Record<string, string>) {
  const { bills } = await change<BillList>("POST", "bills", { ...rest, until_ms: until && Date.now() + 86_400_000 });
  tellDone(t(bills.length > 0 ? "billsClosed" : "billsNothing", bills.length));
}

async function chargesOf(bill: Bill) {
  const charges: Charge[] = [];
  while (bill.first + charges.length <= bill.last)
    charges.push(
      ...(await get<{ charges: Charge[] }>(`bills/${bill.id}/charges?signed=1&cursor=${bill.first + charges.length}`))
        .charges,
    );
  return charges;
}

async function exportBill(bill: Bill) {
  const charges = await chargesOf(bill);
  save(new Blob([JSON.stringify({ bill, charges }, null, 1)]), `${bill.id}.json`);
}

function BillActs({ bill }: { bill: Bill }) {
  return (
    <div class="row">
      {!hasSigned(bill) && (
        <Guarded
          label={t("billSign")}
          question={t("billAskSign", bill.id, cost(bill.total, bill.currency))}
          detail={t("billSignHelp")}
          class="primary"
          run={() => record(`bills/${bill.id}/sign`)}
        />
      )}
      {isWriter(bill) && (
        <Act
          label="billPay"
          question={t("labelled", t("billPay"), bill.id)}
          detail="topUpHelp"
          inputs={{ ...paymentInputs, amount: { ...amountInput, first: bill.open } }}
          send={(values) => record(`bills/${bill.id}/payments`, values)}
        />
      )}
    </div>
  );
}

function Unbilled({ lists }: BillList) {
  const peers = new Set(lists.flatMap((each) => [each.host, each.origin]).filter((site) => site !== state.me!.site));
  const close = (
    <Act
      label="billsClose"
      detail="billsCloseHelp"
      inputs={{
        site: {
          label: "site",
          options: [["", t("billsEverySite")], ...[...peers].map((site) => [site, siteName(site)])],
        },
        until: {
          label: "billsUntil",
          options: [
            ["", t("billsLastMonth")],
            ["now", t("billsNow")],
          ],
        },
        contract: { label: "billContract", optional: true },
      }}
      send={closeBills}
    />
  );
  return (
    <Panel title="billsUnbilled" tools={close}>
      <Table
        heads={["billPayee", "billPayer", "amount"]}
        rows={lists.filter((each) => Number(each.unbilled) !== 0)}
        cells={(each) => [siteName(each.host), siteName(each.origin), cost(each.unbilled, each.currency)]}
      />
    </Panel>
  );
}

export function Bills() {
  const answer = useAnswer<BillList>("bills");
  if (!answer.value) return <Pending answer={answer} />;
  return (
    <>
      <Unbilled {...answer.value} />
      <Panel title="billsOfSites">
        <Table
          heads={["name", "billPayer", "amount", "objected", "paid", "dueDate", "signedBy", "rowActions"]}
          rows={[...answer.value.bills].reverse()}
          id={(bill) => bill.id}
          cells={(bill) => [
            <a href={`#/bills/${bill.id}`}>{bill.id}</a>,
            siteName(bill.origin),
            ...costs(bill.currency, bill.total, bill.objected, bill.paid),
            bill.due,
            signers(bill),
            <BillActs bill={bill} />,
          ]}
        />
      </Panel>
    </>
  );
}

function ChargeAct({ bill, charge }: { bill: Bill; charge: Charge }) {
  const reason = { label: "why" } as const;
  const act = (label: "billCorrect" | "billObject", path: string) => ({
    label,
    question: t("labelled", t(label), subjectOf(charge)),
    send: (values: object) => record(`bills/${bill.id}/${path}`, { ...values, charge: charge.number }),
  });
  if (isWriter(bill))
    return (
      <Act {...act("billCorrect", "corrections")} detail="billCorrectHelp" inputs={{ amount: amountInput, reason }} />
    );
  const isSettled = hasSigned(bill) || bill.objections.some((each) => each.charge === charge.number);
  return isSettled ? null : <Act {...act("billObject", "objections")} detail="billObjectHelp" inputs={{ reason }} />;
}

function BillCharges({ bill, all }: { bill: Bill; all?: Charge[] }) {
  const [offset, go] = useState(0);
  const answer = useAnswer<{ charges: Charge[] }>(
    `bills/${bill.id}/charges?limit=${pageSize}&cursor=${bill.first + offset}`,
  );
  if (!answer.value) return <Pending answer={answer} />;
  return (
    <Panel
      title="chargeLines"
      class="with-acts"
      tools={<button onClick={() => exportBill(bill).catch(report)}>{t("billExport")}</button>}
    >
      <Table
        whole
        heads={["job", "chargeNumber", "endTime", "billedTime", "amount", "rowActions"]}
        rows={all ?? answer.value.charges}
        id={(each) => String(each.number)}
        cells={(each) => [
          <span>
            {subjectOf(each)}
            {each.reclaimable && <small>{loanText(each.reclaimable)}</small>}
          </span>,
          each.number,
          endOf(each),
          each.corrects ? t("labelled", t("billCorrection"), each.text) : span(each.billed_s),
          priced(money(cents(each.amount) / 100), bill.currency),
          <ChargeAct bill={bill} charge={each} />,
        ]}
      />
      {!all && <Pages total={bill.last - bill.first + 1} offset={offset} go={go} />}
    </Panel>
  );
}

// The site reads every charge to make the bill's first page, so ask again only when the bill gets a signature.
function BillPaper({ bill }: { bill: Bill }) {
  const [paper, setPaper] = useState<Paper>();
  useEffect(() => void get<Paper>(`bills/${bill.id}/paper`).then(setPaper, report), [bill.id, signers(bill)]);
  const atIssuer = new Date(Date.parse(bill.closed!) + bill.utc_offset_minutes! * 60_000);
  const more = { paperIssued: atIssuer.toJSON()?.slice(0, 10), paperContract: bill.contract };
  return paper ? <FirstPage paper={paper} more={more} /> : null;
}

export function BillScreen({ id }: { id: string }) {
  const answer = useAnswer<Bill>(`bills/${id}`);
  const bill = answer.value;
  const [toPrint, setToPrint] = useState<Charge[]>();
  useEffect(() => setToPrint(undefined), [id]);
  useEffect(() => toPrint && print(), [toPrint]);
  if (bill?.id !== id) return <Pending answer={answer} />;
  const acts = (title: "billObjections" | "billPayments", rows: BillAct[]) =>
    rows.length > 0 && (
      <Panel title={title}>
        <Table
          heads={["time", "details", "amount"]}
          rows={rows}
          cells={(act) => [
            moment(act.at),
            act.charge ? t("aboutCharge", act.charge, act.text) : act.text,
            cost(act.amount, bill.currency),
          ]}
        />
      </Panel>
    );
  return (
    <>
      <h2>{t("paperBill", bill.month)}</h2>
      <div class="heading">
        <p>
          {t(
            "billParties",
            bill.host_owner.legal_name || siteName(bill.host),
            bill.origin_owner.legal_name || siteName(bill.origin),
          )}
          <small>{t("labelled", t("signedBy"), signers(bill))}</small>
        </p>
        <div class="row">
          <button onClick={() => chargesOf(bill).then(setToPrint, report)}>{t("statementPrint")}</button>
          <BillActs bill={bill} />
        </div>
      </div>
      <Sums
        of={{ costTotal: bill.total, objected: bill.objected, paid: bill.paid, billOpen: bill.open }}
        currency={bill.currency}
      />
      <BillPaper bill={bill} />
      {acts("billObjections", bill.objections)}
      {acts("billPayments", bill.payments)}
      <BillCharges key={id} bill={bill} all={toPrint} />
    </>
  );
}
