// For the operator: each organisation's balance, and the payments that it makes.
import { get, useAnswer } from "../api";
import { Panel, Pending, Table } from "../parts";
import { Act, paymentInputs, record } from "../parts/money";
import { TopUpRequests } from "../parts/top_up";
import { money, priced, t } from "../text";
import type { Budget, Organisation } from "../types";

export function Funds() {
  const answer = useAnswer("", () =>
    Promise.all([
      get<{ organisations: Organisation[] }>("organisations"),
      get<{ currency: string; budgets: Budget[] }>("budgets"),
    ]),
  );
  if (!answer.value) return <Pending answer={answer} />;
  const [{ organisations }, { currency, budgets }] = answer.value;
  const sumsOf = (id: string) => {
    const own = budgets.filter((each) => each.name.startsWith(`${id}:`));
    const fields = ["balance", "set_aside", "charged"] as const;
    return fields.map((field) => priced(money(own.reduce((sum, each) => sum + Number(each[field]), 0)), currency));
  };
  return (
    <>
      <TopUpRequests organisations={organisations} />
      <Panel title="fundsOfAll">
        <Table
          heads={["customer", "balance", "setAside", "charged", "rowActions"]}
          rows={organisations.filter((each) => ["approved", "suspended"].includes(each.state))}
          id={(each) => each.id}
          empty="fundsNone"
          cells={({ id, name }) => [
            <span>
              <a href={`#/balance/${id}`}>{name}</a>
              <small>{id}</small>
            </span>,
            ...sumsOf(id),
            <div class="row">
              <Act
                label="topUp"
                question={currency ? t("withRemark", t("topUpFor", name), priced("", currency)) : t("topUpFor", name)}
                detail="topUpHelp"
                inputs={paymentInputs}
                send={(values) => record(`organisations/${id}/top-ups`, values)}
              />
              <a class="button" href={`#/statement/${id}`}>
                {t("statement")}
              </a>
            </div>,
          ]}
        />
      </Panel>
    </>
  );
}
