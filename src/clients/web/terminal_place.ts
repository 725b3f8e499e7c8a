// Whose terminal the document shows, and the header that says so.
import { get } from "./api";
import { type Machine, readMachines, secondsUntil } from "./machines";
import { span, t } from "./text";
import type { Job } from "./types";

const terminalsMax = 4;
const [owner, given] = decodeURIComponent(location.hash.slice(1)).split("/");
const isOfMachine = owner.startsWith("@");
const name = isOfMachine ? owner.slice(1) : owner;

export const number = Math.min(terminalsMax, Number(given) || 1);
let stopsAt: number | undefined;
let notice = "";

async function findMachine(): Promise<Machine | undefined> {
  const machine = (await readMachines()).find((each) => (isOfMachine ? each.name : each.job?.id) === name);
  if (machine?.stops_at) stopsAt = Date.parse(machine.stops_at);
  return machine;
}

// Also learns when the job stops.
export async function jobToEnter(): Promise<string> {
  const machine = await findMachine().catch((error) => (isOfMachine ? Promise.reject(error) : undefined));
  if (isOfMachine && machine?.state !== "running") {
    stopsAt = isTimeOver() ? stopsAt : undefined;
    throw new Error(t("terminalMachineStopped", name));
  }
  if (machine) return machine.job!.id;
  const { started, time_limit_s } = await get<Job>(`jobs/${encodeURIComponent(name)}`);
  if (started) stopsAt = Date.parse(started) + time_limit_s * 1000;
  return name;
}

// The site stops a machine some seconds early, so that it is not charged beyond its time.
export const isTimeOver = () => stopsAt !== undefined && secondsUntil(stopsAt) < 10;

function element<Tag extends "a" | "span">(tag: Tag, textContent: string, more: Partial<HTMLElementTagNameMap[Tag]> = {}) {
  return Object.assign(document.createElement(tag), { textContent }, more);
}

export function drawHeader(news = ""): void {
  notice = news;
  const tabs = Array.from({ length: terminalsMax }, (_, i) =>
    element("a", String(i + 1), { href: `#${owner}/${i + 1}`, ariaCurrent: i + 1 === number ? "page" : null }),
  );
  const left = stopsAt ? t("labelled", t("machineTimeLeft"), span(secondsUntil(stopsAt))) : "";
  const back = element("a", name, { href: `./#/${isOfMachine ? "machines" : "jobs"}/${name}`, className: "owner" });
  document.querySelector("header")!.replaceChildren(back, element("span", t("terminal")), ...tabs, element("span", notice || left));
  document.title = `${name} · ${t("terminal")}`;
}

// A machine may have been given more time.
setInterval(() => void jobToEnter().catch(() => undefined).then(() => drawHeader(notice)), 30_000);
