// How busy some sites are, as a ring around the origin of an SVG. A full ring means that jobs hold every unit.
import { loadOf, stateOf, takesJobs } from "../capacity";
import { t, word } from "../text";
import type { Site } from "../types";

export const ringRadius = 22;

// The caption of a ring: a load such as "6/8 GPUs", or the reason why the load is not known.
export function ringCaption(sites: Site[]): string {
  if (!sites.some(takesJobs)) return word(stateOf(sites[0]));
  if (sites.every((site) => site.is_centre)) return t("centre");
  const { units, text } = loadOf(sites);
  return units > 0 ? text : t(sites.some((site) => site.pools.length > 0) ? "loadUnknown" : "noMachines");
}

export function Ring({ sites }: { sites: Site[] }) {
  const { count, units } = loadOf(sites);
  const share = count / (units || 1);
  return (
    <g class={sites.some(takesJobs) ? "ring" : "ring closed"}>
      <circle class="all" r={ringRadius} />
      <circle class="busy" r={ringRadius} pathLength={1} stroke-dasharray={`${share} 1`} transform="rotate(-90)" />
      <text y={4}>{units > 0 ? `${Math.round(share * 100)}%` : "–"}</text>
    </g>
  );
}
