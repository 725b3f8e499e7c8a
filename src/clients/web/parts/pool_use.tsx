// What is used, free and unavailable in some pools. The bar leaves out pools whose site does not report its use.
import { Meter } from ".";
import { sum } from "../capacity";
import { amount, t } from "../text";
import type { Pool } from "../types";

export function PoolUse({ pools }: { pools: Pool[] }) {
  const total = (field: "units" | "units_used" | "units_free" | "units_unavailable") => sum(pools, (pool) => pool[field] ?? 0);
  const unknown = sum(pools, (pool) => (pool.units_used === null ? pool.units : 0));
  return (
    <span>
      {unknown < total("units") && <Meter value={total("units_used")} max={total("units") - unknown} />}
      <small>{t("unitsFree", amount(total("units_free")))}</small>
      {total("units_unavailable") > 0 && <small>{t("unitsUnavailable", amount(total("units_unavailable")))}</small>}
      {unknown > 0 && <small>{t("labelled", t("loadUnknown"), amount(unknown))}</small>}
    </span>
  );
}
