// A new job: form and script side by side, and the offers for it, renewed at each pause in typing.
import { useEffect, useMemo, useState } from "preact/hooks";
import { fetchingMs, get, post, report, request, useAnswer } from "../api";
import { Bids, Choice, Field, Panel, Pending } from "../parts";
import { imageOf, offersFor, option, parts, quoted, readScript, withOptions } from "../script";
import { originalOf, type Original } from "../script_bytes";
import { place, state } from "../state";
import { bytes, span, t, word } from "../text";
import type { Entry, Job } from "../types";
import { openPools } from "./sites";

interface Draft {
  script: string;
  original?: Original;
  inputs: { entries: Entry[] };
  arguments?: string[];
  environment?: Record<string, string>;
  workdir?: string;
}

const blank: Draft = { script: "#!/bin/bash\n#HANSA --time 1h\n", inputs: { entries: [] } };

async function upload(file: File): Promise<Entry> {
  const pieceBytes = 4 << 20;
  const chunks: string[] = [];
  for (let at = 0; at < file.size; at += pieceBytes) {
    const response = await request("files", { method: "POST", body: file.slice(at, at + pieceBytes), signal: null });
    chunks.push(...(await response.json()).chunks);
  }
  return { path: file.name, kind: "file", mode: "0755", size_bytes: file.size, chunks };
}

// What its command line had added to its script becomes lines of the script.
async function draftOf(id: string): Promise<Draft> {
  const [job, { outputs, script_base64, ...source }] = await Promise.all([
    get<Job>(`jobs/${id}`),
    get<Required<Omit<Draft, "original">> & { outputs: string[]; script_base64?: string }>(`jobs/${id}/source`),
  ]);
  const original = script_base64 ? originalOf(script_base64) : undefined;
  const text =
    original?.text || source.script || `#!/bin/bash\n${source.arguments.splice(0).map(quoted).join(" ")}\n`;
  const own = (await readScript(text)).job.resources;
  const { nodes, cores_per_node, accelerators_per_node, memory_bytes_per_node, models } = job.request;
  const [head, commands] = parts(
    withOptions(text, {
      name: job.name,
      time: job.time_limit_s % 60 ? `${job.time_limit_s}s` : `${job.time_limit_s / 60}m`,
      gpu: models.join(","),
      image: imageOf(job),
      ...(own.nodes !== nodes && { nodes: String(nodes) }),
      ...(own.cores_per_node !== cores_per_node && { cpus: String(cores_per_node) }),
      ...((own.accelerators_per_node ?? 0) !== accelerators_per_node && {
        gpus: String(nodes * accelerators_per_node),
      }),
      ...(memory_bytes_per_node > 0 && { mem: `${memory_bytes_per_node / 2 ** 20}M` }),
    }),
  );
  const results = head.includes("#HANSA --output")
    ? []
    : outputs.map((pattern) => `#HANSA --output ${quoted(pattern)}\n`);
  return { ...source, original, script: head + results.join("") + commands };
}

export function NewJob() {
  const kept = `draft of ${state.me!.user}`; // through a reload, and an expired sign-in
  const { again, ...wanted } = Object.fromEntries(place().query);
  const [draft, setDraft] = useState(() => {
    const known = Object.entries(wanted).filter(([name, value]) => /^[a-z]+$/.test(name) && /^[\w-]+$/.test(value));
    return {
      ...blank,
      script:
        known.length > 0
          ? withOptions(blank.script, Object.fromEntries(known))
          : (sessionStorage.getItem(kept) ?? blank.script),
    };
  });
  const [busy, setBusy] = useState(false);
  const { script } = draft;
  useEffect(() => {
    if (again) draftOf(encodeURIComponent(again)).then(setDraft, report);
  }, [again]);
  const offers = useAnswer(script, offersFor, 400);
  const key = useMemo(() => crypto.getRandomValues(new Uint32Array(4)).join("-"), [draft]); // guards a double click

  const setScript = (text: string) => {
    setDraft((last) => ({ ...last, script: text }));
    sessionStorage.setItem(kept, text);
  };
  const setFile = (path: string, ...entry: Entry[]) =>
    setDraft((last) => ({
      ...last,
      inputs: { ...last.inputs, entries: [...last.inputs.entries.filter((each) => each.path !== path), ...entry] },
    }));
  const work = (task: () => Promise<void>) => {
    setBusy(true);
    task()
      .catch(report)
      .finally(() => setBusy(false));
  };
  const addFiles = (files: File[]) =>
    work(async () => {
      for (const file of files) setFile(file.name, await upload(file));
    });
  const submit = (event: Event) => {
    event.preventDefault();
    work(async () => {
      const { job } = await readScript(script, draft.original);
      const environment = { ...draft.environment, ...job.environment };
      const { id } = await post<{ id: string }>(
        "jobs",
        { outputs: ["*"], ...draft, script: undefined, original: undefined, ...job, environment },
        { "Idempotency-Key": key },
        fetchingMs,
      );
      sessionStorage.removeItem(kept);
      location.hash = `#/jobs/${id}`;
    });
  };

  const of = (name: string) => ({
    value: option(script, name),
    set: (value: string) => setScript(withOptions(script, { [name]: value })),
  });
  const read = offers.value?.job.resources;
  const [head, commands] = parts(script);
  const models = [...new Set([option(script, "gpu"), ...openPools().map((pool) => pool.model)])].filter(Boolean);
  return (
    <form onSubmit={submit}>
      <div class="columns">
        <section>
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
          <div class="row" role="group" aria-label={t("files")}>
            <label class="button">
              {t("addFiles")}
              <input
                type="file"
                multiple
                onChange={(event) => {
                  addFiles([...event.currentTarget.files!]);
                  event.currentTarget.value = "";
                }}
              />
            </label>
            {draft.inputs.entries.slice(0, 20).map((entry) => (
              <span>
                {entry.path} ({bytes(entry.size_bytes ?? 0)}){" "}
                <button type="button" aria-label={t("remove", entry.path)} onClick={() => setFile(entry.path)}>
                  ×
                </button>
              </span>
            ))}
            {busy && t("uploading")}
          </div>
          <div class="fields">
            <Field
              label="gpus"
              type="number"
              min={0}
              placeholder={String((read?.accelerators_per_node ?? 0) * (read?.nodes ?? 1))}
              {...of("gpus")}
            />
            <Choice
              label="model"
              options={[["", t("anyModel")], ...models.map((model) => [model, model])]}
              {...of("gpu")}
            />
            <Field label="image" placeholder="python:3.12" {...of("image")} />
            <Field label="limit" placeholder={read?.time_limit_s ? span(read.time_limit_s) : ""} {...of("time")} />
            <Choice
              label="prefer"
              options={["fastest", "cheapest", "local"].map((each) => [each, word(each)])}
              {...of("prefer")}
              value={option(script, "prefer") || "fastest"}
            />
          </div>
          <details>
            <summary>{t("more")}</summary>
            <div class="fields">
              <Field label="name" placeholder={offers.value?.job.name} {...of("name")} />
              <Field label="outputs" placeholder="*" {...of("output")} />
              <Field label="nodes" type="number" min={1} placeholder={String(read?.nodes ?? 1)} {...of("nodes")} />
              <Field
                label="cores"
                type="number"
                min={1}
                placeholder={String(read?.cores_per_node ?? 1)}
                {...of("cpus")}
              />
              <Field label="memory" {...of("mem")} />
              <Field label="array" {...of("array")} />
              <Field label="region" {...of("region")} />
              <Field label="onlySites" {...of("sites")} />
              <Field label="budget" {...of("account")} />
            </div>
          </details>
          <button class="primary" disabled={busy}>
            {t("submit")}
          </button>
        </section>
        <section>
          <label>
            {t("script")}
            <textarea
              rows={15}
              spellcheck={false}
              value={script}
              onInput={(event) => setScript(event.currentTarget.value)}
            />
          </label>
          {draft.original && <p>{t("scriptNotUtf8", draft.original.encoding)}</p>}
          <p class="faint">{t("scriptHelp")}</p>
        </section>
      </div>
      <Panel title="offers" class={offers.key === script ? "" : "stale"}>
        {offers.value ? <Bids bids={offers.value.quotes} hours={offers.value.hours} /> : <Pending answer={offers} />}
        {offers.value?.warnings.map((warning) => (
          <p>{warning}</p>
        ))}
        {offers.value?.inputs
          .filter((path) => !draft.inputs.entries.some((entry) => entry.path === path))
          .map((path) => (
            <p>
              {t("addFiles")}: {path}
            </p>
          ))}
      </Panel>
    </form>
  );
}
