// Texts, numbers and reasons in the reader's language. The sentences of reasons are the daemon's own (GET /v1/reasons).
import { chinese } from "./chinese";
import { english } from "./english";
import { place, redraw, state } from "./state";
import type { Values } from "./types";

export type Text = keyof typeof english;

const prefersChinese = navigator.language.startsWith("zh") || place().path[0] === "platform";
export let language = localStorage.getItem("language") ?? (prefersChinese ? "zh" : "en");
let sentences: Record<string, string> = {};

export async function speak(wanted: string): Promise<void> {
  sentences = await fetch(`v1/reasons?language=${wanted}`)
    .then((answer) => answer.json())
    .catch(() => sentences);
  document.documentElement.lang = language = wanted;
  redraw();
}

export function t(key: Text, ...values: (string | number)[]): string {
  return (language === "zh" ? chinese : english)[key].replace(/\{(\d)\}/g, (_, index) => String(values[index]));
}

// A word of the API; one of a later release stays as it is.
export function word(name: string): string {
  const key = name.replace(" ", "_");
  return Object.hasOwn(english, key) ? t(key as Text) : name;
}

export function amount(value: number, digits = 0): string {
  return value.toLocaleString(language, { maximumFractionDigits: digits });
}

export function money(value: number): string {
  return value.toLocaleString(language, { minimumFractionDigits: 2, maximumFractionDigits: 2 });
}

// An amount of the API. One below 1 keeps its digits, so that a short run does not look free.
export function cost(sum: string, currency: string): string {
  return `${Math.abs(Number(sum)) < 1 ? sum : money(Number(sum))} ${currency}`.trim();
}

export function span(seconds: number): string {
  const [unit, size] =
    seconds < 120
      ? ["second", 1]
      : seconds < 7200
        ? ["minute", 60]
        : seconds < 172800
          ? ["hour", 3600]
          : ["day", 86400];
  return (seconds / size).toLocaleString(language, { style: "unit", unit, maximumFractionDigits: size > 60 ? 1 : 0 });
}

export function wait(seconds: number): string {
  return seconds < 1 ? t("now") : span(seconds);
}

export function bytes(count: number): string {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, count)) / 10));
  return `${amount(count / 1024 ** power, 1)} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}

export function moment(time: string | number | null): string {
  return time
    ? new Date(time).toLocaleString(language, {
        month: "short",
        day: "numeric",
        hour: "2-digit",
        minute: "2-digit",
        hourCycle: "h23",
      })
    : "";
}

export function siteName(site: string | null): string {
  return site ? `${site} ${state.sites.get(site)?.title ?? ""}`.trim() : "";
}

function shown(value: Values[string], format = ""): string {
  if (typeof value === "string") return value;
  if (Array.isArray(value)) return value.map((each) => sentence(each.code, each.values)).join("; ");
  if (format === "ms") return `${amount(value * 1000, 1)} ms`;
  if (format === "percent") return `${amount(value * 100)}%`;
  return ["seconds", "span", "hours"].includes(format) ? span(value) : amount(value);
}

export function counts(values: Values): string {
  return Object.entries(values)
    .filter(([name]) => name !== "also")
    .map(([name, count]) => `${shown(count)} ${word(name)}`)
    .join(", ");
}

export function sentence(code = "none", values: Values = {}): string {
  const text = (sentences[code] ?? code).replace(/\{(\??)([\w*]+):?(\w*)\}/g, (_, optional, name, format) => {
    if (name === "*") return counts(values);
    const value = (language !== "en" && values[`${name}_reason`]) || values[name];
    return name in values ? (optional ? ": " : "") + shown(value, format) : "";
  });
  return values.also ? `${text}; ${shown(values.also)}` : text;
}
