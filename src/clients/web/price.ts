// The price beside a form's button. The job carries it as the limit of each of its runs.
import { useState } from "preact/hooks";
import { refresh } from "./state";
import { t, unitPrice } from "./text";
import type { Bid } from "./types";

// A price that depends on the hour is averaged from now, so it can rise each second. An exact limit would never fit.
const marginWhileRising = 1.02;

export function mostOf(bid: Bid): number {
  return Number(bid.at_most ?? bid.cost);
}

// Writes an amount as the API does, with two to six decimals.
export function exact(sum: number): string {
  return sum.toFixed(6).replace(/0{1,4}$/, "");
}

// Rounds up to the two decimals that cost() shows.
export function roundedUp(sum: number): string {
  return (Math.ceil(Math.round(sum * 1e6) / 1e4) / 100).toFixed(2);
}

// The platform's margin gives prices many decimals. Round them up to cents, unless the price is below 0.10.
export function shopPrice(price: number, currency = ""): string {
  return unitPrice(price < 0.1 ? price : Number(roundedUp(price)), currency);
}

// `limit` is the most that a run may cost. It is undefined without an offer, and where no site has prices.
export function usePrice(bid: Bid | undefined, all: Bid[] = []) {
  const [margin, setMargin] = useState(1);
  const hasPrices = all.some((each) => each.currency || mostOf(each) > 0);
  const limit = bid && hasPrices ? roundedUp(mostOf(bid) * margin) : undefined;
  // Asks for offers again. Throws if all are now above the limit, since the job would then wait for the old price.
  async function confirm(askAgain: () => Promise<Bid[]>): Promise<void> {
    const offers = limit ? (await askAgain()).filter((each) => each.offers) : [];
    if (offers.length === 0 || offers.some((each) => mostOf(each) <= Number(limit))) return;
    setMargin(marginWhileRising);
    refresh();
    throw new Error(t("priceRose"));
  }
  return { limit, confirm };
}
