// What a platform asks of its organisations, and what it has earned with that.
import { useAnswer } from "../api";
import { Figure, Panel, Pending, Table } from "../parts";
import { Guarded } from "../parts/guarded";
import { Act, costs, type Input, record, Sums } from "../parts/money";
import { cents, cost, t, type Text, unitPrice } from "../text";
import type { Organisation, Schemas } from "../types";

type Prices = Required<Schemas["Selling"]>;

const setPrices = (change: Partial<Prices>) => record("selling", change);
const plain = (value: string) => (value === "none" ? "" : String(Number(value)));

function Rules({ prices }: { prices: Prices }) {
  const number = (label: Text, value: string): Input => ({ label, first: plain(value), optional: true, isAmount: true });
  const loss = prices.allow_loss ? "sellingLossAllowed" : "sellingLossRefused";
  const options = (["sellingLossRefused", "sellingLossAllowed"] as const).map((key) => [key, t(key)]);
  const inputs: Record<string, Input> = {
    margin: number("sellingMargin", prices.margin),
    loss: { label: "sellingLoss", first: loss, options },
    reclaimable_discount: number("sellingReclaimable", prices.reclaimable_discount),
    storage_price: number("sellingStorage", prices.storage_price),
    free_gib: number("sellingFree", prices.free_gib),
  };
  const emptied = { margin: "none", reclaimable_discount: "0", storage_price: "0", free_gib: "0" };
  const send = ({ loss, ...typed }: Record<string, string>) =>
    setPrices({ ...emptied, ...typed, allow_loss: loss === "sellingLossAllowed" });
  return (
    <Panel title="sellingRules" tools={<Act label="sellingChange" detail="sellingHelp" inputs={inputs} send={send} />}>
      <dl class="cards sums">
        <Figure label="sellingMargin">{plain(prices.margin) || "–"}</Figure>
        <Figure label="sellingLoss">{t(loss)}</Figure>
        <Figure label="sellingStorage">{unitPrice(Number(prices.storage_price), prices.currency)}</Figure>
        <Figure label="sellingFree">{plain(prices.free_gib)}</Figure>
      </dl>
      <p class="faint">{t("sellingHelp")}</p>
    </Panel>
  );
}

function Remove({ name, change }: { name: string; change: Partial<Prices> }) {
  return <Guarded label={t("sellingRemove")} question={t("remove", name)} run={() => setPrices(change)} />;
}

function PriceList({ prices }: { prices: Prices }) {
  const rows = Object.entries(prices.prices);
  const add = (
    <Act
      label="sellingSetPrice"
      detail="sellingListHelp"
      inputs={{ model: { label: "model" }, price: { label: "sellingPrice", isAmount: true } }}
      send={({ model = "", price = "" }) => setPrices({ prices: { [model]: price } })}
    />
  );
  return (
    <Panel title="sellingList" tools={add}>
      <Table
        heads={["model", "sellingPrice", "rowActions"]}
        rows={rows}
        cells={([model, price]) => [
          model,
          unitPrice(Number(price), prices.currency),
          <Remove name={model} change={{ prices: { [model]: "none" } }} />,
        ]}
      />
      {rows.length > 0 && prices.margin === "none" && <p class="band warning">{t("sellingUnsold")}</p>}
    </Panel>
  );
}

function Discounts({ prices }: { prices: Prices }) {
  const all = useAnswer<{ organisations: Organisation[] }>("organisations").value?.organisations ?? [];
  const nameOf = (id: string) => all.find((each) => each.id === id)?.name ?? id;
  const options = all.filter(({ state }) => state === "approved").map(({ id, name }) => [id, name]);
  const add = options.length > 0 && (
    <Act
      label="sellingSetDiscount"
      detail="sellingDiscountHelp"
      inputs={{ id: { label: "orgName", options }, percent: { label: "sellingDiscount", isAmount: true } }}
      send={({ id, percent = "" }) => setPrices({ discounts: { [id]: percent } })}
    />
  );
  return (
    <Panel title="sellingDiscounts" tools={add}>
      <Table
        heads={["orgName", "sellingDiscount", "rowActions"]}
        rows={Object.entries(prices.discounts)}
        cells={([id, percent]) => [
          nameOf(id),
          plain(String(percent)),
          <Remove name={nameOf(id)} change={{ discounts: { [id]: "none" } }} />,
        ]}
      />
    </Panel>
  );
}

export function Selling() {
  const answer = useAnswer<Prices>("selling");
  if (!answer.value) return <Pending answer={answer} />;
  return (
    <>
      <Rules prices={answer.value} />
      <PriceList prices={answer.value} />
      <Discounts prices={answer.value} />
    </>
  );
}

// The margin is computed from the two rounded sums, so that the three figures add up as they are shown.
function inCents({ sales, purchases }: Schemas["Earned"]) {
  const shown = (count: number) => (count / 100).toFixed(2);
  return { sales: shown(cents(sales)), purchases: shown(cents(purchases)), margin: shown(cents(sales) - cents(purchases)) };
}

export function Sales({ month }: { month: string }) {
  const earnings = useAnswer<Schemas["Earnings"]>(`earnings?month=${month}`).value;
  if (!earnings?.months.length) return null;
  return (
    <Panel title="soldToOrganisations" class="aligned">
      {earnings.months.map((sum) => (
        <>
          <Sums of={inCents(sum)} currency={sum.currency} />
          <p class="faint">{t("soldHelp", cost(sum.storage, sum.currency), cost(sum.at_own_site, sum.currency))}</p>
        </>
      ))}
      <Table
        heads={["orgName", "sales", "purchases", "margin"]}
        rows={earnings.organisations}
        cells={(row) => [row.name, ...costs(row.currency, ...Object.values(inCents(row)))]}
      />
    </Panel>
  );
}
