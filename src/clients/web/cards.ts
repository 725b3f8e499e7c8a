// What one can rent: a card or a core, with the share of its node that its price includes.
import { poolsOnOffer } from "./capacity";
import { option } from "./script";
import type { Pool } from "./types";

export interface Card {
  model: string; // empty for a CPU core
  pool?: string; // set if only the pool's name tells the card's memory; the job then asks for the pool, not the model
  gigabytes?: string; // the card's memory
  isMeasured?: boolean; // the site announced `gigabytes`, so the job can ask for that size
  perNode: number;
  cores: number; // `cores` and `mib` are the share of one card or core
  mib: number;
  currency?: string;
  price: number; // the lowest price among the pools that have this card
  isFrom?: boolean; // some pools are dearer than `price`
  free: number;
}

// Models by their memory in GB, as their makers sell them. Used for sites that don't announce a card's memory.
const modelsBySize = {
  "16": "t4",
  "24": "a10 a30 l4 3090 4090",
  "48": "a40 l20 l40 l40s",
  "80": "h100 h800",
  "141": "h200",
  "16/32": "v100",
  "32/64": "910b",
  "40/80": "a100 a800",
  "96/141": "h20",
};

const sizeInName = /[-_](\d+)gb?\b/i;

// Prefers the announced memory, then a size in a name such as "a100-80g", then the model's usual size.
function gigabytesOf({ pool, model, accelerator_gb }: Pool): string | undefined {
  if (accelerator_gb) return String(accelerator_gb);
  const words = model.toLowerCase().split(/[-_ ]|rtx|ascend/);
  const sold = Object.entries(modelsBySize).find(([, all]) => all.split(" ").some((each) => words.includes(each)));
  return `${model} ${pool}`.match(sizeInName)?.[1] ?? sold?.[0];
}

// Lists accelerators before cores, and within each group the cheapest first.
export function cardsOnOffer(): Card[] {
  const cards = new Map<string, Card>();
  for (const { pools, currency } of poolsOnOffer()) {
    for (const pool of pools.filter((each) => each.units > 0)) {
      const { model, price_per_unit_hour: price } = pool;
      const perNode = pool.accelerators_per_node || pool.cores_per_node;
      const share = { cores: pool.cores_per_node / perNode, mib: pool.memory_bytes_per_node / 2 ** 20 / perNode };
      const named = model && !sizeInName.test(model) && sizeInName.test(pool.pool) ? pool.pool : undefined;
      const kind = { model, pool: named, gigabytes: model && gigabytesOf(pool), isMeasured: Boolean(pool.accelerator_gb), currency, ...share };
      const known = cards.get(JSON.stringify(kind));
      cards.set(JSON.stringify(kind), {
        ...(known && known.price <= price ? known : { ...kind, perNode, price }),
        isFrom: known && (known.isFrom || known.price !== price),
        free: (known?.free ?? 0) + (pool.units_free ?? 0),
      });
    }
  }
  return [...cards.values()].sort((a, b) => Number(!a.model) - Number(!b.model) || a.price - b.price);
}

// A job pays for its largest share of a node, so cores and memory are rounded down.
function shareOf(card: Card, units: number): Record<string, string> {
  const count = Math.max(1, units || 1);
  const nodes = card.model ? Math.ceil(count / card.perNode) : 1;
  const [cores, mib] = [card.cores, card.mib].map((each) => Math.floor((each * count) / nodes));
  return {
    gpu: card.pool ?? card.model,
    "gpu-memory": card.isMeasured ? `${card.gigabytes}G` : "",
    nodes: nodes > 1 ? String(nodes) : "",
    ...(card.model ? { cpus: String(Math.max(1, cores)) } : { gpus: "" }),
    mem: mib === 0 ? "" : mib % 1024 === 0 ? `${mib / 1024}G` : `${mib}M`,
  };
}

export function countOption(card?: Card): string {
  return card?.model === "" ? "cpus" : "gpus";
}

export function optionsFor(card: Card, count: string): Record<string, string> {
  return { [countOption(card)]: count, ...shareOf(card, Number(count)) };
}

// Finds the card whose share of cores and memory is exactly what the script's options ask for.
export function cardIn(script: string, cards: Card[]): Card | undefined {
  if (!option(script, "cpus") && !option(script, "mem")) return undefined;
  const isWritten = ([name, value]: string[]) => option(script, name) === value;
  return cards.find((card) => Object.entries(optionsFor(card, option(script, countOption(card)))).every(isWritten));
}

// Spells a model for display, as in "NVIDIA A100" or "Huawei Ascend 910B".
export function modelName(model: string): string {
  const cased = (word: string) =>
    /\d|^(nvidia|amd|rtx|dcu|mlu)$/.test(word) ? word.toUpperCase() : word[0].toUpperCase() + word.slice(1);
  return model.replace(/([a-z]{4,})(\d)/, "$1-$2").split("-").filter(Boolean).map(cased).join(" ");
}
