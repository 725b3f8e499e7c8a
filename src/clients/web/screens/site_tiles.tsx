// A federation that is too large for the schematic: a tile for each site, by region.
import { grouped, jobsBetween, loadOf, regionSum, sum, takesJobs } from "../capacity";
import { Ring, ringCaption } from "../parts/ring";
import { amount, regionName, siteName, t } from "../text";
import type { Job, Site } from "../types";

// Sites that take no jobs come first, then the largest. The order does not follow the load, so tiles stay in place.
function inOrder(a: Site, b: Site): number {
  const size = (site: Site) => sum(site.pools, (pool) => pool.nodes * pool.accelerators_per_node);
  return Number(takesJobs(a)) - Number(takesJobs(b)) || size(b) - size(a) || a.site.localeCompare(b.site);
}

function Tile({ site, jobs }: { site: Site; jobs: Job[] }) {
  const { sent, taken } = jobsBetween(site.self ? [] : [site], jobs);
  const unavailable = loadOf([site], "units_unavailable").count;
  return (
    <a href={`#/sites/${site.site}`}>
      <svg viewBox="-26 -26 52 52">
        <Ring sites={[site]} />
      </svg>
      <span>
        <strong>{siteName(site.site)}</strong>
        <small>{ringCaption([site])}</small>
        {unavailable > 0 && <small>{t("unitsUnavailable", amount(unavailable))}</small>}
        {site.self && <small>{t("thisSite")}</small>}
        {sent > 0 && <small class="sent">{t("tileSent", amount(sent))}</small>}
        {taken > 0 && <small class="taken">{t("tileTaken", amount(taken))}</small>}
      </span>
    </a>
  );
}

export function SiteTiles({ sites, jobs }: { sites: Site[]; jobs: Job[] }) {
  return (
    <>
      {grouped(sites, (site) => site.region).map(([region, all]) => (
        <div class="site-tiles">
          <h3>
            {regionName(region) || t("anyRegion")} <small>{regionSum(all)}</small>
          </h3>
          {all.sort(inOrder).map((site) => (
            <Tile key={site.site} site={site} jobs={jobs} />
          ))}
        </div>
      ))}
    </>
  );
}
