// The price beside a form's button. The job carries it as the limit of each of its runs.
import { useState } from "preact/hooks";
import { refresh } from "./state";
import { t, unitPrice } from "./text";
import type { Bid } from "./types";

// Prices by hour are averaged from the start, so they can rise each second. An exact limit would then never fit.
const marginWhileRising = 1.02;

export function mostOf(bid: Bid): number {
  return Number(bid.at_most ?? bid.cost);
}

// As the API writes an amount.
export function exact(sum: number): string {
  return sum.toFixed(6).replace(/0{1,4}$/, "");
}

// To the digits that cost() shows.
export function roundedUp(sum: number): string {
  return (Math.ceil(Math.round(sum * 1e6) / 1e4) / 100).toFixed(2);
}

// A margin leaves many decimals. Only a price of a few cents keeps them.
export function shopPrice(price: number, currency = ""): string {
  return unitPrice(price < 0.1 ? price : Number(roundedUp(price)), currency);
}

// There is no limit without an offer, and where no site has prices.
export function usePrice(bid: Bid | undefined, all: Bid[] = []) {
  const [margin, setMargin] = useState(1);
  const hasPrices = all.some((each) => each.currency || mostOf(each) > 0);
  const limit = bid && hasPrices ? roundedUp(mostOf(bid) * margin) : undefined;
  // Throws if the job would wait for a price that is gone.
  async function confirm(askAgain: () => Promise<Bid[]>): Promise<void> {
    const offers = limit ? (await askAgain()).filter((each) => each.offers) : [];
    if (offers.length === 0 || offers.some((each) => mostOf(each) <= Number(limit))) return;
    setMargin(marginWhileRising);
    refresh();
    throw new Error(t("priceRose"));
  }
  return { limit, confirm };
}
