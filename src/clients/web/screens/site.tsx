// One site: its state, pools and jobs, and what an operator can do about it.
import { useAnswer } from "../api";
import { stateOf, takesJobs } from "../capacity";
import { Figure, Panel, State, Table } from "../parts";
import { Reclaim } from "../parts/lending";
import { ManualLink } from "../parts/manual_link";
import { PoolUse } from "../parts/pool_use";
import { state } from "../state";
import { amount, bytes, listed, moment, regionName, siteName, span, t, unitPrice, wait, word } from "../text";
import type { Job, Pool, Site, Trust } from "../types";
import { useLiveJobs } from "./federation";
import { Drain, Maintenance } from "./maintenance";
import { Ban, Forget } from "./site_acts";
import { Check } from "./trust";

// `site` is missing for a site that is banned or was never heard from: only the trust list has it.
interface Known {
  id: string;
  site?: Site;
  trust?: Trust["sites"][number];
}

function Acts({ id, site, trust }: Known) {
  if (site?.self)
    return (
      <>
        <Reclaim site={site} />
        <Drain />
      </>
    );
  return (
    <>
      {site?.state === "alive" && <Check site={id} />}
      <a class="button" href={`#/audit?subject=${id}`}>
        {t("audit")}
      </a>
      {trust && <Ban site={id} lift={trust.banned} />}
    </>
  );
}

function WhatToTry({ id, site }: Known) {
  return (
    <Panel title="whatToTry" tools={<ManualLink page="docs/operators/troubleshooting.md#a-site-is-lost" />}>
      <ol class="stack">
        <li>
          {t("lostCheck")} <Check site={id} />
        </li>
        <li>
          {t("lostAsk")} {site?.contact && <strong>{t("labelled", t("siteContact"), site.contact)}</strong>}
        </li>
        <li>{t("lostWait")}</li>
        <li>
          {t("lostForget")} <Forget site={id} />
        </li>
      </ol>
    </Panel>
  );
}

function Facts({ site, trust }: Known) {
  return (
    <dl class="facts">
      {site?.region && <Figure label="region">{regionName(site.region)}</Figure>}
      {site?.contact && <Figure label="siteContact">{site.contact}</Figure>}
      {site?.rtt_s && <Figure label="delay">{t("milliseconds", amount(site.rtt_s * 1000, 1))}</Figure>}
      {site && !site.self && <Figure label="age">{span(site.age_s)}</Figure>}
      {trust && <Figure label="standing">{word(trust.standing)}</Figure>}
      {trust?.sponsor && <Figure label="sponsor">{siteName(trust.sponsor)}</Figure>}
      {trust?.expires && <Figure label="expires">{moment(trust.expires)}</Figure>}
      {trust && !trust.self && (
        <Figure label="promises">{`${amount(trust.promises_kept)} / ${amount(trust.promises_broken)}`}</Figure>
      )}
    </dl>
  );
}

function Pools({ site }: { site: Site }) {
  const isOpen = takesJobs(site);
  const cells = (pool: Pool) => [
    pool.pool,
    pool.accelerator_gb ? t("withRemark", pool.model, t("cardMemory", pool.accelerator_gb)) : pool.model || t("cores"),
    t("nodesOfPool", amount(pool.nodes), pool.cores_per_node, bytes(pool.memory_bytes_per_node)),
    isOpen && pool.units_free !== null ? <PoolUse pools={[pool]} /> : `– / ${amount(pool.units)}`,
    isOpen && (pool.wait_small_s ?? Infinity) < 1e8 && wait(pool.wait_small_s!),
    unitPrice(pool.price_per_unit_hour, site.currency),
  ];
  return (
    <Panel title="pools">
      <Table heads={["pool", "model", "nodes", "units", "usualWait", "price"]} rows={site.summed ?? site.pools} cells={cells} />
      <details>
        <summary>{t("softwareAndData")}</summary>
        <p>{listed([...site.labels, ...site.datasets]) || t("none")}</p>
      </details>
    </Panel>
  );
}

function Work({ id }: { id: string }) {
  const live = useLiveJobs();
  if (!live) return null;
  const jobs = live.jobs.filter((job) => [job.host, job.origin].includes(id));
  const cells = (job: Job) => [
    <a href={`#/jobs/${job.id}`}>{job.id}</a>,
    job.name,
    <State of={job.state} />,
    siteName(job.origin),
    siteName(job.host),
  ];
  return (
    <Panel title="jobsAtSite">
      <Table heads={["job", "name", "state", "origin", "host"]} rows={jobs} cells={cells} />
      {live.total > live.jobs.length && <small>{t("someJobs", amount(live.jobs.length), amount(live.total))}</small>}
    </Panel>
  );
}

export function SiteScreen({ id }: { id: string }) {
  const isOperator = state.me!.role === "operator";
  const federation = useAnswer<Trust>(isOperator ? "federation" : null).value;
  const site = state.sites.get(id);
  const trust = federation?.sites.find((each) => each.site === id);
  if (!site && !trust) return <p class="empty">{t(isOperator && !federation ? "loading" : "noSuchSite")}</p>;
  return (
    <>
      <section>
        <div class="heading">
          <h2>
            {site?.self ? t("withRemark", id, t("thisSite")) : id}{" "}
            <State of={trust?.banned ? "banned" : site ? stateOf(site) : "unreached"} />
          </h2>
          <div class="row">{isOperator && <Acts id={id} site={site} trust={trust} />}</div>
        </div>
        {site?.self && <Maintenance of={site} />}
        <Facts id={id} site={site} trust={trust} />
      </section>
      {isOperator && !site?.self && site?.state !== "alive" && <WhatToTry id={id} site={site} />}
      {site && <Pools site={site} />}
      <Work id={id} />
    </>
  );
}
