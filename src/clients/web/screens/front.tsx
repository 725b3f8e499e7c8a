// What a visitor of a platform sees: what is free, what it costs, and how to join.
import { useAnswer } from "../api";
import { sum } from "../capacity";
import { modelName } from "../cards";
import { Figure, Occupancy, Panel, Table } from "../parts";
import { shopPrice } from "../price";
import { amount, t, titled } from "../text";
import type { Front } from "../types";
import type { Ways } from "./sign_in";

type Units = Pick<Price, "model" | "unit" | "units" | "units_free">;
type Price = Front["prices"][number];

const nameOf = ({ model, unit }: Units) => modelName(model ?? "") || t(unit === "core" ? "cores" : "gpus");
const priceOf = (row: Price) => t(`per_${row.unit}`, shopPrice(row.price_per_unit_hour, row.currency));
const cheaperFirst = (a: Price, b: Price) =>
  `${a.unit} ${a.model} ${a.currency}`.localeCompare(`${b.unit} ${b.model} ${b.currency}`) ||
  a.price_per_unit_hour - b.price_per_unit_hour;

function Totals({ sites, totals }: Front) {
  const [accelerators, cores] = ["accelerator", "core"].map((unit) => totals.filter((row) => row.unit === unit));
  const free = (rows: Units[]) => amount(sum(rows, (row) => row.units_free));
  const pflops = sum(totals, (row) => row.tflops_free) / 1000;
  return (
    <dl>
      <Figure label="dataCentres">{amount(sites)}</Figure>
      {pflops >= 0.05 && <Figure label="pflopsFree">{amount(pflops, 1)}</Figure>}
      {accelerators.length > 0 && <Figure label="acceleratorsFree">{free(accelerators)}</Figure>}
      {cores.length > 0 && <Figure label="coresFree">{free(cores)}</Figure>}
    </dl>
  );
}

// The lowest price is taken in the platform's currency only, because jobs accept no bid in another.
function Model({ total, front }: { total: Units; front: Front }) {
  const prices = front.prices.filter((row) => nameOf(row) === nameOf(total));
  const [lowest] = prices.filter((row) => row.currency === (front.currency || prices[0].currency)).sort(cheaperFirst);
  return (
    <div class="model">
      <h3>{nameOf(total)}</h3>
      {lowest ? <p class="price">{t("priceAtLeast", priceOf(lowest))}</p> : <p class="faint">{t("priceByOffer")}</p>}
      <small>{t("units")}</small>
      <Occupancy free={total.units_free} units={total.units} />
    </div>
  );
}

function Joining({ join, contact, mayApply }: Front & { mayApply?: boolean }) {
  return (
    <Panel title="howToJoin">
      <ol class="way">
        {([1, 2, 3, 4] as const).map((step) => (
          <li>
            <strong>{t(`way${step}`)}</strong>
            <small>{t(step === 1 && mayApply ? "applyStep" : `way${step}Help`)}</small>
          </li>
        ))}
      </ol>
      <p class="written">{join}</p>
      {contact && <p class="written">{t("labelled", t("contactUs"), contact)}</p>}
    </Panel>
  );
}

export function FrontPage({ first }: { first: Front }) {
  const front = useAnswer<Front>("front").value ?? first;
  const ways = useAnswer<Ways>("sign-in").value;
  const unnamed = front.totals.some(
    (total) => total.units > sum(front.prices, (row) => (nameOf(row) === nameOf(total) ? row.units : 0)),
  );
  return (
    <>
      <div class="welcome">
        <h1 tabIndex={-1}>{front.name}</h1>
        <p>{t("frontClaim")}</p>
        <a class="button large" href="#/sign-in">
          {t(ways?.applications ? "signIn" : "signInOrJoin")}
        </a>{" "}
        {ways?.applications && (
          <a class="button large" href="#/apply">
            {t("applyToJoin")}
          </a>
        )}
        <Totals {...front} />
      </div>
      <h2>{t("freeNow")}</h2>
      <div class="cards">
        {front.totals.map((total) => (
          <Model total={total} front={front} />
        ))}
      </div>
      <Joining {...front} mayApply={ways?.applications} />
      <Panel title="prices">
        <Table
          heads={["model", "dataCentre", "units", "listPrice"]}
          rows={[...front.prices].sort(cheaperFirst)}
          cells={(row) => [
            nameOf(row),
            titled(row.site, row.title),
            <Occupancy free={row.units_free} units={row.units} />,
            priceOf(row),
          ]}
        />
        <p class="faint">{t("listPriceHelp")}</p>
        {unnamed && <p class="faint">{t("othersInTotals")}</p>}
      </Panel>
    </>
  );
}
