// The budgets that the operator keeps, and what runs have cost.
import { get, useAnswer } from "../api";
import { Panel, Pending, State, Table } from "../parts";
import { energyColumns } from "../parts/energy";
import { Act, CloseBudget, costs, type Input, paymentInputs, record } from "../parts/money";
import { subjectOf } from "../parts/paper";
import { UserName } from "../parts/user_name";
import { state } from "../state";
import { amount, budgetName, cost, listed, moment, siteName, span, t, type Text } from "../text";
import type { Budget, Charge, Usage } from "../types";

function budgetInputs(budget?: Budget): Record<string, Input> {
  return {
    members: { label: "members", first: budget?.members.join(", ") },
    monthly: { label: "monthly", first: budget?.monthly ?? "0", isAmount: true },
    overdraft: { label: "budgetOverdraft", first: budget?.overdraft ?? "0", isAmount: true },
  };
}

function sendBudget(path: string) {
  return (values: Record<string, string>) =>
    record(path, { ...values, members: values.members?.match(/[^\s,，、]+( \(token\))?/g) });
}

function BudgetActs(budget: Budget) {
  const { name } = budget;
  const path = `budgets/${encodeURIComponent(name)}`;
  const topUp = (values: object) => record(`${path}/entries`, values);
  return (
    <div class="row">
      <Act label="topUp" question={t("topUpFor", name)} detail="topUpHelp" inputs={paymentInputs} send={topUp} />
      <Act
        label="budgetChange"
        question={t("budgetAskChange", name)}
        inputs={budgetInputs(budget)}
        send={sendBudget(`${path}/update`)}
      />
      <CloseBudget name={name} path={path} closed={budget.closed} />
      {Number(budget.set_aside) > 0 && (
        <Act label="budgetWriteOff" detail="budgetWriteOffHelp" inputs={{}} send={() => record(`${path}/write-off`)} />
      )}
    </div>
  );
}

// Leaves out the budgets of organisations (those with ":" in the name), which have a screen of their own.
export function Budgets({ budgets, manages }: { budgets: Budget[]; manages?: boolean }) {
  const heads: Text[] = ["budget", "balance", "setAside", "remaining", "charged", "members"];
  return (
    <Table
      heads={manages ? [...heads, "rowActions"] : heads}
      rows={budgets.filter((each) => (manages || !each.closed) && !each.name.includes(":"))}
      id={(each) => each.name}
      empty="noBudget"
      cells={(each) => [
        <span>
          {each.name} {each.closed ? <State of="budget_closed" /> : each.low && <State of="budget_low" />}
        </span>,
        ...costs(each.currency, each.balance, each.set_aside, each.available, each.charged),
        listed(each.members),
        ...(manages ? [<BudgetActs {...each} />] : []),
      ]}
    />
  );
}

export function Money() {
  const isOperator = state.me!.role === "operator";
  const answer = useAnswer(isOperator ? "" : "&me=1", (whose) =>
    Promise.all([
      get<{ budgets: Budget[] }>("budgets"),
      get<Usage>(`usage?by=month,site${whose}`),
      get<{ charges: Charge[] }>(`charges?newest=1&limit=20${whose}`),
    ]),
  );
  if (!answer.value) return <Pending answer={answer} />;
  const [{ budgets }, { usage }, { charges }] = answer.value;
  const create = (
    <Act label="createBudget" inputs={{ name: { label: "name" }, ...budgetInputs() }} send={sendBudget("budgets")} />
  );
  const [used, charged] = [energyColumns(usage), energyColumns(charges)];
  return (
    <>
      {!state.me!.person && (
        <Panel title="budgets" tools={isOperator && create}>
          <Budgets budgets={budgets} manages={isOperator} />
        </Panel>
      )}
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
            subjectOf(each),
            <UserName of={each.user} />,
            each.budget.includes(":") ? budgetName(each.budget) : each.budget,
            siteName(each.host),
            moment(each.ended),
            span(each.billed_s),
            ...charged.cells(each),
            <span>
              {cost(each.booked, each.currency)}
              {each.voucher && <small>{t("labelled", t("voucherPart"), cost(each.voucher_part, each.currency))}</small>}
              {each.voucher && <small>{t("labelled", t("ownPart"), cost(each.own_part, each.currency))}</small>}
            </span>,
          ]}
        />
      </Panel>
    </>
  );
}
