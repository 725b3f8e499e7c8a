// A city's public platform: kinds of work with their price and wait, three offers, and what one has spent.
import { useState } from "preact/hooks";
import { get, useAnswer } from "../api";
import { openPools, pflops, sum } from "../capacity";
import { Figure, Panel, Pending } from "../parts";
import { offersFor, withOptions } from "../script";
import { state } from "../state";
import { amount, cost, money, priced, siteName, span, t, type Text, wait } from "../text";
import type { Bid, Budget, Usage } from "../types";
import { JobTable } from "./jobs";
import { Budgets } from "./money";

const kinds: [Text, Record<string, string>][] = [
  ["train", { gpus: "8", time: "8h" }],
  ["infer", { gpus: "1", time: "1h" }],
  ["render", { gpus: "2", time: "4h" }],
  ["simulate", { cpus: "32", time: "12h" }],
  ["own", { cpus: "1", time: "1h" }],
];

const measures: [Text, (bid: Bid) => number][] = [
  ["cheapest", (bid) => bid.price_per_hour!],
  ["fastest", (bid) => bid.start_s!],
  ["nearest", (bid) => (bid.site === state.me!.site ? 0 : (state.sites.get(bid.site)?.rtt_s ?? 1))],
];

function readPlatform() {
  const offers = kinds.map(([, options]) => offersFor(withOptions("#!/bin/sh\n", options)).catch(() => null));
  return Promise.all([get<Usage>("usage?me=1&by=month"), get<{ budgets: Budget[] }>("budgets"), Promise.all(offers)]);
}

export function Platform() {
  const [chosen, choose] = useState(0);
  const answer = useAnswer("", readPlatform);
  if (!answer.value) return <Pending answer={answer} />;
  const [{ usage, this_month }, { budgets }, offers] = answer.value;
  const best = (kind: number, measure: (bid: Bid) => number) =>
    offers[kind]?.quotes.filter((bid) => bid.offers).sort((a, b) => measure(a) - measure(b))[0];
  const summary = (bid?: Bid) =>
    bid ? t("offer", wait(bid.start_s!), priced(money(bid.price_per_hour!), bid.currency)) : t("noOffer");
  const spent = usage.filter((each) => each.month === this_month);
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
            {summary(best(i, measures[0][1]))}
          </button>
        ))}
      </div>
      <h2>{t("offers")}</h2>
      <div class="columns">
        {measures.map(([name, measure]) => {
          const bid = best(chosen, measure);
          return (
            <section class="offer">
              <h3>{t(name)}</h3>
              <p>
                {bid && (
                  <>
                    {siteName(bid.site)} {bid.model}
                    <br />
                  </>
                )}
                {summary(bid)}
              </p>
              {bid && (
                <p class="heading">
                  <strong>
                    {t("labelled", t("atMost"), priced(money(bid.price_per_hour! * offers[chosen]!.hours), bid.currency))}
                  </strong>
                  <a
                    class="button primary"
                    href={`#/new?${new URLSearchParams({ ...kinds[chosen][1], name: kinds[chosen][0], sites: bid.site, gpu: bid.model ?? "" })}`}
                  >
                    {t("take")}
                  </a>
                </p>
              )}
            </section>
          );
        })}
      </div>
      <h2>{t("month")}</h2>
      <dl class="cards">
        <Figure label="runs">{amount(sum(spent, (each) => each.runs))}</Figure>
        <Figure label="spent">{spent.map((each) => cost(each.amount, each.currency)).join(" + ") || money(0)}</Figure>
      </dl>
      <Panel title="budgets">
        <Budgets budgets={budgets.filter((each) => each.members.includes(state.me!.user))} />
      </Panel>
      <h2>{t("myJobs")}</h2>
      <JobTable filters={{ user: state.me!.user, order: "newest" }} />
    </>
  );
}
