// The offers for a job in the site's order, and folded below them the sites that made none.
import { State, Table } from ".";
import { amount, bytes, cost, placeName, sentence, siteName, span, t, wait } from "../text";
import type { Bid } from "../types";
import { energyColumns } from "./energy";
import { loanText } from "./lending";

function Remark({ bid }: { bid: Bid }) {
  const covered = bid.time_covered_s ?? 0;
  const lacksMoney = Number(bid.left) < 0 && Number(bid.at_most) > 0;
  const remarks = [
    bid.above_max_cost ? t("limitCovers", span(covered)) : lacksMoney && t("budgetCovers", span(covered)),
    bid.memory_bytes_per_node && t("usualMemory", bytes(bid.memory_bytes_per_node)),
    bid.reclaimable && t("labelled", t("reclaimable"), loanText(bid.reclaimable)),
    bid.deferred && t("laterHour"),
    bid.speed! > 1 && t("faster", amount(bid.speed!, 2)),
    bid.late && t("mayBeLate"),
    bid.unreliable && t("unreliable"),
    !bid.chosen && sentence(bid.reason_code, bid.reason_values),
  ].filter(Boolean);
  if (!bid.chosen && remarks.length === 0) return null;
  return (
    <span>
      {bid.chosen ? <State of="chosen" /> : null} {remarks.join(t("clauseMark"))}
    </span>
  );
}

// A centre names its pools like "cn/west/gansu:nvidia-a100x8".
function regionOf({ pool = "" }: Bid): string {
  return pool.match(/^(.*):[^:]*x\d[^:]*$/)?.[1] ?? "";
}

// The offer's model, such as "nvidia-a100". The pool is added if the site offers that model in several pools.
function whatOf(bid: Bid, offers: Bid[]): string {
  const model = bid.model || t("cores");
  const hasTwin = offers.some((each) => each.site === bid.site && regionOf(each) === regionOf(bid) && each.model === bid.model && each.pool !== bid.pool);
  return hasTwin ? t("withRemark", model, bid.pool!) : model;
}

// With `unfolds`, the refusals are shown unfolded when there is no offer.
export function Bids({ bids, unfolds }: { bids: Bid[]; unfolds?: boolean }) {
  const offers = bids.filter((bid) => bid.offers).sort((a, b) => a.rank! - b.rank!);
  const refusals = bids.filter((bid) => !bid.offers);
  const energy = energyColumns(offers);
  const hasSpeed = offers.some((bid) => bid.at_most && bid.speed !== 1); // else cost and maximum are equal
  const cells = (bid: Bid) => [
    placeName(bid.site, regionOf(bid)),
    whatOf(bid, offers),
    wait(bid.start_s!),
    cost(String(bid.price_per_hour), bid.currency),
    cost(bid.cost!, bid.currency),
    ...(hasSpeed ? [bid.at_most && cost(bid.at_most, bid.currency)] : []),
    ...energy.cells(bid),
    <Remark bid={bid} />,
  ];
  const why = (bid: Bid) => [siteName(bid.site), sentence(bid.reason_code, bid.reason_values)];
  return (
    <>
      <Table
        heads={["site", "model", "start", "price", "cost", ...(hasSpeed ? ["atMost" as const] : []), ...energy.heads, "remark"]}
        rows={offers}
        cells={cells}
        empty="noOffer"
      />
      {refusals.length > 0 && (
        <details open={unfolds && offers.length === 0}>
          <summary>{t("refusals", amount(new Set(refusals.map((bid) => bid.site)).size))}</summary>
          <Table heads={["site", "why"]} rows={refusals} cells={why} />
        </details>
      )}
    </>
  );
}
