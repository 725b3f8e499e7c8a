import { useState } from "preact/hooks";
import { change, useAnswer } from "../api";
import { Field, Pending, Table } from "../parts";
import { Guarded } from "../parts/guarded";
import { t, unitPrice } from "../text";
import { asAmount } from "../typed";
import type { Schemas } from "../types";

type Priced = Schemas["PriceList"]["pools"][number];

function asPrice(typed: string): number {
  if (!/^\d*\.?\d+$/.test(asAmount(typed))) throw new Error(t("notAPrice", typed));
  return Number(asAmount(typed));
}

function Change({ pool, in_force, configured, changed, currency }: Priced & { currency: string }) {
  const [price, setPrice] = useState(String(in_force.price));
  const [own, setOwn] = useState(in_force.own_price === configured.own_price ? "" : String(in_force.own_price));
  const path = `prices/${encodeURIComponent(pool)}`;
  const set = () =>
    change("PUT", path, { price: asPrice(price), own_price: own ? asPrice(own) : null }, t("priceChanged"));
  const usualOwn = String(configured.own_price ?? t("asListPrice"));
  return (
    <span class="row">
      <Guarded label={t("changePrice")} question={t("confirmPrice", pool)} detail={t("priceHelp")} run={set}>
        <Field name="price" label="listPrice" inputMode="decimal" required value={price} set={setPrice} />
        <Field name="own_price" label="ownPrice" inputMode="decimal" placeholder={usualOwn} value={own} set={setOwn} />
      </Guarded>
      {changed && (
        <Guarded
          label={t("resetPrice")}
          question={t("confirmResetPrice", pool, unitPrice(configured.price, currency))}
          run={() => change("DELETE", path, undefined, t("priceChanged"))}
        />
      )}
    </span>
  );
}

export function Prices() {
  const answer = useAnswer<Schemas["PriceList"]>("prices");
  if (!answer.value) return <Pending answer={answer} />;
  const { currency, has_rules, pools } = answer.value;
  const cells = (row: Priced) => [
    row.pool,
    row.model || t("cores"),
    <span>
      {unitPrice(row.in_force.price, currency)}
      {row.changed && <small>{t("configuredPrice", unitPrice(row.configured.price, currency))}</small>}
    </span>,
    row.in_force.own_price === null ? t("asListPrice") : unitPrice(row.in_force.own_price!, currency),
    <Change key={JSON.stringify(row)} {...row} currency={currency} />,
  ];
  return (
    <section>
      <Table heads={["pool", "model", "listPrice", "ownPrice", "rowActions"]} rows={pools} cells={cells} />
      <p class="faint">{t("priceHelp")}</p>
      {has_rules && <p class="band warning">{t("priceRules")}</p>}
    </section>
  );
}
