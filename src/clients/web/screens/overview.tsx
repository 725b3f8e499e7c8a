// For operators: is my site well, is a site lost, is there anything for me to do?
import { get, useAnswer } from "../api";
import { sum } from "../capacity";
import { Figure, Meter, Panel, Pending, Table } from "../parts";
import { Chart } from "../parts/chart";
import { state } from "../state";
import { amount, bytes, moment, sentence, siteName, t, type Text, word } from "../text";
import type { JobList, Organisation, Pool, Reason, Sample, Status, Trust } from "../types";
import { OtherRegions, PassedRuns } from "./centres";
import { Federation } from "./federation";
import { HubBars, HubDay, HubWaiting, isHub, ReadersZone } from "./hub_load";
import { Drain, Maintenance } from "./maintenance";
import { ModelBars } from "./model_bars";
import { SiteTable } from "./sites";
import { Steps } from "./steps";

function ownPools(accelerators: boolean): Pool[] {
  return (state.sites.get(state.me!.site)?.pools ?? []).filter((pool) => pool.accelerators_per_node > 0 === accelerators);
}

function unitsOf(accelerators: boolean): { busy: number; all: number } {
  const pools = ownPools(accelerators);
  return {
    busy: sum(pools, (pool) => pool.units_used ?? 0),
    all: sum(pools, (pool) => pool.units),
  };
}

function Advice({ reason }: { reason: Reason }) {
  return (
    <div class="heading">
      <span>{sentence(reason.code, reason.values)}</span>
      <span class="row">
        <Steps reason={reason} />
      </span>
    </div>
  );
}

// The site is shown as well only if it is not drained and no maintenance is near.
function Condition({ status }: { status: Status }) {
  const faults = status.problems.filter((each) => !each.warning);
  const isWell = status.well && !status.draining && !status.maintenance;
  return (
    <>
      {faults.map((fault) => (
        <div class="band problem">
          <Advice reason={fault} />
        </div>
      ))}
      <Maintenance of={status} />
      <div class={isWell ? "band heading" : "heading"}>
        <span>{isWell && t("well")}</span>
        {state.me!.role === "operator" && <Drain />}
      </div>
    </>
  );
}

function NeedsYou({ status, trust, unknown }: { status: Status; trust: Trust; unknown: number }) {
  const decides = state.me!.platform && state.me!.role === "operator";
  const registered = useAnswer<{ organisations: Organisation[] }>(decides ? "organisations" : null).value;
  const waiting = registered?.organisations.filter((each) => each.state === "pending").length;
  const tasks = [
    ...(waiting ? [<a href="#/organisations">{t("registrationsWait", waiting)}</a>] : []),
    ...status.problems.filter((each) => each.warning).map((each) => <Advice reason={each} />),
    ...trust.sites
      .filter((site) => site.votes_against > 0)
      .map((site) => t("votes", siteName(site.site), site.votes_against, site.votes_needed)),
    ...(unknown > 0 ? [<a href="#/jobs?state=UNKNOWN">{t("unknownJobs", unknown)}</a>] : []),
  ];
  if (tasks.length === 0) return null;
  return (
    <Panel title="needsYou">
      <ul class="divided">
        {tasks.map((task) => (
          <li>{task}</li>
        ))}
      </ul>
    </Panel>
  );
}

function Events() {
  return (
    <Panel title="events">
      <Table
        heads={["time", "event", "job", "site"]}
        rows={state.events}
        empty="noEvents"
        cells={(news) => [
          moment(news.at),
          word(news.kind),
          news.job && <a href={`#/jobs/${news.job}`}>{news.job}</a>,
          siteName(news.site),
        ]}
      />
    </Panel>
  );
}

export function Overview() {
  const answer = useAnswer("", () =>
    Promise.all([
      get<Status>("status"),
      get<JobList>("jobs?state=UNKNOWN&limit=1"),
      get<Trust>("federation"),
      get<{ samples: Sample[] }>("history"),
    ]),
  );
  if (!answer.value) return <Pending answer={answer} />;
  const [status, unknown, trust, { samples }] = answer.value;
  const cores = unitsOf(false);
  const kinds = [
    { label: "busyAccelerators", of: "accelerators_busy", ...unitsOf(true) },
    { label: "busyCores", of: "cores_busy", ...cores },
  ] as const;
  const present = kinds.filter((kind) => kind.all > 0);
  const showsOwnLoad = !isHub() || samples.some((each) => each.cores_busy > 0);
  const chart = (label: Text, of: Exclude<keyof Sample, "at">, limit?: number) => (
    <Chart
      title={t(label)}
      limit={limit}
      points={samples.map((each) => ({ at: Date.parse(each.at), value: each[of] }))}
    />
  );
  return (
    <>
      <Condition status={status} />
      {isHub() ? <HubBars /> : <ModelBars title="busyAccelerators" pools={ownPools(true)} />}
      <dl class="cards">
        {isHub() && <HubWaiting />}
        {cores.all > 0 && (
          <Figure label="busyCores">
            <Meter value={cores.busy} max={cores.all} />
          </Figure>
        )}
        {present.length > 0 && <Figure label="running">{amount(status.runs_here)}</Figure>}
        {showsOwnLoad && <Figure label="waiting">{amount(status.jobs_pending)}</Figure>}
        <Figure label="disk">{bytes(status.disk_free_bytes)}</Figure>
      </dl>
      <NeedsYou status={status} trust={trust} unknown={unknown.total} />
      <Federation />
      <OtherRegions />
      <PassedRuns />
      {isHub() && <HubDay />}
      {showsOwnLoad && (
        <Panel title="day" tools={<ReadersZone />}>
          <div class="columns">
            {present.map(({ label, of, all }) => chart(label, of, all))}
            {chart("waiting", "waiting")}
          </div>
        </Panel>
      )}
      <Events />
      <SiteTable />
    </>
  );
}
