// The offers for a job, and folded below them the sites that made none.
import { State, Table } from ".";
import { amount, money, priced, sentence, siteName, t, wait } from "../text";
import type { Bid } from "../types";

// `unfolds`: the refusals are shown at once when there is no offer.
export function Bids({ bids, hours, unfolds }: { bids: Bid[]; hours: number; unfolds?: boolean }) {
  const rank = (bid: Bid) => (bid.chosen ? -1 : bid.start_s!);
  const offers = bids.filter((bid) => bid.offers).sort((a, b) => rank(a) - rank(b));
  const refusals = bids.filter((bid) => !bid.offers);
  const why = (bid: Bid) => (bid.chosen ? <State of="chosen" /> : sentence(bid.reason_code, bid.reason_values));
  const cells = (bid: Bid) => [
    siteName(bid.site),
    bid.model || t("cores"),
    wait(bid.start_s!),
    money(bid.price_per_hour!),
    priced(money(bid.price_per_hour! * hours), bid.currency),
    why(bid),
  ];
  return (
    <>
      <Table heads={["site", "model", "start", "price", "atMost", "remark"]} rows={offers} cells={cells} empty="noOffer" />
      {refusals.length > 0 && (
        <details open={unfolds && offers.length === 0}>
          <summary>{t("refusals", amount(refusals.length))}</summary>
          <Table heads={["site", "why"]} rows={refusals} cells={(bid) => [siteName(bid.site), why(bid)]} />
        </details>
      )}
    </>
  );
}
