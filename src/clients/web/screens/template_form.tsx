// The form of a template: its fields, the best offers, and price and balance before its button.
import { useMemo, useState } from "preact/hooks";
import { get, useAnswer } from "../api";
import { type Dataset, datasetChoices, readDatasets } from "../datasets";
import { Choice, Field, Panel, Pending } from "../parts";
import { Bids } from "../parts/bids";
import { Checkout, newKey, submitJob } from "../parts/checkout";
import { useOriginal } from "../parts/original";
import { TimeField } from "../parts/time_field";
import { usePrice } from "../price";
import { place, redraw, state } from "../state";
import { addressOf, best, byRank, offersOf, readTemplates, sizeOf, summary, translated } from "../templates";
import type { Filled, Measure, Template, TemplateField } from "../templates";
import { budgetName, estimate, siteName, span, t } from "../text";
import { asTime } from "../typed";
import type { Budget, Quote, Reply } from "../types";

const measures = {
  cheapest: byRank,
  fastest: (bid) => bid.start_s,
  nearest: (bid) => (bid.site === state.me!.site ? 0 : (state.sites.get(bid.site)?.rtt_s ?? 1)),
  greenest: (bid) => bid.estimated_co2_kg,
} satisfies Record<string, Measure>;

type Wish = keyof typeof measures;

function Offers({ quote, wish, choose }: { quote: Quote; wish: Wish; choose: (wish: Wish) => void }) {
  if (!best(quote)) return <Bids bids={quote.quotes} unfolds />;
  const card = (each: Wish, bid = best(quote, measures[each])) =>
    bid && (
      <button type="button" aria-pressed={each === wish} onClick={() => choose(each)}>
        <strong>{t(each)}</strong>
        <small>
          {siteName(bid.site)} {bid.model}
        </small>
        {summary(bid)}
        {bid.estimated_kwh! > 0 && (
          <small>{t("energy", estimate(bid.estimated_kwh), estimate(bid.estimated_co2_kg))}</small>
        )}
      </button>
    );
  return <div class="cards">{(Object.keys(measures) as Wish[]).map((each) => card(each))}</div>;
}

function Input(props: { field: TemplateField; value: string; set: (value: string) => void; datasets: Dataset[] }) {
  const { field, value } = props;
  const { type, min, max } = field;
  const common = {
    value,
    required: field.default === undefined,
    "aria-describedby": `help-${field.name}`,
    onInput: (event: { currentTarget: { value: string } }) => props.set(event.currentTarget.value),
  };
  const choices =
    type === "dataset" ? datasetChoices(props.datasets, value) : field.choices?.map((each) => [each, each]);
  return (
    <div>
      <label>
        {translated(field.title)}
        {choices ? (
          <select {...common}>
            {!value && <option value="">{t("pleaseChoose")}</option>}
            {choices.map(([key, text]) => (
              <option value={key}>{text}</option>
            ))}
          </select>
        ) : type === "text" ? (
          <input {...common} placeholder={field.default} />
        ) : (
          <input
            {...common}
            placeholder={field.default}
            type="number"
            min={min}
            max={max}
            step={type === "integer" ? 1 : "any"}
          />
        )}
      </label>
      <small id={`help-${field.name}`}>
        {translated(field.help)} {type === "dataset" && <a href="#/datasets">{t("uploadData")}</a>}
      </small>
    </div>
  );
}

interface Choices {
  template: Template;
  datasets: Dataset[];
  budgets: string[];
}

function filledIn({ template, datasets }: Choices): Filled {
  const { query } = place();
  const names = datasetChoices(datasets, "").filter(([value]) => !value.includes("@"));
  const options = ["name", "time", "account", ...(template.service ? ["serve", "replicas"] : [])];
  const usual = (field: TemplateField) =>
    field.default ?? (field.type === "dataset" && names.length === 1 ? names[0][0] : "");
  return {
    values: Object.fromEntries(
      template.fields.map((each) => [each.name, query.get(`values.${each.name}`) ?? usual(each)]),
    ),
    options: Object.fromEntries(options.map((each) => [each, query.get(`options.${each}`) ?? ""])),
  };
}

function useOwnService(name: string) {
  return useAnswer<Reply<"list_services">>("services").value?.services.find((each) => each.is_own && each.name === name);
}

// An update keeps the number of replicas that the service has.
function ReplicasField({ name, usual, ...bound }: { name: string; usual: number; value: string; set: (value: string) => void }) {
  const replicas = useOwnService(name)?.replicas_wanted ?? usual;
  return <Field label="serviceReplicas" type="number" min={1} placeholder={String(replicas)} {...bound} />;
}

function Fields({ filled, ...choices }: Choices & { filled: Filled }) {
  const { template, datasets, budgets } = choices;
  const { service } = template;
  const bound = (part: keyof Filled, name: string) => ({
    value: filled[part][name],
    set(value: string) {
      const now = filledIn(choices); // another field may have changed since the form was drawn
      const changed = { ...now, [part]: { ...now[part], [name]: value } };
      history.replaceState(null, "", addressOf(template.name, changed, place().query.get("original")));
      redraw();
    },
  });
  const accounts = [["", t("usualBudget")], ...budgets.map((name) => [name, budgetName(name)])];
  return (
    <section class="stack">
      <h2>{translated(template.title)}</h2>
      <p>
        {translated(template.description)}
        <small>{sizeOf(template)}</small>
      </p>
      <div class="template-fields">
        {template.fields.map((field) => (
          <Input field={field} datasets={datasets} {...bound("values", field.name)} />
        ))}
        {service ? (
          <>
            <Field label="serviceName" placeholder={service.name} {...bound("options", "serve")} />
            <ReplicasField name={filled.options.serve || service.name} usual={service.replicas} {...bound("options", "replicas")} />
          </>
        ) : (
          <>
            <Field label="name" placeholder={translated(template.title)} {...bound("options", "name")} />
            <TimeField label="limit" placeholder={span(template.resources.time_limit_s ?? 3600)} {...bound("options", "time")} />
          </>
        )}
        {budgets.length > 1 && <Choice label="budget" options={accounts} {...bound("options", "account")} />}
      </div>
    </section>
  );
}

// The key for the quote. It has only what affects offers: data sets, time limit, budget, and a service's name and size.
function questionOf({ fields }: Template, { values, options }: Filled): string {
  const datasets = fields.filter((field) => field.type === "dataset").map(({ name }) => [name, values[name]]);
  return JSON.stringify({
    values: Object.fromEntries(datasets),
    options: { time: asTime(options.time), account: options.account, serve: options.serve, replicas: options.replicas },
  });
}

// The site's error names a field by its internal name. Replace that with the title that the form shows.
function withTitle({ fields }: Template, message: string): string {
  const field = fields.find(({ name }) => message.startsWith(t("labelled", name, "")));
  return field ? translated(field.title) + message.slice(field.name.length) : message;
}

function ReplacedService({ name }: { name: string }) {
  if (!useOwnService(name)) return null;
  return <p class="band warning">{t("serviceReplaced", name)}</p>;
}

// The job carries the user's preference and the shown price. It names no site or model, so it can take another offer.
function Form(choices: Choices) {
  const { template } = choices;
  const filled = filledIn(choices);
  const [wish, choose] = useState<Wish>("cheapest");
  const [isSending, setSending] = useState(false);
  const [problem, setProblem] = useState("");
  const key = useMemo(newKey, [location.hash]);
  const question = questionOf(template, filled);
  const offers = useAnswer(question, (asked) => offersOf(template.name, JSON.parse(asked)), 300);
  const bid = best(offers.value, measures[wish]) ?? best(offers.value);
  const price = usePrice(bid, offers.value?.quotes);
  const original = useOriginal(place().query.get("original"));
  const askAgain = async () => (await offersOf(template.name, JSON.parse(question))).quotes;
  const send = (event: Event) => {
    event.preventDefault();
    const { name, time, ...others } = filled.options;
    const prefer = wish === "nearest" ? "local" : wish;
    const options = { ...others, prefer, name: name || translated(template.title), time: asTime(time) };
    // A service gets no cost limit: its replicas run at several sites, and one site's price could exclude the others.
    const body = { values: filled.values, options, max_run_cost: template.service ? undefined : price.limit };
    setSending(true);
    price
      .confirm(askAgain)
      .then(() => submitJob(`templates/${template.name}/jobs`, body, key, original))
      .catch((error) => setProblem(withTitle(template, error.message)))
      .finally(() => setSending(false));
  };
  return (
    <form onSubmit={send} onInput={() => setProblem("")}>
      <Fields {...choices} filled={filled} />
      <Panel title="offers" class={offers.key === question ? "" : "stale"}>
        {offers.value ? <Offers quote={offers.value} wish={wish} choose={choose} /> : <Pending answer={offers} />}
        <Checkout bid={bid} limit={template.service ? undefined : price.limit} budget={offers.value?.budget} day={offers.value?.day_cost} />
      </Panel>
      {original.notice}
      {template.service && <ReplacedService name={filled.options.serve || template.service.name} />}
      {problem && <Pending answer={{ error: problem }} />}
      <div class="row">
        <button class="primary large" disabled={isSending || !bid || offers.key !== question || !original.isKnown}>
          {t("submit")}
        </button>
        <a class="button" href="#/platform">
          {t("back")}
        </a>
      </div>
    </form>
  );
}

async function readBudgets(): Promise<string[]> {
  const { organisation, user } = state.me!;
  const { budgets } = await get<{ budgets: Budget[] }>(
    organisation ? `organisations/${organisation.id}/balance` : "budgets",
  );
  const isUsable = ({ closed, members }: Budget) =>
    !closed && (organisation || members.includes(user) || members.includes("*"));
  return budgets.filter(isUsable).map((budget) => budget.name);
}

export function TemplateForm({ name }: { name: string }) {
  const answer = useAnswer("", () => Promise.all([readTemplates(), readDatasets(), readBudgets()]));
  if (!answer.value) return <Pending answer={answer} />;
  const [templates, datasets, budgets] = answer.value;
  const template = templates.find((each) => each.name === name);
  return template ? <Form {...{ template, datasets, budgets }} /> : <Pending answer={{ error: t("templateGone") }} />;
}
