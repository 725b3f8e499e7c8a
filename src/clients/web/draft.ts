// The job that is being written, with its uploaded files. It outlasts a reload, and an expired sign-in.
import { get } from "./api";
import { type Archive, asWritten, imageOf, imagesOf, option, parts, quoted, readScript, withOptions, withWords } from "./script";
import { originalOf } from "./script_bytes";
import { redraw, state } from "./state";
import type { Entry, Job, JobList, Reply, With } from "./types";
import { timeWord } from "./typed";

export interface Draft {
  script: string;
  // What the job gets beside its script, as POST /v1/jobs takes it.
  fields: {
    inputs: { entries: Entry[]; modified?: (string | null)[] };
    arguments?: string[];
    environment?: Record<string, string>;
    workdir?: string;
  };
  singleFiles?: string[]; // the inputs that came without a folder
  originalBase64?: string; // the bytes of a script that is not UTF-8
  folder?: string; // the repeated job ran in this folder, whose files the page can't send
  original?: string; // the id of the job that this draft repeats
  archive?: Archive;
}

export const blank: Draft = { script: "#!/bin/bash\n#HANSA --time 1h\n", fields: { inputs: { entries: [] } } };

let current: { key: string; draft: Draft } | undefined;

export function theDraft(): Draft {
  const key = `job draft of ${state.me!.user}`;
  if (current?.key !== key) current = { key, draft: JSON.parse(sessionStorage.getItem(key) ?? "null") ?? blank };
  return current.draft;
}

export function setDraft(draft: Draft): void {
  theDraft();
  current!.draft = draft;
  try {
    sessionStorage.setItem(current!.key, JSON.stringify(draft));
  } catch {
    sessionStorage.removeItem(current!.key); // too large to store; remove the older draft, or a reload shows that
  }
  redraw();
}

export function forgetDrafts(): void {
  current = undefined;
  sessionStorage.clear();
}

// Replaces the inputs called `names` with `added`. Each input has a time, by which the host sees if the job changed it.
export function setFiles(names: Set<string>, added: Entry[] = []): void {
  const draft = theDraft();
  const { entries, modified } = draft.fields.inputs;
  const kept = [...entries.keys()].filter((i) => !names.has(entries[i].path.split("/")[0]));
  const now = new Date().toISOString().replace(/\.\d+/, "");
  const inputs = {
    ...draft.fields.inputs,
    entries: [...kept.map((i) => entries[i]), ...added],
    modified: [...kept.map((i) => modified?.[i] ?? now), ...added.map(() => now)],
  };
  setDraft({ ...draft, fields: { ...draft.fields, inputs } });
}

// Returns the job's --array value. The site does not keep a very long one, so that is rebuilt from the list of tasks.
async function arrayOf(job: Job): Promise<string> {
  if (job.task !== null) return String(job.task);
  if (!job.array_counts) return "";
  if (job.submission.options?.array) return job.submission.options.array;
  const tasks: (number | null)[] = [];
  for (let total = 1; tasks.length < total; ) {
    const list = await get<JobList>(`jobs?history=all&number=${job.number}&after=${job.number}_&offset=${tasks.length}`);
    tasks.push(...list.jobs.map((each) => each.task));
    total = list.total;
  }
  return [...tasks, job.array_waiting].filter((each) => each !== "").join(",");
}

// Returns the options for the job's size, but only those in which the job differs from its script's own lines.
async function sizeOf(job: Job, script: string): Promise<Record<string, string>> {
  const own = (await readScript(script)).job.resources;
  const { nodes, cores_per_node, accelerators_per_node, memory_bytes_per_node } = job.request;
  const { ntasks, "cpus-per-task": cpus } = job.submission.options ?? {};
  return {
    ...(own.nodes !== nodes && { nodes: String(nodes) }),
    ...(ntasks && { ntasks }),
    ...(own.cores_per_node !== cores_per_node && { cpus: cpus ?? (ntasks ? "" : String(cores_per_node)) }),
    ...((own.accelerators_per_node ?? 0) !== accelerators_per_node && { gpus: String(nodes * accelerators_per_node) }),
    ...(memory_bytes_per_node > 0 && memory_bytes_per_node !== own.memory_bytes_per_node && { mem: `${memory_bytes_per_node / 2 ** 20}M` }),
  };
}

type Source = With<Reply<"get_source">, "options">;

// Makes a draft that repeats a job. Options from the job's command line become #HANSA lines of the script.
export async function draftOf(id: string): Promise<Draft> {
  const [job, { script, script_base64, outputs, options, ...fields }] = await Promise.all([
    get<Job>(`jobs/${id}`),
    get<Source>(`jobs/${id}/source?options=true`),
  ]);
  const own = script_base64 ? originalOf(script_base64).text : script;
  const shell = imageOf(job) ? "sh" : "bash"; // many images have no bash
  const text = asWritten(own) || `#!/bin/${shell}\n${fields.arguments.splice(0).map(quoted).join(" ")}\n`;
  for (const name in fields.environment) if (name.startsWith("SLURM_ARRAY_TASK_")) delete fields.environment[name];
  const isSaved = /^(saved|listed):/.test(option(text, "image"));
  const isArchive = !isSaved && imageOf(job).startsWith("archive/");
  const namesArchive = /^(oci|docker)-archive:/.test(option(text, "image"));
  const sized = withOptions(text, {
    name: job.name,
    time: timeWord(Math.ceil(job.time_limit_s)),
    gpu: job.request.models.join(","),
    ...(!isSaved && !(isArchive && namesArchive) && { image: isArchive ? "" : imageOf(job) }),
    array: await arrayOf(job),
    ...(await sizeOf(job, text)),
  });
  const results = parts(sized)[0].includes("#HANSA --output") ? [] : outputs.filter((pattern) => pattern !== "*");
  // Prefer the script's own deadline, such as "8h", which counts from now. The site has only the old absolute time.
  const wishes = options.filter(({ name }) => name !== "deadline" || !/^#HANSA .*--deadline/m.test(parts(sized)[0]));
  return {
    script: withWords(sized, [...wishes, ...results.map((value) => ({ name: "output", value }))]),
    fields,
    originalBase64: script_base64,
    folder: job.submission.folder,
    original: job.id,
    archive: isArchive ? { volumes: imagesOf(job), named: (await readScript(sized)).job.image } : undefined,
  };
}
