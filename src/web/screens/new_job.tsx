// A new job: form and script side by side, and the offers for it, renewed at each pause in typing.
import { useEffect, useMemo, useState } from "preact/hooks";
import { report, useAnswer } from "../api";
import { sum } from "../capacity";
import { datasetChoices, readDatasets } from "../datasets";
import { blank, draftOf, setDraft, setFile, theDraft, type Draft } from "../draft";
import { Choice, Panel, Pending } from "../parts";
import { Bids } from "../parts/bids";
import { Checkout, newKey, submitJob } from "../parts/checkout";
import { Guarded } from "../parts/guarded";
import { Icon } from "../parts/icon";
import { type OriginalJob, useOriginal } from "../parts/original";
import { mostOf, usePrice } from "../price";
import { offersFor, option, parts, readScript, withArchive, withOptions } from "../script";
import { originalOf } from "../script_bytes";
import { place, redraw, tell } from "../state";
import { addressOf, best } from "../templates";
import { amount, bytes, retold, t } from "../text";
import type { Bid, Quote } from "../types";
import { upload } from "../upload";
import { JobFields, mainFields, moreFields } from "./job_fields";

const filesShown = 20;

// It goes on while other screens are shown.
let uploading: { sent: number; all: number } | null = null;
addEventListener("beforeunload", (event) => uploading && event.preventDefault());

async function addFiles(files: File[]): Promise<void> {
  const progress = (uploading = { sent: 0, all: sum(files, (file) => file.size) });
  redraw();
  for (const file of files) {
    const before = progress.sent;
    const show = (sent: number) => {
      progress.sent = before + sent;
      redraw();
    };
    await upload(file, show).then(
      (entry) => setFile(file.name, entry),
      (error) => tell(t("notUploaded", file.name, error.message)),
    );
  }
  uploading = null;
  redraw();
}

function Files({ draft }: { draft: Draft }) {
  const entries = draft.fields.inputs.entries.filter((entry) => entry.kind !== "folder");
  const pick = ({ currentTarget }: { currentTarget: HTMLInputElement }) => {
    addFiles([...currentTarget.files!]);
    currentTarget.value = "";
  };
  return (
    <div class="row" role="group" aria-label={t("files")}>
      <label class="button">
        <Icon of="upload" /> {t("addFiles")}
        <input type="file" multiple disabled={Boolean(uploading)} onChange={pick} />
      </label>
      {entries.slice(0, filesShown).map((entry) => (
        <span class="chip">
          {t("fileAndSize", entry.path, bytes(entry.size_bytes ?? 0))}
          <button type="button" aria-label={t("remove", entry.path)} onClick={() => setFile(entry.path)}>
            ×
          </button>
        </span>
      ))}
      {entries.length > filesShown && t("moreFiles", amount(entries.length - filesShown))}
      {uploading && (
        <span class="row">
          <progress aria-label={t("files")} value={uploading.sent} max={uploading.all} />
          {t("uploading", bytes(uploading.sent), bytes(uploading.all))}
        </span>
      )}
    </div>
  );
}

function KeptArchive({ draft }: { draft: Draft }) {
  const file = draft.archive!.volumes[0].name!.split(/[/@]/)[1];
  const remove = () => setDraft({ ...draft, archive: undefined, script: withOptions(draft.script, { image: "" }) });
  return (
    <div class="row">
      <span class="chip">
        {t("archiveKept", file)}
        <button type="button" aria-label={t("remove", file)} onClick={remove}>
          ×
        </button>
      </span>
    </div>
  );
}

function DatasetField({ script, setScript }: { script: string; setScript: (script: string) => void }) {
  const chosen = option(script, "dataset");
  const choices = [["", t("withoutDataset")], ...datasetChoices(useAnswer("", readDatasets).value ?? [], chosen)];
  const variable = `$HANSA_DATASET_${chosen.split(/[@:]/)[0].replace(/\W/g, "_").toUpperCase()}`;
  const set = (dataset: string) => setScript(withOptions(script, { dataset }));
  return (
    <div>
      <Choice label="datasetField" options={choices} value={chosen} set={set} />
      <small>{chosen ? t("datasetPath", variable) : <a href="#/datasets">{t("uploadData")}</a>}</small>
    </div>
  );
}

// A job of a template returns to that template's form.
function begin(draft: Draft): void {
  const origin = JSON.parse(draft.fields.environment?.HANSA_TEMPLATE ?? "null");
  if (origin) location.replace(addressOf(origin.name, origin, draft.original));
  else setDraft(draft);
}

// "?again=JOB" or "?gpus=8" begins a draft. The address then loses it, so that a reload keeps what was changed since.
function useBeginning(): boolean {
  const query = String(place().query);
  useEffect(() => {
    if (!query) return;
    const { again, ...wanted } = Object.fromEntries(place().query);
    const known = Object.entries(wanted).filter(([name, value]) => /^[a-z]+$/.test(name) && /^[\w.-]+$/.test(value));
    const offered = { ...blank, script: withOptions(blank.script, Object.fromEntries(known)) };
    (again ? draftOf(encodeURIComponent(again)) : Promise.resolve(offered))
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
  const { job } = await readScript(draft.script, draft.originalBase64 ? originalOf(draft.originalBase64) : undefined);
  const environment = { ...draft.fields.environment, ...job.environment };
  const body = { outputs: ["*"], ...draft.fields, ...withArchive(job, draft.archive), environment, max_run_cost: limit };
  await submitJob("jobs", body, key, original);
  setDraft(blank);
}

type Offered = Quote & { tasks: number };

// An array that wants the soonest end spreads over all sites, so each of its tasks may go to the dearest.
function pricedBid(quote: Offered): Bid | undefined {
  const spreads = quote.tasks > 1 && quote.ranked_by === "time";
  const dearest = best(quote, (bid) => (bid.above_max_cost ? null : -mostOf(bid)));
  return (spreads ? dearest : quote.quotes.find((bid) => bid.chosen)) ?? best(quote);
}

function Offers({ quotes, ranked_by, budget, tasks, bid, limit }: Offered & { bid?: Bid; limit?: string }) {
  return (
    <>
      <Bids bids={quotes} unfolds />
      {bid && <small>{t(`rankedBy_${ranked_by}`)}</small>}
      {limit && tasks > 1 && <p>{t("arrayCost", amount(tasks))}</p>}
      <Checkout {...{ bid, limit, budget, tasks }} />
    </>
  );
}

function Form({ draft }: { draft: Draft }) {
  const { script, originalBase64, archive } = draft;
  const [isSending, setSending] = useState(false);
  const [hasMore] = useState(moreFields.some((field) => option(script, field.option)));
  const question = `${Boolean(archive)} ${script}`;
  const ask = () => offersFor(script, archive);
  const offers = useAnswer(question, ask, 400);
  const original = useOriginal(draft.original);
  const isReady = offers.key === question && original.isKnown && !uploading;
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
  const lacking = offers.value?.inputs.filter(
    (path) => !draft.fields.inputs.entries.some((each) => each.path === path),
  );
  return (
    <form onSubmit={send}>
      <div class="columns wide-narrow">
        <section class="stack">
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
          <Files draft={draft} />
          <DatasetField script={script} setScript={setScript} />
          {draft.folder && <p class="band warning">{t("folderStays", draft.folder)}</p>}
          <JobFields fields={mainFields} {...edited} />
          {archive && offers.value?.job.image === archive.named && <KeptArchive draft={draft} />}
          <details open={hasMore}>
            <summary>{t("more")}</summary>
            <JobFields fields={moreFields} {...edited} />
          </details>
        </section>
        <section>
          <label>
            {t("script")}
            <textarea
              rows={14}
              spellcheck={false}
              value={script}
              onInput={(event) => setScript(event.currentTarget.value)}
            />
          </label>
          {encoding && <p>{t("scriptNotUtf8", encoding)}</p>}
          <small>{t("scriptHelp")}</small>
        </section>
      </div>
      <Panel title="offers" class={offers.key === question ? "" : "stale"}>
        {offers.value ? <Offers {...offers.value} bid={bid} limit={price.limit} /> : <Pending answer={offers} />}
        {offers.value?.warnings.map((warning) => (
          <p>{retold(warning)}</p>
        ))}
        {lacking?.map((path) => (
          <p>{t("labelled", t("addFiles"), path)}</p>
        ))}
      </Panel>
      {original.notice}
      <div class="row">
        <button class="primary large" disabled={isSending || !isReady}>
          {t("submit")}
        </button>
        <Guarded label={t("startOver")} question={t("confirmStartOver")} run={() => setDraft(blank)} />
      </div>
    </form>
  );
}

export function NewJob() {
  return useBeginning() ? <Pending answer={{}} /> : <Form draft={theDraft()} />;
}
