// The operator's templates, and the offers for their jobs.
import { fetchingMs, get, post } from "./api";
import { language, money, priced, span, t, wait } from "./text";
import type { Bid, Quote, Resources, Schemas } from "./types";

type Translated = Schemas["Translated"];

export type TemplateField = Schemas["TemplateField"];

export type Template = Schemas["Template"] & { resources: Resources };

export interface Filled {
  values: Record<string, string>;
  options: Record<string, string>;
}

export async function readTemplates(): Promise<Template[]> {
  return (await get<{ templates: Template[] }>("templates")).templates;
}

export function translated(text: Translated): string {
  return language === "zh" ? text.zh : text.en;
}

export function sizeOf({ resources, service }: Template): string {
  const { nodes, cores_per_node: cores, accelerators_per_node: gpus, time_limit_s } = resources;
  return t(gpus ? "gpusFor" : "coresFor", nodes * (gpus ?? cores), span(time_limit_s ?? (service ? 86_400 : 3600)));
}

// Asks with prefer=cheapest, because each site then makes an offer for each of its pools.
export function offersOf(name: string, { values, options }: Partial<Filled> = {}): Promise<Quote> {
  return post(
    `templates/${name}/jobs?test_only=1`,
    { values, options: { ...options, prefer: "cheapest" } },
    {},
    fetchingMs,
  );
}

export type Measure = (bid: Bid) => number | null | undefined;

export const byRank: Measure = (bid) => bid.rank;

// The offer with the lowest `measure`. Among equal offers, the site's ranking decides.
export function best(quote: Quote | undefined, measure = byRank): Bid | undefined {
  const measured = quote?.quotes.filter((bid) => bid.offers && typeof measure(bid) === "number");
  return measured?.sort((a, b) => measure(a)! - measure(b)! || a.rank! - b.rank!)[0];
}

export function summary(bid?: Bid): string {
  return bid ? t("offer", wait(bid.start_s!), priced(money(bid.price_per_hour!), bid.currency)) : t("noOffer");
}

// The form keeps what was typed in its URL, so that it survives a reload.
export function addressOf(name: string, filled: Filled, original?: string | null): string {
  const pairs = (["values", "options"] as const).flatMap((part) =>
    Object.entries(filled[part]).map(([key, value]) => [`${part}.${key}`, value]),
  );
  if (original) pairs.push(["original", original]);
  return `#/platform/${encodeURIComponent(name)}?${new URLSearchParams(pairs)}`;
}
