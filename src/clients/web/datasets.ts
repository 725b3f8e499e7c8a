// The data sets of the person who is signed in, or of that person's organisation.
import { get } from "./api";
import { state } from "./state";
import { bytes, t } from "./text";
import { plain } from "./typed";
import type { Schemas } from "./types";

export type Dataset = Schemas["Dataset"];

// Sorted by name, and within a name the newest version first.
export async function readDatasets(): Promise<Dataset[]> {
  const { datasets } = await get<{ datasets: Dataset[] }>("datasets");
  return datasets.sort((a, b) => a.name.localeCompare(b.name) || b.version - a.version);
}

// Derives a name for a data set or an image from a text. The same text always gives the same name. Returns "" if
// letters would be lost, such as Chinese ones; the person must then type a name.
export function shortName(text: string): string {
  const own = plain(text).toLowerCase();
  return /(?![a-z])\p{L}/u.test(own) ? "" : (own.match(/\w+/g) ?? []).join("-").slice(0, 50);
}

// The list that an operator gets has the data sets of all users, so it needs this filter.
export function isOwn(dataset: Dataset): boolean {
  return state.me!.role !== "operator" || dataset.owner === state.me!.user;
}

// The [value, text] pairs of a drop-down list. `chosen` is included even if no such data set is listed.
export function datasetChoices(all: Dataset[], chosen: string): string[][] {
  const choices = all.filter(isOwn).map(({ name, version, bytes: size }, i, own) => {
    const value = own[i - 1]?.name === name ? `${name}@${version}` : name;
    return [value, t("datasetChoice", name, version, bytes(size))];
  });
  return !chosen || choices.some(([value]) => value === chosen) ? choices : [...choices, [chosen, chosen]];
}
