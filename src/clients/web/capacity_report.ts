// The federation's history of supply and demand, and how its figures and times are written.
import { useRef } from "preact/hooks";
import { type Answer, get, useAnswer } from "./api";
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

// Formats a time in the zone of the site's bills, by which a report's days are cut, and not in the reader's zone.
export function siteTime(report: Report, at: number, parts: Intl.DateTimeFormatOptions): string {
  return new Date(at + report.utc_offset_minutes * 60_000).toLocaleString(language, { ...parts, timeZone: "UTC" });
}
