// The two prices of a machine's start: for the chosen time, and for the longest time to which it can be extended.
import type { MachineQuotes } from "../machines";
import { Figure } from "../parts";
import { mostOf, roundedUp, shopPrice, usePrice } from "../price";
import { state } from "../state";
import { cost, siteName, span, t, wait } from "../text";

// The price for the longest time becomes the job's cost limit. That also rules out offers with a higher hourly price.
export function useMachinePrice(quotes?: MachineQuotes) {
  const bid = quotes && quotes.for_time.quotes.find((each) => each.chosen);
  const { limit, confirm } = usePrice(quotes?.for_limit.quotes[0], quotes?.for_time.quotes);
  return { bid, confirm, terms: quotes && bid && { limit_s: quotes.limit_s, max_run_cost: limit } };
}

export function MachinePrice({ quotes, bid, terms }: { quotes: MachineQuotes } & ReturnType<typeof useMachinePrice>) {
  const { budget } = quotes.for_time;
  const lacksMoney = !bid && quotes.for_time.quotes.some((each) => Number(each.left) < 0);
  const limit = terms?.max_run_cost;
  return (
    <>
      {bid && (
        <p>
          {limit && <strong>{t("machinePerHour", shopPrice(bid.price_per_hour!, bid.currency))}</strong>}
          <small>{t("formStart", siteName(bid.site), wait(bid.start_s!))}</small>
        </p>
      )}
      {bid && limit && (
        <div class="checkout">
          <dl>
            <Figure label="checkoutMost">{cost(roundedUp(mostOf(bid)), bid.currency)}</Figure>
            {budget && <Figure label="checkoutBalance">{cost(budget.available, budget.currency)}</Figure>}
          </dl>
          <small>{t("machinePays", span(quotes.time_s))}</small>
          {quotes.limit_s > quotes.time_s && <small>{t("machineSetAside", span(quotes.limit_s), cost(limit, bid.currency))}</small>}
        </div>
      )}
      {lacksMoney && (
        <p class="band warning">
          {t("machineLacksMoney")} <a href={state.me!.organisation ? "#/balance" : "#/money"}>{t("seeBudgets")}</a>
        </p>
      )}
      {!bid && !lacksMoney && <p class="band warning">{t("noOffer")}</p>}
    </>
  );
}
