// What both forms for a job end with: price and balance, and the submission.
import { Figure } from ".";
import { fetchingMs, post } from "../api";
import { state, tell } from "../state";
import { budgetName, cost, payersParts, sentence, siteName, t } from "../text";
import type { Bid, Quote, Submitted } from "../types";

// The `key` guards a double click.
export async function submitJob(path: string, body: unknown, key: string): Promise<void> {
  const answer = await post<Submitted>(path, body, { "Idempotency-Key": key }, fetchingMs);
  const { id, budget_warnings = [], deadline_warnings = [] } = answer;
  const warnings = [...budget_warnings, ...deadline_warnings].map(({ code, values }) => sentence(code, values));
  if (warnings.length > 0) tell(warnings.join(t("clauseMark")));
  location.hash = `#/jobs/${id}`;
}

export function newKey(): string {
  return crypto.getRandomValues(new Uint32Array(4)).join("-");
}

// A voucher's cap may end within an array, so only a single job shows what is left to pay.
export function Checkout({ bid, budget, tasks = 1 }: { bid?: Bid; budget?: Quote["budget"]; tasks?: number }) {
  if (!bid && !budget) return null;
  const most = bid?.at_most ?? bid?.cost;
  const total = (each = "0") => cost((Number(each) * tasks).toFixed(6).replace(/0{1,4}$/, ""), bid?.currency);
  const own = Number(bid?.own_part ?? most ?? 0) * tasks;
  const parts = bid?.voucher_part && tasks === 1 && payersParts(bid.voucher_part, bid.own_part!, bid.currency);
  return (
    <div class="checkout">
      <dl>
        {bid && <Figure label="checkoutMost">{total(most)}</Figure>}
        {bid?.voucher_part && <Figure label="checkoutVoucher">{parts ? parts[0] : total(bid.voucher_part)}</Figure>}
        {parts && <Figure label="checkoutOwn">{parts[1]}</Figure>}
        {budget && <Figure label="checkoutBalance">{cost(budget.available, budget.currency)}</Figure>}
      </dl>
      {bid && <small>{t("checkoutHelp", siteName(bid.site))}</small>}
      {budget && !budget.name.endsWith(":main") && <small>{t("labelled", t("budget"), budgetName(budget.name))}</small>}
      {budget && own > Math.max(0, Number(budget.available)) && (
        <p class="band warning">
          {t("checkoutShort")} <a href={state.me!.organisation ? "#/balance" : "#/money"}>{t("seeBudgets")}</a>
        </p>
      )}
    </div>
  );
}
