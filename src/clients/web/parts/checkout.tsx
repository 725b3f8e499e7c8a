// What both forms for a job end with: price and balance, and the submission.
import { Figure } from ".";
import { fetchingMs, post } from "../api";
import { exact, mostOf, roundedUp } from "../price";
import { state, tell } from "../state";
import { budgetName, cost, payersParts, sentence, siteName, t } from "../text";
import type { Bid, Quote, Submitted } from "../types";
import { loanText } from "./lending";
import type { OriginalJob } from "./original";

// `key` makes a double click submit once. The original job is cancelled last, so it stays queued if this is refused.
export async function submitJob(path: string, body: unknown, key: string, original: OriginalJob): Promise<void> {
  const answer = await post<Submitted>(path, body, { "Idempotency-Key": key }, fetchingMs);
  const { id, budget_warnings = [], deadline_warnings = [], host_warnings = [] } = answer;
  const reasons = [...budget_warnings, ...deadline_warnings, ...host_warnings];
  const warnings = reasons.map(({ code, values }) => sentence(code, values));
  const remarks = [...warnings, await original.settle()].filter(Boolean);
  if (remarks.length > 0) tell(remarks.join(t("clauseMark")));
  location.hash = answer.address ? "#/services" : `#/jobs/${id}`;
}

export function newKey(): string {
  return crypto.getRandomValues(new Uint32Array(4)).join("-");
}

interface Props {
  bid?: Bid;
  limit?: string; // the most that one run may cost
  budget?: Quote["budget"];
  tasks?: number;
  day?: Quote["day_cost"]; // the cost of a day, for a service
}

// A voucher may run out partway through an array, so only a single job shows the split between voucher and own money.
export function Checkout({ bid, limit, budget, tasks = 1, day }: Props) {
  if (!limit && !budget && !day) return null;
  const total = (each: string) => cost(roundedUp(Number(each) * tasks), bid?.currency);
  const own = bid ? Number(bid.own_part ?? mostOf(bid)) * tasks : 0;
  const voucher = limit && bid?.voucher_part;
  const parts = voucher && tasks === 1 && payersParts(voucher, exact(Number(limit) - Number(voucher)), bid.currency);
  return (
    <div class="checkout">
      <dl>
        {limit && <Figure label="checkoutMost">{total(limit)}</Figure>}
        {day && <Figure label="serviceDayCost">{cost(day.amount, day.currency)}</Figure>}
        {bid?.reclaimable && <Figure label="reclaimable">{loanText(bid.reclaimable)}</Figure>}
        {voucher && <Figure label="checkoutVoucher">{parts ? parts[0] : total(voucher)}</Figure>}
        {parts && <Figure label="checkoutOwn">{parts[1]}</Figure>}
        {budget && <Figure label="checkoutBalance">{cost(budget.available, budget.currency)}</Figure>}
      </dl>
      {limit && <small>{t("checkoutHelp", siteName(bid!.site))}</small>}
      {limit && <small>{t(tasks > 1 ? "checkoutTaskLimit" : "checkoutLimit", cost(limit, bid!.currency))}</small>}
      {voucher && <small>{t("checkoutVoucherLasts")}</small>}
      {budget && !budget.name.endsWith(":main") && <small>{t("labelled", t("budget"), budgetName(budget.name))}</small>}
      {budget && own > Math.max(0, Number(budget.available)) && (
        <p class="band warning">
          {t("checkoutShort")} <a href={state.me!.organisation ? "#/balance" : "#/money"}>{t("seeBudgets")}</a>
        </p>
      )}
    </div>
  );
}
