// The data sets of the person who is signed in, or of that person's organisation.
import { get } from "./api";
import { state } from "./state";
import { bytes, t } from "./text";
import { plain } from "./typed";
import type { Schemas } from "./types";

export type Dataset = Schemas["Dataset"];

// The newest version of each name first.
export async function readDatasets(): Promise<Dataset[]> {
  const { datasets } = await get<{ datasets: Dataset[] }>("datasets");
  return datasets.sort((a, b) => a.name.localeCompare(b.name) || b.version - a.version);
}

// For a data set or an image. The same text always gives the same name.
// Empty where letters would be lost, as Chinese ones: then the person names it.
export function shortName(text: string): string {
  const own = plain(text).toLowerCase();
  return /(?![a-z])\p{L}/u.test(own) ? "" : (own.match(/\w+/g) ?? []).join("-").slice(0, 50);
}

// An operator sees those of all users.
export function isOwn(dataset: Dataset): boolean {
  return state.me!.role !== "operator" || dataset.owner === state.me!.user;
}

// Values and texts for a list to pick from. What is `chosen` stays in it.
export function datasetChoices(all: Dataset[], chosen: string): string[][] {
  const choices = all.filter(isOwn).map(({ name, version, bytes: size }, i, own) => {
    const value = own[i - 1]?.name === name ? `${name}@${version}` : name;
    return [value, t("datasetChoice", name, version, bytes(size))];
  });
  return !chosen || choices.some(([value]) => value === chosen) ? choices : [...choices, [chosen, chosen]];
}
