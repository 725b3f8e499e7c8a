// A new job: form and script side by side, and the offers for it, renewed at each pause in typing.
import { useEffect, useMemo, useState } from "preact/hooks";
import { report, useAnswer } from "../api";
import { modelName } from "../cards";
import { blank, draftOf, setDraft, theDraft, type Draft } from "../draft";
import { readMachines } from "../machines";
import { Chip, Panel, Pending } from "../parts";
import { Bids } from "../parts/bids";
import { Checkout, newKey, submitJob } from "../parts/checkout";
import { Guarded } from "../parts/guarded";
import { type OriginalJob, useOriginal } from "../parts/original";
import { mostOf, usePrice } from "../price";
import { forAnyShell, offersFor, option, parts, type Reading, readScript, valuesOf, withArchive, withOptions, withValues } from "../script";
import { originalOf } from "../script_bytes";
import { place, redraw } from "../state";
import { addressOf, best } from "../templates";
import { amount, retold, siteName, span, t, wait } from "../text";
import type { Bid, Quote } from "../types";
import { isImageUploading } from "./images";
import { CardChoice, DatasetChoice, ImageChoice } from "./job_choices";
import { fieldsNamed, JobFields, moreFields } from "./job_fields";
import { areFilesUploading, JobFiles } from "./job_files";
import { RestoredFiles, UnsavedFiles } from "./machines";

function KeptArchive({ draft }: { draft: Draft }) {
  const file = draft.archive!.volumes[0].name!.split(/[/@]/)[1];
  const remove = () => setDraft({ ...draft, archive: undefined, script: withOptions(draft.script, { image: "" }) });
  return (
    <div class="row">
      <Chip name={file} remove={remove}>
        {t("archiveKept", file)}
      </Chip>
    </div>
  );
}

// Repeating a job that came from a template opens that template's form instead of this one.
function begin(draft: Draft): void {
  const origin = JSON.parse(draft.fields.environment?.HANSA_TEMPLATE ?? "null");
  if (origin) location.replace(addressOf(origin.name, origin, draft.original));
  else setDraft(draft);
}

// Applies the URL's options to the draft. A job in the copy of a machine's workspace starts from a blank draft.
function withWanted(draft: Draft, wanted: URLSearchParams): Draft {
  const known = [...wanted].filter(([name, value]) => /^[a-z][a-z-]*$/.test(name) && /^[\w.@:/,-]*$/.test(value));
  const before = wanted.has("workspace-copy") ? blank : draft;
  const script = withOptions(before.script, Object.fromEntries(known.filter(([name]) => name !== "dataset")));
  const datasets = known.filter(([name, value]) => name === "dataset" && value).map(([, value]) => value);
  const others = valuesOf(script, "dataset").filter((each) => !datasets.some((one) => one.split("@")[0] === each.split("@")[0]));
  return { ...before, script: datasets.length > 0 ? withValues(script, "dataset", [...others, ...datasets]) : script };
}

// The line comes from the machine and not from the address, since a link must not be able to put commands into a job.
async function withSetupOf(name: string | null, draft: Draft): Promise<Draft> {
  const setup = name && (await readMachines()).find((each) => each.name === name)?.options.setup;
  return setup ? { ...draft, script: withOptions(draft.script, { setup }) } : draft;
}

function CopyOfMachine({ name, remove }: { name: string; remove: () => void }) {
  const machine = useAnswer("", readMachines).value?.find((each) => each.name === name);
  return (
    <div>
      <Chip name={name} remove={remove}>
        {t("formCopyOf", name)}
      </Chip>
      <small>{t("formCopy", name)}</small>
      <RestoredFiles machine={machine} />
      <UnsavedFiles machine={machine} />
    </div>
  );
}

// "?again=JOB" begins a draft, and "?gpus=8" changes it. The query is then removed, so that a reload keeps later edits.
function useBeginning(): boolean {
  const query = String(place().query);
  useEffect(() => {
    if (!query) return;
    const wanted = place().query;
    const again = wanted.get("again");
    (again ? draftOf(encodeURIComponent(again)) : withSetupOf(wanted.get("workspace-copy"), withWanted(theDraft(), wanted)))
      .then(begin)
      .catch(report)
      .finally(() => {
        if (String(place().query) === query) history.replaceState(null, "", "#/new");
        redraw();
      });
  }, [query]);
  return Boolean(query);
}

async function submit(draft: Draft, key: string, original: OriginalJob, limit?: string): Promise<void> {
  const { job } = await readScript(forAnyShell(draft.script), draft.originalBase64 ? originalOf(draft.originalBase64) : undefined);
  // Without PYTHONUNBUFFERED, the log stays empty while a Python program runs.
  const environment = { PYTHONUNBUFFERED: "1", ...draft.fields.environment, ...job.environment };
  const results = { outputs: ["*"], changes_only: !job.outputs };
  const body = { ...results, ...draft.fields, ...withArchive(job, draft.archive), environment, max_run_cost: limit };
  await submitJob("jobs", body, key, original);
  setDraft(blank);
}

type Offered = Quote & { tasks: number };

// The bid whose price is shown. An array that is ranked by time spreads over all sites, so it shows the dearest bid.
function pricedBid(quote: Offered): Bid | undefined {
  const spreads = quote.tasks > 1 && quote.ranked_by === "time";
  const dearest = best(quote, (bid) => (bid.above_max_cost ? null : -mostOf(bid)));
  return (spreads ? dearest : quote.quotes.find((bid) => bid.chosen)) ?? best(quote);
}

function Offers({ quotes, ranked_by, tasks }: Offered) {
  return (
    <Panel title="offers">
      <Bids bids={quotes} unfolds />
      {quotes.some((bid) => bid.offers) && <small>{t(`rankedBy_${ranked_by}`)}</small>}
      {tasks > 1 && <p>{t("arrayCost", amount(tasks))}</p>}
    </Panel>
  );
}

function Order({ job, budget, tasks, bid, limit }: Offered & Reading & { bid?: Bid; limit?: string }) {
  const { nodes, accelerators_per_node: gpus, cores_per_node: cores, time_limit_s = 3600 } = job.resources;
  return (
    <>
      {bid ? (
        <p>
          <strong>{`${nodes * (gpus || cores)} × ${(gpus && modelName(bid.model ?? "")) || "CPU"} · ${span(time_limit_s)}`}</strong>
          <small>{t("formStart", siteName(bid.site), wait(bid.start_s!))}</small>
        </p>
      ) : (
        <p class="band warning">{t("noOffer")}</p>
      )}
      <Checkout {...{ bid, limit, budget, tasks }} />
    </>
  );
}

function Form({ draft }: { draft: Draft }) {
  const { script, originalBase64, archive } = draft;
  const [isSending, setSending] = useState(false);
  const ofCard = ["gpu", "gpu-memory", "cpus", "mem"];
  const [hasMore] = useState(moreFields.some((field) => !ofCard.includes(field.option) && option(script, field.option)));
  const question = `${Boolean(archive)} ${script}`;
  const ask = () => offersFor(script, archive);
  const offers = useAnswer(question, ask, 400);
  const original = useOriginal(draft.original);
  const isReady = offers.key === question && original.isKnown && !areFilesUploading() && !isImageUploading();
  const bid = offers.value && pricedBid(offers.value);
  const price = usePrice(bid, offers.value?.quotes);
  const key = useMemo(newKey, [draft]);
  const encoding = useMemo(() => originalBase64 && originalOf(originalBase64).encoding, [originalBase64]);
  const send = (event: Event) => {
    event.preventDefault();
    setSending(true);
    price
      .confirm(async () => (await ask()).quotes)
      .then(() => submit(draft, key, original, price.limit))
      .catch(report)
      .finally(() => setSending(false));
  };
  const setScript = (text: string) => setDraft({ ...theDraft(), script: text });
  const edited = { script, setScript, reading: offers.value };
  const [head, commands] = parts(script);
  const copied = option(script, "workspace-copy");
  const lacking = offers.value?.inputs.filter(
    (path) => !draft.fields.inputs.entries.some((each) => `${each.path}/`.startsWith(path.replace(/\/?$/, "/"))),
  );
  return (
    <form onSubmit={send}>
      <div class="columns wide-narrow">
        <div class="steps">
          <Panel title="chooseCard" class="stack">
            <CardChoice {...edited} />
          </Panel>
          <Panel title="formCode" class="stack">
            {copied ? (
              <CopyOfMachine name={copied} remove={() => setScript(withOptions(script, { "workspace-copy": "" }))} />
            ) : (
              <JobFiles draft={draft} />
            )}
            {draft.folder && <p class="band warning">{t("folderStays", draft.folder)}</p>}
            <label>
              {t("command")}
              <textarea
                rows={4}
                required
                spellcheck={false}
                placeholder="python3 train.py"
                value={commands}
                onInput={(event) => setScript(head + event.currentTarget.value)}
              />
            </label>
            <DatasetChoice {...edited} />
          </Panel>
          <Panel title="formSoftware" class="stack">
            <ImageChoice {...edited} />
            {archive && offers.value?.job.image === archive.named && <KeptArchive draft={draft} />}
            <JobFields fields={fieldsNamed("setup")} {...edited} />
          </Panel>
          <Panel title="formWishes" class="stack">
            <JobFields fields={fieldsNamed("name", "prefer", "deadline", "max-cost")} {...edited} />
            <details open={hasMore}>
              <summary>{t("more")}</summary>
              <JobFields fields={moreFields} {...edited} />
            </details>
          </Panel>
        </div>
        <div class="order">
          <Panel title="formPrice" class={offers.key === question ? "" : "stale"}>
            {offers.value ? <Order {...offers.value} bid={bid} limit={price.limit} /> : <Pending answer={offers} />}
            {offers.value?.warnings.map((warning) => (
              <p>{retold(warning)}</p>
            ))}
            {lacking?.map((path) => (
              <p>{t("labelled", t("addFiles"), path)}</p>
            ))}
            {original.notice}
            <div class="row">
              <button class="primary large" disabled={isSending || !isReady}>
                {t("submit")}
              </button>
              <Guarded label={t("startOver")} question={t("confirmStartOver")} run={() => setDraft(blank)} />
            </div>
          </Panel>
          <section>
            <label>
              {t("script")}
              <textarea
                rows={11}
                spellcheck={false}
                value={script}
                onInput={(event) => setScript(event.currentTarget.value)}
              />
            </label>
            {encoding && <p>{t("scriptNotUtf8", encoding)}</p>}
            <small>{t("scriptHelp")}</small>
          </section>
        </div>
      </div>
      {offers.value && <Offers {...offers.value} />}
    </form>
  );
}

export function NewJob() {
  return useBeginning() ? <Pending answer={{}} /> : <Form draft={theDraft()} />;
}
