// A script as the form edits it. The form owns the #HANSA lines that hold one option; the daemon reads the whole.
import { fetchingMs, post } from "./api";
import { scriptField, type Original } from "./script_bytes";
import { asTime } from "./typed";
import type { Job, JobForm, Quote, Reply } from "./types";

// Splits a script into its leading comments and its commands.
export function parts(script: string): [string, string] {
  const head = script.match(/^(?:\s*#.*\n)*/)![0];
  return [head, script.slice(head.length)];
}

export function quoted(text: string): string {
  return /^[\w.,:%/=+-]+$/.test(text) ? text : `'${text.replaceAll("'", `'"'"'`)}'`;
}

// Options that may stand alone, with the value that they then have. Any other value is joined by "=".
const alone: Record<string, string> = { reclaimable: "0s" };

function lineOf(name: string, value: string): string {
  return `#HANSA --${name}${value && value !== alone[name] ? (name in alone ? "=" : " ") + quoted(value) : ""}\n`;
}

function line(name: string): RegExp {
  return new RegExp(`^#HANSA --${name}(?:[ =](?:'(.*)'|(\\S*)))${name in alone ? "?" : ""}\n`, "m");
}

export function option(script: string, name: string): string {
  const found = parts(script)[0].match(line(name));
  return (found?.[1] ?? found?.[2] ?? (found && alone[name]) ?? "").replaceAll(`'"'"'`, "'");
}

// Sets each option's #HANSA line. An empty value removes the line.
export function withOptions(script: string, options: Record<string, string>): string {
  const [head, commands] = parts(script);
  const change = (text: string, [name, value]: [string, string]) => {
    const written = value && lineOf(name, value);
    return line(name).test(text) ? text.replace(line(name), () => written) : text + written;
  };
  return Object.entries(options).reduce(change, head) + commands;
}

export interface Word {
  name: string;
  value: string; // empty for a flag
}

// The words replace all lines of their names. A name may come several times.
export function withWords(script: string, words: Word[]): string {
  const [head, commands] = parts(script);
  const names = new Set(words.map((word) => word.name));
  const kept = head.replace(/^#HANSA --([\w-]+)(?:[ =](?:'.*'|\S*))?\n/gm, (all, name) => (names.has(name) ? "" : all));
  return kept + words.map(({ name, value }) => lineOf(name, value)).join("") + commands;
}

// All values of an option that may be given several times.
export function valuesOf(script: string, name: string): string[] {
  return parts(script)[0].split("\n").map((each) => option(`${each}\n`, name)).filter(Boolean);
}

export function withValues(script: string, name: string, values: string[]): string {
  const [head, commands] = parts(script);
  return head.replace(new RegExp(line(name), "gm"), "") + values.map((each) => lineOf(name, each)).join("") + commands;
}

const bashIfPresent = '[ -n "$BASH" ] || [ ! -x /bin/bash ] || exec /bin/bash "$0" "$@"\n';

// Small images have no bash. So a bash script for an image starts under sh, and switches to bash if that exists.
export function forAnyShell(script: string): string {
  const [head, commands] = parts(script);
  if (!option(script, "image") || !head.startsWith("#!/bin/bash\n")) return script;
  return head.replace("bash", "sh") + bashIfPresent + commands;
}

export function asWritten(script: string): string {
  const [head, commands] = parts(script);
  return commands.startsWith(bashIfPresent) ? head.replace("/sh", "/bash") + commands.slice(bashIfPresent.length) : script;
}

export function imagesOf(job: Job) {
  return job.request.volumes?.filter((volume) => volume.kind === "image" && !volume.model) ?? [];
}

// The name of the job's image, with its digest; empty for a job without an image.
export function imageOf(job: Job): string {
  return imagesOf(job)[0]?.name ?? "";
}

export type Reading = Reply<"read_script"> & { job: JobForm };

export function readScript(script: string, original?: Original): Promise<Reading> {
  const time = option(script, "time");
  const read = /[^ -~]/.test(time) ? withOptions(script, { time: asTime(time) }) : script;
  return post("scripts", scriptField(read, original));
}

// An image that came from a file. No name fetches it again, but the site has it.
export interface Archive {
  volumes: ReturnType<typeof imagesOf>;
  named?: string; // the --image value that stands for this archive in the script
}

// Makes the job use the archive's volumes, unless the script now names another image.
export function withArchive(job: JobForm, archive?: Archive) {
  return archive && job.image === archive.named ? { ...job, image: undefined, volumes: archive.volumes } : job;
}

// The offers for an array are for one of its tasks.
export async function offersFor(script: string, archive?: Archive): Promise<Reading & Quote> {
  const reading = await readScript(script);
  const job = withArchive(reading.job, archive);
  return { ...reading, ...(await post<Quote>("jobs?test_only=1", job, {}, fetchingMs)) };
}
