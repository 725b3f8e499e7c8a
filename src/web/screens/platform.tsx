// A city's public platform: kinds of work with their price and wait, the best offers, and what one has spent.
import { useState } from "preact/hooks";
import { get, useAnswer } from "../api";
import { openPools, pflops, sum } from "../capacity";
import { Figure, Panel, Pending } from "../parts";
import { offersFor, withOptions } from "../script";
import { state } from "../state";
import { amount, cost, estimate, money, priced, siteName, span, t, type Text, wait } from "../text";
import type { Bid, Budget, Quote, Usage } from "../types";
import { JobTable } from "./jobs";
import { Budgets } from "./money";

const kinds: [Text, Record<string, string>][] = [
  ["train", { gpus: "8", time: "8h" }],
  ["infer", { gpus: "1", time: "1h" }],
  ["render", { gpus: "2", time: "4h" }],
  ["simulate", { cpus: "32", time: "12h" }],
  ["own", { cpus: "1", time: "1h" }],
];

type Measure = (bid: Bid) => number | null | undefined;

const byRank: Measure = (bid) => bid.rank;
const measures: [Text, Measure][] = [
  ["cheapest", byRank],
  ["fastest", (bid) => bid.start_s],
  ["nearest", (bid) => (bid.site === state.me!.site ? 0 : (state.sites.get(bid.site)?.rtt_s ?? 1))],
  ["greenest", (bid) => bid.estimated_co2_kg],
];

// Among equals the cheapest.
function best(quote: Quote | null, measure: Measure): Bid | undefined {
  const measured = quote?.quotes.filter((bid) => bid.offers && typeof measure(bid) === "number");
  return measured?.sort((a, b) => measure(a)! - measure(b)! || a.rank! - b.rank!)[0];
}

// Asked for the cheapest, each site offers each of its pools.
function readPlatform() {
  const offers = kinds.map(([, options]) =>
    offersFor(withOptions("#!/bin/sh\n", { ...options, prefer: "cheapest" })).catch(() => null),
  );
  return Promise.all([get<Usage>("usage?me=1&by=month"), get<{ budgets: Budget[] }>("budgets"), Promise.all(offers)]);
}

function summary(bid?: Bid): string {
  return bid ? t("offer", wait(bid.start_s!), priced(money(bid.price_per_hour!), bid.currency)) : t("noOffer");
}

function Offer({ title, bid, kind: [name, options] }: { title: Text; bid: Bid; kind: (typeof kinds)[0] }) {
  const wanted = new URLSearchParams({ ...options, name, sites: bid.site, gpu: bid.model!, pool: bid.pool! });
  if (title === "cheapest" || title === "greenest") wanted.set("prefer", title);
  const energy = bid.estimated_kwh && t("energy", estimate(bid.estimated_kwh), estimate(bid.estimated_co2_kg));
  return (
    <section class="offer">
      <h3>{t(title)}</h3>
      <p>
        {siteName(bid.site)} {bid.model}
        <br />
        {summary(bid)}
        {energy && <small>{energy}</small>}
      </p>
      <p class="heading">
        <strong>{t("labelled", t("cost"), cost(bid.cost!, bid.currency))}</strong>
        <a class="button primary" href={`#/new?${wanted}`}>
          {t("take")}
        </a>
      </p>
    </section>
  );
}

export function Platform() {
  const [chosen, choose] = useState(0);
  const answer = useAnswer("", readPlatform);
  if (!answer.value) return <Pending answer={answer} />;
  const [{ usage, this_month }, { budgets }, offers] = answer.value;
  const spent = usage.filter((each) => each.month === this_month);
  const kwh = sum(spent, (each) => each.estimated_kwh ?? 0);
  const co2 = sum(spent, (each) => each.estimated_co2_kg ?? 0);
  return (
    <>
      <p class="hero">
        {t("cityFree")} <strong>{pflops(openPools())} PFLOPS</strong>
      </p>
      <div class="cards">
        {kinds.map(([name, options], i) => (
          <button aria-pressed={i === chosen} onClick={() => choose(i)}>
            <strong>{t(name)}</strong>
            <small>
              {t(options.gpus ? "gpusFor" : "coresFor", options.gpus ?? options.cpus, span(parseInt(options.time) * 3600))}
            </small>
            {summary(best(offers[i], byRank))}
          </button>
        ))}
      </div>
      <h2>{t("offers")}</h2>
      <div class="columns narrow">
        {measures.map(([title, measure]) => {
          const bid = best(offers[chosen], measure);
          return bid && <Offer title={title} bid={bid} kind={kinds[chosen]} />;
        })}
      </div>
      {!best(offers[chosen], byRank) && <p class="empty">{t("noOffer")}</p>}
      <h2>{t("month")}</h2>
      <dl class="cards">
        <Figure label="runs">{amount(sum(spent, (each) => each.runs))}</Figure>
        <Figure label="spent">{spent.map((each) => cost(each.amount, each.currency)).join(" + ") || money(0)}</Figure>
        {kwh > 0 && <Figure label="kwh">{estimate(kwh)}</Figure>}
        {co2 > 0 && <Figure label="co2">{estimate(co2)}</Figure>}
      </dl>
      <Panel title="budgets">
        <Budgets budgets={budgets.filter((each) => each.members.includes(state.me!.user))} />
      </Panel>
      <h2>{t("myJobs")}</h2>
      <JobTable filters={{ user: state.me!.user, order: "newest" }} />
    </>
  );
}
