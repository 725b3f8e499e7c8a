// The federation as a schematic: this site in the middle, the others around it by region, and the jobs between them.
// A site knows only of the jobs that it sent or took, so every arrow begins or ends in the middle.
import { useAnswer } from "../api";
import { grouped, jobsBetween, regionSum } from "../capacity";
import { Panel } from "../parts";
import { Ring, ringCaption, ringRadius as radius } from "../parts/ring";
import { useWidth } from "../parts/width";
import { state } from "../state";
import { amount, listed, regionName, siteName, t } from "../text";
import type { Job, JobList, Site } from "../types";
import { SiteTiles } from "./site_tiles";

interface Node {
  name: string;
  region: string;
  sites: Site[];
}
type Place = [x: number, y: number];

const ringsMax = 12;
const tilesMax = 100;
const jobsMax = 500;

function nodeOf(region: string, sites: Site[]): Node {
  return { name: sites.length === 1 ? siteName(sites[0].site) : t("siteCount", amount(sites.length)), region, sites };
}

// Makes a node for each site. If that gives more than `most`, groups sites by region, at the finest level that fits.
function nodesOf(sites: Site[], most: number): Node[] {
  const regions = (depth: number) => grouped(sites, (site) => site.region.split("/").slice(0, depth).join("/"));
  if (sites.length <= most) return regions(Infinity).flatMap(([name, all]) => all.map((site) => nodeOf(name, [site])));
  const fitting = [Infinity, 4, 3, 2, 1, 0].map(regions).find((groups) => groups.length <= most)!;
  return fitting.map(([name, all]) => nodeOf(name, all));
}

function shortened(text: string, most: number): string {
  const signs = [...text];
  const room = /\p{Script=Han}/u.test(text) ? Math.floor(most * 0.55) : most;
  return signs.length > room ? `${signs.slice(0, room - 1).join("")}…` : text;
}

function NamedRing({ node, at: [x, y], above, signs }: { node: Node; at: Place; above: boolean; signs: number }) {
  const figure = ringCaption(node.sites);
  return (
    <g class="node" transform={`translate(${x} ${y})`}>
      <title>{t("labelled", node.name, figure)}</title>
      <Ring sites={node.sites} />
      <text class="name" y={above ? -radius - 25 : radius + 19}>
        {shortened(node.name, signs)}
      </text>
      <text y={above ? -radius - 10 : radius + 34}>{figure}</text>
    </g>
  );
}

// Each arrow bends to its right, so that the arrows of the two directions do not overlap.
function Arrow({ from, to, count, kind }: { from: Place; to: Place; count: number; kind: string }) {
  if (count === 0) return null;
  const [dx, dy] = [to[0] - from[0], to[1] - from[1]];
  const length = Math.hypot(dx, dy);
  const [start, end] = [radius + 7, length - radius - 9];
  const turn = `translate(${from}) rotate(${(Math.atan2(dy, dx) * 180) / Math.PI})`;
  const middle = [from[0] + dx / 2 - (13 * dy) / length, from[1] + dy / 2 + (13 * dx) / length];
  return (
    <g class={`flow ${kind}`}>
      <g transform={turn}>
        <path class="track" d={`M${start} 6Q${length / 2} 20 ${end - 4} 7`} />
        <path d={`M${end + 2} 6l-10 -4l2 10z`} />
      </g>
      <g transform={`translate(${middle})`}>
        <circle r={count > 99 ? 13 : 10} />
        <text y={4}>{count}</text>
      </g>
    </g>
  );
}

function Picture({ self, others, jobs }: { self: Site; others: Site[]; jobs: Job[] }) {
  const { box, width } = useWidth();
  const isNarrow = width < 520;
  const nodes = nodesOf(others, isNarrow ? 8 : ringsMax);
  const own = nodeOf(self.region, [self]);
  const regions = grouped([own, ...nodes], (node) => node.region);
  const tint = (region: string) => `tint${regions.findIndex(([name]) => name === region) % 6}`;
  const height = nodes.length > 2 ? (isNarrow ? 500 : 420) : 170;
  const centre: Place = [
    nodes.length === 1 ? Math.max(60, width / 2 - 130) : width / 2,
    height > 170 ? height / 2 : 70,
  ];
  const [across, up] = [Math.min(270, width - centre[0] - 50), height / 2 - 68];
  const angleOf = (i: number) =>
    nodes.length > 2 ? (2 * Math.PI * (i + 0.5)) / nodes.length - Math.PI / 2 : Math.PI * i;
  const placeOf = (i: number): Place => [
    centre[0] + across * Math.cos(angleOf(i)),
    centre[1] + up * Math.sin(angleOf(i)),
  ];
  // The SVG path of a region's band, along the ellipse from the region's first node to its last.
  const band = (region: string) => {
    const [first, ...rest] = nodes.flatMap((node, i) => (node.region === region ? [i] : []));
    if (first === undefined) return "";
    if (nodes.length <= 2) return [first, ...rest].map((i) => `M${placeOf(i)}h0`).join("");
    return `M${placeOf(first)}h0${rest.map((i) => `A${across} ${up} 0 0 1 ${placeOf(i)}`).join("")}`;
  };
  const flows = nodes.map((node) => jobsBetween(node.sites, jobs));
  const spoken = nodes.flatMap((node, i) => [
    ...(flows[i].sent > 0 ? [t("jobsTo", flows[i].sent, node.name)] : []),
    ...(flows[i].taken > 0 ? [t("jobsFrom", flows[i].taken, node.name)] : []),
  ]);
  const signs = isNarrow ? 13 : 20;
  return (
    <div class="federation">
      <div ref={box}>
        <svg height={height} role="img" aria-label={listed([t("federation"), ...spoken])}>
          {regions.map(([region]) => (
            <path class={`region ${tint(region)}`} d={band(region)} />
          ))}
          <path class={`region ${tint(self.region)}`} d={`M${centre}h0`} />
          {nodes.map((_, i) => (
            <g>
              <path class="spoke" d={`M${centre}L${placeOf(i)}`} />
              <Arrow kind="sent" from={centre} to={placeOf(i)} count={flows[i].sent} />
              <Arrow kind="taken" from={placeOf(i)} to={centre} count={flows[i].taken} />
            </g>
          ))}
          {nodes.map((node, i) => (
            <NamedRing node={node} at={placeOf(i)} above={placeOf(i)[1] < centre[1] - 1} signs={signs} />
          ))}
          <NamedRing node={own} at={centre} above={false} signs={signs} />
        </svg>
      </div>
      <ul class="legend">
        {regions.map(([region, all]) => (
          <li class={tint(region)}>
            {regionName(region) || t("anyRegion")}
            <small>{regionSum(all.flatMap((node) => node.sites))}</small>
          </li>
        ))}
        <li class="key sent">{t("jobsSent")}</li>
        <li class="key taken">{t("jobsTaken")}</li>
        <li class="key busy">{t("ringHelp")}</li>
      </ul>
    </div>
  );
}

export function useLiveJobs(): JobList | undefined {
  return useAnswer<JobList>(`jobs?order=attention&limit=${jobsMax}`).value;
}

export function Federation() {
  const live = useLiveJobs();
  const self = state.sites.get(state.me!.site);
  if (!self) return null;
  const others = [...state.sites.values()].filter((site) => !site.self && !site.is_outer && site.state !== "left");
  const moved = live?.jobs.filter((job) => job.host && job.host !== job.origin) ?? [];
  return (
    <Panel title="federation">
      {others.length > ringsMax && others.length < tilesMax ? (
        <SiteTiles sites={[self, ...others]} jobs={moved} />
      ) : (
        <Picture self={self} others={others} jobs={moved} />
      )}
      {live && live.total > jobsMax && <small>{t("someJobs", amount(jobsMax), amount(live.total))}</small>}
    </Panel>
  );
}
