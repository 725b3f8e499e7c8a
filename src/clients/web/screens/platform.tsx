// A city's public platform: the operator's templates with their price and wait, and what one has spent.
import { useEffect, useState } from "preact/hooks";
import { get, useAnswer } from "../api";
import { loadOf, openPools, pflops, sum } from "../capacity";
import type { Balance } from "../money";
import { Figure, Panel, Pending } from "../parts";
import { place, state } from "../state";
import "../styles/tasks.css";
import { best, offersOf, readTemplates, sizeOf, summary, type Template, translated } from "../templates";
import { amount, cost, estimate, t } from "../text";
import type { Bid, Budget, Usage } from "../types";
import { CompanyHome, isPlainJob } from "./company_home";
import { JobTable } from "./jobs";
import { Budgets } from "./money";
import { TemplateForm } from "./template_form";

// Asks for the templates' quotes one by one, and not at each refresh: a quote asks other sites, and maybe a registry.
function useCheapest(names: string[]): Map<string, Bid | undefined> {
  const [bids, setBids] = useState(new Map<string, Bid | undefined>());
  useEffect(() => {
    const left = [...names];
    (async () => {
      while (left.length > 0) {
        const name = left.shift()!;
        const bid = await offersOf(name).then(best, () => undefined);
        setBids((known) => new Map(known).set(name, bid));
      }
    })();
    return () => void left.splice(0);
  }, [names.join(), Math.floor(Date.now() / 60_000)]);
  return bids;
}

function Cards({ templates }: { templates: Template[] }) {
  const bids = useCheapest(templates.map((each) => each.name));
  return (
    <div class="cards templates">
      {templates.map((each) => (
        <a href={`#/platform/${each.name}`}>
          <strong>{translated(each.title)}</strong>
          {translated(each.description)}
          <p>
            <small>{sizeOf(each)}</small>
            {bids.has(each.name) ? summary(bids.get(each.name)) : t("loading")}
          </p>
        </a>
      ))}
      <a href="#/new">
        <strong>{t("own")}</strong>
        {t("ownScriptHelp")}
      </a>
    </div>
  );
}

function readPlatform() {
  return Promise.all([get<Usage>("usage?me=1&by=month"), get<{ budgets: Budget[] }>("budgets"), readTemplates()]);
}

function freeInFederation(): string {
  const pools = openPools();
  const hasPflops = sum(pools, (pool) => pool.units * pool.tflops_per_unit) >= 100;
  return hasPflops ? `${pflops(pools)} PFLOPS` : loadOf([...state.sites.values()], "units_free").text;
}

function Catalogue() {
  const answer = useAnswer("", readPlatform);
  const { organisation } = state.me!;
  const balance = useAnswer<Balance>(organisation ? `organisations/${organisation.id}/balance` : null).value;
  if (!answer.value) return <Pending answer={answer} />;
  const [{ usage, this_month }, { budgets }, templates] = answer.value;
  const spent = usage.filter((each) => each.month === this_month);
  const kwh = sum(spent, (each) => each.estimated_kwh ?? 0);
  const co2 = sum(spent, (each) => each.estimated_co2_kg ?? 0);
  return (
    <>
      {organisation ? (
        <CompanyHome balance={balance} />
      ) : (
        <p class="hero">
          {t("cityFree")} <strong>{freeInFederation()}</strong>
        </p>
      )}
      <h2>{t("chooseTemplate")}</h2>
      {templates.length === 0 && state.me!.role === "operator" && <p class="faint">{t("noTemplates")}</p>}
      <Cards templates={templates} />
      <h2>{t("month")}</h2>
      <dl class="cards">
        <Figure label="runs">{amount(sum(spent, (each) => each.runs))}</Figure>
        <Figure label="cost">
          {spent.map((each) => cost(each.amount, each.currency)).join(" + ") || cost("0.00", balance?.currency)}
        </Figure>
        {kwh > 0 && <Figure label="kwh">{estimate(kwh)}</Figure>}
        {co2 > 0 && <Figure label="co2">{estimate(co2)}</Figure>}
      </dl>
      {!organisation && (
        <Panel title="budgets">
          <Budgets budgets={budgets.filter((each) => each.members.includes(state.me!.user))} />
        </Panel>
      )}
      <h2>{t("myJobs")}</h2>
      <JobTable filters={{ user: state.me!.user, order: "newest" }} size={10} keeps={organisation ? isPlainJob : undefined} />
    </>
  );
}

export function Platform() {
  const name = place().path[1];
  return name ? <TemplateForm key={name} name={name} /> : <Catalogue />;
}
