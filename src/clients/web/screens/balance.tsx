// An organisation's balance, the budgets into which its administrator divides it, and its vouchers.
import { useRef, useState } from "preact/hooks";
import { useAnswer } from "../api";
import type { Balance, OwnBudget } from "../money";
import { Panel, Pending, State, Table } from "../parts";
import { Act, amountInput, CloseBudget, costs, record, Sums } from "../parts/money";
import { HowToTopUp } from "../parts/top_up";
import { state } from "../state";
import { budgetName, cost, listed, t, type Text, unitPrice } from "../text";
import type { OrgMember } from "../types";
import { AddVoucher, ForTheCity, VoucherTable } from "./vouchers";

// Makes a budget, or changes the members of one.
function BudgetForm({ path, people, budget }: { path: string; people: OrgMember[]; budget?: OwnBudget }) {
  const [picked, pick] = useState<string[]>();
  const members = picked ?? budget?.members ?? [];
  const choices = people.map((each) => [each.user, each.name]);
  if (budget?.name === "main") choices.unshift(["*", t("budgetOthers")]);
  const toggle = (user: string) =>
    pick(members.includes(user) ? members.filter((each) => each !== user) : [...members, user]);
  return (
    <Act
      label={budget ? "budgetMembers" : "createBudget"}
      question={budget && t("budgetAskChange", budgetName(budget.name))}
      detail="budgetMembersHelp"
      inputs={budget ? {} : { name: { label: "name" } }}
      send={(values) => record(path, { ...values, members }).then(() => pick(undefined))}
    >
      {choices.map(([user, name]) => (
        <label class="pick">
          <input type="checkbox" checked={members.includes(user)} onChange={() => toggle(user)} />
          {name}
        </label>
      ))}
    </Act>
  );
}

// Moves money between budgets. The reference is reused until the site has answered, so that a retry is booked once.
function Move({ path, budgets }: { path: string; budgets: OwnBudget[] }) {
  const reference = useRef("");
  const options = budgets.map(({ name, available, currency }) => [
    name,
    t("withRemark", budgetName(name), cost(available, currency)),
  ]);
  const send = async (values: object) => {
    reference.current ||= crypto.getRandomValues(new BigUint64Array(1))[0].toString();
    await record(path, { ...values, reference: reference.current });
    reference.current = "";
  };
  return (
    <Act
      label="moveMoney"
      class="primary"
      inputs={{
        from: { label: "moveFrom", options },
        to: { label: "moveTo", options, first: budgets[1].name },
        amount: amountInput,
      }}
      send={send}
    />
  );
}

function OwnBudgets({ path, budgets, manages }: { path: string; budgets: OwnBudget[]; manages: boolean }) {
  const people = useAnswer<{ members: OrgMember[] }>(manages ? `${path}/members` : null).value?.members ?? [];
  const heads: Text[] = ["budget", "balance", "setAside", "moneyAvailable", "members"];
  const acts = (budget: OwnBudget, own = `${path}/budgets/${encodeURIComponent(budget.name)}`) => (
    <div class="row">
      <BudgetForm path={`${own}/update`} people={people} budget={budget} />
      {(budget.name !== "main" || budget.closed) && (
        <CloseBudget name={budgetName(budget.name)} path={own} closed={budget.closed} />
      )}
    </div>
  );
  const tools = (
    <div class="row">
      <BudgetForm path={`${path}/budgets`} people={people} />
      {budgets.length > 1 && <Move path={`${path}/moves`} budgets={budgets} />}
    </div>
  );
  return (
    <Panel title="budgets" tools={manages && tools}>
      <Table
        heads={manages ? [...heads, "rowActions"] : heads}
        rows={budgets}
        id={(each) => each.name}
        empty="budgetNoneYours"
        cells={(each) => [
          <span>
            {budgetName(each.name)} {each.closed ? <State of="budget_closed" /> : each.low && <State of="budget_low" />}
          </span>,
          ...costs(each.currency, each.balance, each.set_aside, each.available),
          listed(each.member_names.map((name, i) => (each.members[i] === "*" ? t("budgetOthers") : name))),
          ...(manages ? [acts(each)] : []),
        ]}
      />
    </Panel>
  );
}

function SetAside({ budgets }: { budgets: OwnBudget[] }) {
  const rows = budgets.flatMap((budget) => (budget.holders ?? []).map((run) => ({ ...run, budget })));
  if (rows.length === 0) return null;
  return (
    <Panel title="setAsideFor">
      <Table
        heads={["job", "member", "budget", "setAside"]}
        rows={rows}
        id={(each) => `${each.job} ${each.epoch}`}
        cells={({ job, member, budget, held }) => [
          <a href={`#/jobs/${job}`}>{job}</a>,
          member,
          budgetName(budget.name),
          ...costs(budget.currency, held),
        ]}
      />
    </Panel>
  );
}

export function BalanceScreen({ id }: { id: string }) {
  const path = `organisations/${id}`;
  const answer = useAnswer<Balance>(`${path}/balance`);
  if (!answer.value || answer.value.organisation !== id) return <Pending answer={answer} />;
  const { name, balance, set_aside, available, currency, budgets, vouchers, origin_key, storage } = answer.value;
  const role = state.me!.organisation?.role;
  return (
    <>
      {!role && <h2>{name}</h2>}
      <Sums of={{ balance, setAside: set_aside, moneyAvailable: available }} currency={currency} />
      {role && <p class="faint">{t(role === "member" ? "balanceOfMember" : "balanceHelp", id)}</p>}
      {role === "administrator" && <HowToTopUp id={id} />}
      {storage && (
        <p class="faint">
          {t("storagePrice", unitPrice(Number(storage.price_per_gib_day), currency), Number(storage.free_gib))}
        </p>
      )}
      {Number(storage?.owed) > 0 && <p class="band warning">{t("storageOwed", cost(storage!.owed, currency))}</p>}
      <OwnBudgets path={path} budgets={budgets} manages={role !== "member"} />
      <SetAside budgets={budgets} />
      <Panel title="vouchers" tools={role !== "member" && <AddVoucher />}>
        <VoucherTable vouchers={vouchers} />
        {role !== "member" && <ForTheCity origin={origin_key} organisation={id} />}
      </Panel>
    </>
  );
}

export function MyBalance() {
  return <BalanceScreen id={state.me!.organisation!.id} />;
}
