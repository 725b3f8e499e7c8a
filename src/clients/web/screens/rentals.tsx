import { get, useAnswer } from "../api";
import { Meter, Panel, Pending, Table } from "../parts";
import { Guarded } from "../parts/guarded";
import { Act, record } from "../parts/money";
import { state } from "../state";
import { amount, budgetName, cost, moment, siteName, t, word, type Text } from "../text";
import { plain } from "../typed";
import type { Budget, Organisation, Schemas } from "../types";

type Rental = Required<Schemas["Rental"]>;

function Offer() {
  const own = [...state.sites.values()].find((site) => site.self);
  const others = [...state.sites.values()].filter((site) => site !== own);
  if (!own?.pools.length || !others.length) return null;
  return (
    <Act
      label="rentalOffer"
      detail="rentalOfferHelp"
      inputs={{
        to: { label: "rentalRenter", options: others.map(({ site }) => [site, siteName(site)]) },
        pool: { label: "pool", options: own.pools.map(({ pool }) => [pool, pool]) },
        nodes: { label: "nodes", first: "1" },
        from: { label: "rentalFirstDay", first: new Date(Date.now() + 86_400_000).toLocaleDateString("sv") },
        days: { label: "rentalDays", first: "30" },
        price: { label: "rentalPrice", isAmount: true },
      }}
      send={({ nodes = "", days = "", ...rest }) =>
        record("rentals", { ...rest, nodes: Number(plain(nodes)), days: Number(plain(days)) })
      }
    />
  );
}

async function payers(): Promise<string[][]> {
  const { budgets } = await get<{ budgets: Budget[] }>("budgets");
  const owners = state.me?.platform ? (await get<{ organisations: Organisation[] }>("organisations")).organisations : [];
  return budgets.map(({ name }) => {
    const owner = owners.find(({ id }) => name.startsWith(`${id}:`));
    return [name, owner ? `${owner.name} · ${budgetName(name)}` : name];
  });
}

function Accept({ id, total, currency }: Rental) {
  const options = useAnswer("budgets", payers).value;
  if (!options) return null;
  return (
    <Act
      label="rentalAccept"
      question={t("rentalAskAccept", id, cost(total, currency))}
      detail="rentalAcceptHelp"
      inputs={options.length ? { budget: { label: "budget", options } } : {}}
      send={(form) => record(`rentals/${id}/accept`, form)}
    />
  );
}

function Acts(rental: Rental) {
  const { id, is_host, host, renter, end_signed_by } = rental;
  if (["ended", "withdrawn"].includes(rental.state) || end_signed_by.includes(is_host ? host : renter)) return null;
  return (
    <div class="row">
      {rental.state === "offered" && !is_host && <Accept {...rental} />}
      <Guarded
        label={t("rentalEnd")}
        question={t("rentalAskEnd", id)}
        detail={t("rentalEndHelp")}
        class="danger"
        run={() => record(`rentals/${id}/end`)}
      />
    </div>
  );
}

function Standing({ state: now, withdrawn, expires, end_signed_by, nodes_missing, command }: Rental) {
  return (
    <span>
      {word(`rental_${now}`)}
      {withdrawn && <small>{word(`rental_${withdrawn}`)}</small>}
      {now === "offered" && <small>{t("rentalExpires", moment(expires))}</small>}
      {["confirmed", "active"].includes(now) &&
        end_signed_by.map((site) => <small>{t("rentalEndSigned", siteName(site))}</small>)}
      {nodes_missing > 0 && <small>{t("rentalMissing", nodes_missing)}</small>}
      {command && <small>{t("rentalCommand", command)}</small>}
    </span>
  );
}

export function Rentals() {
  const answer = useAnswer<{ rentals: Rental[] }>("rentals");
  if (!answer.value) return <Pending answer={answer} />;
  const operates = state.me?.role === "operator";
  const heads: Text[] = ["name", "state", "nodes", "rentalDays", "rentalCharged", "rentalUsed", "rentalInUse"];
  return (
    <Panel title="rentalsAll" tools={operates && <Offer />}>
      <Table
        heads={operates ? [...heads, "rowActions"] : heads}
        rows={[...answer.value.rentals].reverse()}
        id={(each) => each.id + each.expires}
        empty="rentalNone"
        cells={(each) => [
          <span>
            {each.id}
            <small>{t(each.is_host ? "rentalTo" : "rentalFrom", siteName(each.is_host ? each.renter : each.host))}</small>
            {!each.is_host && <small>{budgetName(each.budget)}</small>}
          </span>,
          <Standing {...each} />,
          `${each.nodes} × ${each.pool}`,
          <span>
            {each.days}
            <small>{t("rentalSince", each.first_day)}</small>
          </span>,
          <span>
            {cost(each.charged, each.currency)}
            <small>{t("rentalTotal", cost(each.total, each.currency), cost(each.day_price, each.currency))}</small>
          </span>,
          <span>
            {amount(100 * each.utilisation)}%
            <small>{t("rentalHours", amount(each.unit_hours_used, 1), amount(each.unit_hours, 1))}</small>
          </span>,
          <Meter value={each.units_in_use} max={each.units} />,
          ...(operates ? [<Acts {...each} />] : []),
        ]}
      />
    </Panel>
  );
}
