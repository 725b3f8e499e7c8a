// Texts, numbers and reasons in the reader's language. Most sentences of reasons are the daemon's (GET /v1/reasons).
import { chinese } from "./chinese";
import { english } from "./english";
import { ownSentences } from "./generated/reasons";
import { inChinese } from "./retold";
import { redraw, state } from "./state";
import { areaTexts } from "./texts";
import type { Texts } from "./texts/area";
import type { Reason, Values } from "./types";

export type Text = keyof typeof english | keyof typeof areaTexts;

const prefersChinese = navigator.language.startsWith("zh");
export let language = localStorage.getItem("language") ?? (prefersChinese ? "zh" : "en");
let sentences: Record<string, string> = {};
let loading: Promise<unknown> | undefined;
let onlyCommon = true;

function fetchSentences(wanted: string): Promise<unknown> {
  return fetch(`v1/reasons?language=${wanted}&common=${onlyCommon}`, { signal: AbortSignal.timeout(20_000) })
    .then((answer) => (answer.ok ? answer.json() : Promise.reject(new Error(answer.statusText))))
    .then((all) => (sentences = all))
    .catch(() => (loading = undefined));
}

// Loads the sentences of reasons on demand: they are a quarter of the page's bytes, and the front page needs none.
// Those about a site's setup are loaded only with `all`.
export function loadSentences(all = false): Promise<unknown> {
  if (all && onlyCommon) {
    onlyCommon = false;
    loading = Promise.resolve(loading).then(() => fetchSentences(language));
  }
  return (loading ??= fetchSentences(language));
}

export async function speak(wanted: string): Promise<void> {
  if (loading || state.token) await (loading = fetchSentences(wanted));
  document.documentElement.lang = language = wanted;
  redraw();
}

const han = /\p{Script=Han}/u;

// Fills a text's slots. Chinese texts have spaces around slots; a space between two Chinese characters is dropped.
function filled(text: string, valueOf: (slot: string) => string): string {
  const parts = text.split(/\{([^{}]+)\}/).map((part, i) => (i % 2 ? valueOf(part) : part));
  const isHan = (sign = "") => language === "zh" && han.test(sign);
  const closed = (part: string, i: number) => {
    const [before, after] = [parts[i - 1]?.at(-1) ?? "", parts[i + 1]?.[0] ?? ""];
    const between = (space: string, at: number) =>
      isHan(part[at - 1] ?? before) && isHan(part[at + 1] ?? after) ? "" : space;
    return part.replace(/^ | $/g, between);
  };
  return parts.map((part, i) => (i % 2 ? part : closed(part, i))).join("");
}

export function t(key: Text, ...values: (string | number)[]): string {
  const common = key as keyof typeof english;
  const both = (areaTexts as Texts)[key] ?? [english[common], chinese[common]];
  return filled(both[language === "zh" ? 1 : 0], (slot) => String(values[Number(slot)]));
}

export function retold(text: string): string {
  return language === "zh" ? inChinese(text) : text;
}

export function listed(items: string[]): string {
  return items.join(t("listMark"));
}

// Translates a word of the API. An unknown word, as from a later release, stays as it is.
export function word(name: string): string {
  const key = name.replace(" ", "_");
  return Object.hasOwn(english, key) || Object.hasOwn(areaTexts, key) ? t(key as Text) : name;
}

export function amount(value: number, digits = 0): string {
  return value.toLocaleString(language, { maximumFractionDigits: digits });
}

export function money(value: number): string {
  return value.toLocaleString(language, { minimumFractionDigits: 2, maximumFractionDigits: 2 });
}

export function priced(sum: string, currency = ""): string {
  return `${sum} ${language === "zh" && currency === "CNY" ? "元" : currency}`.trim();
}

// Formats an amount with two decimals. A tiny amount becomes "< 0.01", so that a short run does not look free.
export function cost(sum: string, currency = ""): string {
  const rounded = Math.sign(Number(sum)) * cents(Math.abs(Number(sum)));
  return priced(Number(sum) > 0 && rounded === 0 ? "< 0.01" : money(rounded / 100 || 0), currency);
}

export function cents(sum: string | number): number {
  return Math.round(Math.round(Number(sum) * 1e6) / 1e4);
}

// What a voucher pays and what is left. As on a statement, the two add up to the whole as it is shown.
export function payersParts(voucher: string, own: string, currency = ""): string[] {
  const whole = Number(voucher) + Number(own);
  const inCents = [cents(voucher), cents(whole) - cents(voucher)].map((part) => money(part / 100));
  return inCents.map((part) => priced(part, currency));
}

export function unitPrice(price: number, currency = ""): string {
  return priced(price.toLocaleString(language, { minimumFractionDigits: 2, maximumFractionDigits: 6 }), currency);
}

// Formats an estimate with three significant digits, as the command `hansa` does.
export function estimate(value?: number | null): string {
  if (typeof value !== "number") return "–";
  if (value > 0 && value < 0.001) return "< 0.001";
  return value >= 100 ? amount(value) : value.toLocaleString(language, { maximumSignificantDigits: 3 });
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

export function clock(time: number): string {
  return new Date(time).toLocaleTimeString(language, { hour: "2-digit", minute: "2-digit", hourCycle: "h23" });
}

export function moment(time: string | number | null): string {
  return time
    ? new Date(time).toLocaleString(language, {
        year: new Date(time).getFullYear() === new Date().getFullYear() ? undefined : "numeric",
        month: "short",
        day: "numeric",
        hour: "2-digit",
        minute: "2-digit",
        hourCycle: "h23",
      })
    : "";
}

// Names a site by its title, unless the title is Chinese and the page is in English.
export function titled(site: string, title = ""): string {
  return title && (language === "zh" || !han.test(title)) ? title : site;
}

// If two sites have the same title, the site's name is added to it.
export function siteName(site: string | null): string {
  const title = titled(site ?? "", state.sites.get(site ?? "")?.title);
  return site && title !== site && state.sharedTitles.has(title) ? t("withRemark", title, site) : title;
}

export function regionName(region: string): string {
  return state.regionTitles.get(region)?.[language === "zh" ? "zh" : "en"] ?? region;
}

// A site, or for a centre the region behind it: "cn/west/gansu through wujiang".
export function placeName(site: string | null, region?: string): string {
  return region ? t("regionThrough", regionName(region), siteName(site)) : siteName(site);
}

// The name to show for an organisation's budget, which is given as "3fa91c07:vision" or as "vision".
export function budgetName(budget: string): string {
  const name = budget.split(":").at(-1)!;
  return name === "main" ? t("budgetMain") : name;
}

export function counted(name: string, count: number): string {
  return t("counted", amount(count), word(name).toLowerCase());
}

export function counts(values: Values): string {
  const given = Object.entries(values).filter(([name]) => name !== "also");
  return given.map(([name, count]) => counted(name, Number(count))).join(t("commaMark"));
}

// Finds the label that the form shows for a field of the API. An input's `name` is that of the field that it fills.
function labelOf(field: string): string {
  return document.getElementsByName(field)[0]?.closest("label")?.firstChild?.textContent ?? field;
}

function shownText(name: string, text: string): string {
  if (name === "resources") return retold(text);
  if (name === "field") return labelOf(text);
  if (name === "available") return priced(...(text.split(" ") as [string, string])); // unrounded, so all can be moved
  if (name === "budget" && state.me?.person) return `“${budgetName(text)}”`;
  if (["site", "host", "origin", "peer", "custodian"].includes(name)) return siteName(text);
  if (["from", "until", "at", "start", "end", "deadline"].includes(name) && Date.parse(text)) return moment(text);
  if (["cost", "most", "left", "missing", "balance"].includes(name) && /^[\d.]+( \w+)?$/.test(text))
    return cost(...(text.split(" ") as [string, string]));
  return name === "state" ? word(text).toLowerCase() : text;
}

function shown(name: string, value: Values[string], format = ""): string {
  if (typeof value === "string") return shownText(name, value);
  if (Array.isArray(value)) return clauses(value);
  if (format === "ms") return t("milliseconds", amount(value * 1000, 1));
  if (format === "percent") return `${amount(value * 100)}%`;
  return ["seconds", "span", "hours"].includes(format) ? span(value) : amount(value, 2);
}

// Returns the sentence for a reason code. A Slurm-style word such as "TooLate({at})" is split into "too late({at})".
function patternOf(code: string): string {
  if (loading && onlyCommon && !(code in sentences)) void loadSentences(true).then(redraw);
  const text = ownSentences[code]?.[language === "zh" ? 1 : 0] ?? sentences[code] ?? code.replaceAll("_", " ");
  return text.replace(/^(?:[A-Z][a-z]+)+(?=\(|$)/, (words) => words.replace(/\B[A-Z]/g, " $&").toLowerCase());
}

// The form asks for the outputs "*" when the user names none. It is no fault if that matches nothing, so don't say it.
function isWorthSaying({ code, values }: Reason): boolean {
  return code !== "output_unmatched" || values.pattern !== "*";
}

function clause({ code, values }: Reason, pattern = patternOf(code)): string {
  const text = filled(isWorthSaying({ code, values }) ? pattern : "", (slot) => {
    const [name, format] = slot.replace("?", "").split(":");
    if (name === "*") return counts(values);
    if (!(name in values)) return "";
    const value = shown(name, values[`${name}_reason`] || values[name], format);
    return slot.startsWith("?") ? t("labelled", "", value) : value;
  });
  return [text, clauses((values.also as Reason[] | undefined) ?? [])].filter(Boolean).join(t("clauseMark"));
}

function clauses(reasons: Reason[]): string {
  return reasons
    .map((reason) => clause(reason))
    .filter(Boolean)
    .join(t("clauseMark"));
}

export function sentence(code = "none", values: Values = {}): string {
  const capitalised = patternOf(code).replace(/^[a-z](?!batch|ystemd)/, (letter) => letter.toUpperCase());
  return clause({ code, values }, capitalised);
}
