// Budgets, what runs have cost, and for operators the bills between sites.
import { useState } from "preact/hooks";
import { get, post, report, useAnswer } from "../api";
import { Choice, Field, Panel, Pending, State, Table } from "../parts";
import { energyColumns } from "../parts/energy";
import { refresh, state, tell } from "../state";
import { amount, cost, listed, moment, siteName, span, t, type Text } from "../text";
import { asAmount } from "../typed";
import type { Bill, Budget, Charge, Usage } from "../types";

export function Budgets({ budgets }: { budgets: Budget[] }) {
  return (
    <Table
      heads={["budget", "balance", "setAside", "remaining", "charged", "members"]}
      rows={budgets.filter((each) => !each.closed)}
      empty="noBudget"
      cells={(each) => [
        <span>
          {each.name} {each.low && <State of="budget_low" />}
        </span>,
        ...[each.balance, each.set_aside, each.available, each.charged].map((sum) => cost(sum, each.currency)),
        listed(each.members),
      ]}
    />
  );
}

// The fields of a form, by their labels. They are emptied when the site has taken the form.
function useForm() {
  const [values, setValues] = useState<Partial<Record<Text, string>>>({});
  const field = (label: Text) => ({
    label,
    value: values[label] ?? "",
    set: (value: string) => setValues((last) => ({ ...last, [label]: value })),
  });
  const send = (path: string, body: unknown) => (event: Event) => {
    event.preventDefault();
    post<{ repeated: boolean }>(path, body).then((answer) => {
      tell(t(answer.repeated ? "recordedBefore" : "recorded"));
      setValues({});
      refresh();
    }, report);
  };
  return { field, send, typed: (label: Text) => values[label]?.trim() || undefined };
}

function NewBudget() {
  const { field, send, typed } = useForm();
  const members = typed("members")?.match(/[^\s,，、]+( \(token\))?/g);
  const body = { name: typed("name"), members, monthly: asAmount(typed("monthly") ?? "") || undefined };
  return (
    <form class="row filters" onSubmit={send("budgets", body)}>
      <Field required {...field("name")} />
      <Field required {...field("members")} />
      <Field {...field("monthly")} />
      <button>{t("createBudget")}</button>
    </form>
  );
}

function TopUp({ names }: { names: string[] }) {
  const { field, send, typed } = useForm();
  const name = typed("budget") ?? names[0];
  const body = { amount: asAmount(typed("amount") ?? ""), reference: typed("reference") };
  return (
    <form class="row filters" onSubmit={send(`budgets/${encodeURIComponent(name)}/entries`, body)}>
      <Choice {...field("budget")} value={name} options={names.map((each) => [each, each])} />
      <Field required {...field("amount")} />
      <Field required {...field("reference")} />
      <button>{t("topUp")}</button>
    </form>
  );
}

function Bills({ bills }: { bills: Bill[] }) {
  return (
    <Panel title="bills">
      <Table
        heads={["name", "amount", "objected", "paid", "signedBy"]}
        rows={[...bills].reverse()}
        cells={(bill) => [
          bill.id,
          ...[bill.total, bill.objected, bill.paid].map((sum) => cost(sum, bill.currency)),
          listed([bill.host_owner.signed_at && bill.host, bill.origin_owner.signed_at && bill.origin].map(siteName).filter(Boolean)),
        ]}
      />
    </Panel>
  );
}

export function Money() {
  const isOperator = state.me!.role === "operator";
  const answer = useAnswer(isOperator ? "" : "&me=1", (whose) =>
    Promise.all([
      get<{ budgets: Budget[] }>("budgets"),
      get<Usage>(`usage?by=month,site${whose}`),
      get<{ charges: Charge[] }>(`charges?newest=1&limit=20${whose}`),
      isOperator ? get<{ bills: Bill[] }>("bills") : null,
    ]),
  );
  if (!answer.value) return <Pending answer={answer} />;
  const [{ budgets }, { usage }, { charges }, billed] = answer.value;
  const open = budgets.filter((each) => !each.closed).map((each) => each.name);
  const [used, charged] = [energyColumns(usage), energyColumns(charges)];
  return (
    <>
      <Panel title="budgets">
        <Budgets budgets={budgets} />
        {isOperator && open.length > 0 && <TopUp names={open} />}
        {isOperator && <NewBudget />}
      </Panel>
      <Panel title="usage">
        <Table
          heads={["ofMonth", "origin", "host", "runs", ...used.heads, "amount"]}
          rows={[...usage].reverse()}
          cells={(sum) => [
            sum.month,
            siteName(sum.origin),
            siteName(sum.host),
            amount(sum.runs),
            ...used.cells(sum),
            cost(sum.amount, sum.currency),
          ]}
        />
      </Panel>
      <Panel title="latestCharges">
        <Table
          heads={["job", "user", "budget", "host", "endTime", "billedTime", ...charged.heads, "amount"]}
          rows={charges}
          cells={(each) => [
            each.job,
            each.user,
            each.budget,
            siteName(each.host),
            moment(each.ended),
            span(each.billed_s),
            ...charged.cells(each),
            cost(each.booked, each.currency),
          ]}
        />
      </Panel>
      {billed && <Bills bills={billed.bills} />}
    </>
  );
}
