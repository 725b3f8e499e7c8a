// The federation's history of supply and demand, and how its figures and times are written.
import { useRef } from "preact/hooks";
import { type Answer, get, useAnswer } from "./api";
import { grouped, sum } from "./capacity";
import { modelName } from "./cards";
import { amount, language, t } from "./text";
import type { Schemas } from "./types";

export type Report = Schemas["CapacityReport"];
export type Row = Schemas["CapacityRow"];
export type Step = Schemas["CapacityPoint"];

// The fields of a row or a step that hold all, used and waiting capacity.
export const measures = {
  cards: ["units", "used", "waiting"],
  pflops: ["pflops", "used_pflops", "waiting_pflops"],
} as const;
export type Measure = keyof typeof measures;

// A busy site refreshes the page every second, but a report may sum up years. So an answer serves for a minute.
export function useReport(query: string): Answer<Report> {
  const kept = useRef<{ path: string; at: number; report: Report }>(undefined);
  return useAnswer(`capacity/history?${query}`, async (path) => {
    if (kept.current?.path !== path || Date.now() - kept.current.at > 60_000)
      kept.current = { path, at: Date.now(), report: await get<Report>(path) };
    return kept.current.report;
  });
}

export function figure(value: number | null | undefined): string {
  return typeof value === "number" ? amount(value, value < 1 ? 2 : value < 100 ? 1 : 0) : t("planUnknown");
}

export function percent(share: number | null): string {
  return share === null ? t("planUnknown") : `${amount(share * 100)}%`;
}

export const day = { month: "short", day: "numeric" } as const;
export const hour = { hour: "2-digit", minute: "2-digit", hourCycle: "h23" } as const;

// Minutes ahead of UTC. A report's days are cut in the zone of the site's bills. Undefined is the reader's zone.
export type Zone = number | undefined;

export function timeIn(zone: Zone, at: number, parts: Intl.DateTimeFormatOptions): string {
  if (zone === undefined) return new Date(at).toLocaleString(language, parts);
  return new Date(at + zone * 60_000).toLocaleString(language, { ...parts, timeZone: "UTC" });
}

// "UTC+8", "UTC-3:30".
export function zoneName(zone: Zone = -new Date().getTimezoneOffset()): string {
  const [hours, minutes] = [Math.floor(Math.abs(zone) / 60), Math.abs(zone) % 60];
  return `UTC${zone < 0 ? "-" : "+"}${hours}${minutes ? `:${String(minutes).padStart(2, "0")}` : ""}`;
}

// "Dec 1, 2026, 00:00" and the last minute of a period, in the site's zone.
export function endsOf({ utc_offset_minutes }: Report, from_ms: number, until_ms: number): string[] {
  return [from_ms, until_ms - 1].map((at) => timeIn(utc_offset_minutes, at, { year: "numeric", ...day, ...hour }));
}

// The row that sums up a report: all accelerators, or the cores where there are none or they were chosen.
export function mainRow({ total, models }: Report): Row {
  return (!total.units && models.find((each) => each.model === "cpu")) || total;
}

const otherModels = new Map([["cpu", "cores"], ["any", "planAnyModel"], ["other", "planOtherModels"]] as const);

export function modelOf({ model }: { model: string }): string {
  const text = otherModels.get(model as "cpu");
  return text ? t(text) : modelName(model);
}

export function unitsOf(model: string, count: number | null | undefined): string {
  return typeof count === "number" ? t(model === "cpu" ? "planCoreCount" : "planCardCount", figure(count)) : t("planUnknown");
}

// "short for 12 hours, 96 cards missing at the peak"
export function shortageText(model: string, { short_hours, peak_missing }: Row | Step): string {
  const hours = t("planShortFor", figure(short_hours));
  return peak_missing ? hours + t("commaMark") + t("planMissing", unitsOf(model, peak_missing)) : hours;
}

export function costsOf({ spending }: Pick<Report, "spending">): Record<string, number> {
  return Object.fromEntries(grouped(spending, (each) => each.currency).map(([name, all]) => [name, sum(all, (each) => each.cost)]));
}
