// For operators: is my site well, is a site lost, is there anything for me to do?
import { get, useAnswer } from "../api";
import { Figure, Panel, Pending, Table } from "../parts";
import { state } from "../state";
import { amount, bytes, moment, sentence, siteName, t, type Text, word } from "../text";
import type { JobList, Sample, Status, Trust } from "../types";
import { SiteTable, sum } from "./sites";

const dayMs = 86_400_000;

// A minute is a line; where the daemon was down there is none.
function Chart({ label, samples, of }: { label: Text; samples: Sample[]; of: Exclude<keyof Sample, "at"> }) {
  const begin = Date.now() - dayMs;
  const most = Math.max(0, ...samples.map((sample) => sample[of]));
  const lines = samples.map(
    (sample) =>
      `M${Math.round((Date.parse(sample.at) - begin) / 60_000)} 100v-${1 + Math.round((98 * sample[of]) / (most || 1))}`,
  );
  return (
    <figure>
      <figcaption>{t("chart", t(label), amount(samples.at(-1)?.[of] ?? 0), amount(most))}</figcaption>
      <svg viewBox="0 0 1446 100" preserveAspectRatio="none" aria-hidden>
        <path d={lines.join("")} />
      </svg>
      <p class="axis faint">
        <span>{moment(begin)}</span>
        <span>{moment(begin + dayMs)}</span>
      </p>
    </figure>
  );
}

function busy(accelerators: boolean): string {
  const pools = (state.sites.get(state.me!.site)?.pools ?? []).filter(
    (pool) => pool.accelerators_per_node > 0 === accelerators,
  );
  return `${amount(sum(pools, (pool) => pool.units - (pool.units_free ?? pool.units)))} / ${amount(sum(pools, (pool) => pool.units))}`;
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
  const problems = (warning: boolean) =>
    status.problems.filter((each) => each.warning === warning).map((each) => sentence(each.code, each.values));
  const tasks = [
    ...problems(true),
    ...trust.sites
      .filter((site) => site.votes_against > 0)
      .map((site) => t("votes", site.site, site.votes_against, site.votes_needed)),
    ...(unknown.total > 0 ? [<a href="#/jobs?state=UNKNOWN">{t("unknownJobs", unknown.total)}</a>] : []),
  ];
  return (
    <>
      <p class={status.well ? "band" : "band problem"}>
        {siteName(state.me!.site)} {status.region} · {status.well ? t("well") : problems(false).join("; ")}
      </p>
      <dl class="cards">
        <Figure label="busyAccelerators">{busy(true)}</Figure>
        <Figure label="busyCores">{busy(false)}</Figure>
        <Figure label="running">{amount(status.runs_here)}</Figure>
        <Figure label="waiting">{amount(status.jobs_pending)}</Figure>
        <Figure label="disk">{bytes(status.disk_free_bytes)}</Figure>
      </dl>
      <Panel title="needsYou">
        {tasks.length > 0 ? (
          <ul>
            {tasks.map((task) => (
              <li>{task}</li>
            ))}
          </ul>
        ) : (
          <p class="faint">{t("none")}</p>
        )}
      </Panel>
      <SiteTable />
      <Panel title="day">
        <div class="columns">
          <Chart label="busyAccelerators" samples={samples} of="accelerators_busy" />
          <Chart label="busyCores" samples={samples} of="cores_busy" />
          <Chart label="waiting" samples={samples} of="waiting" />
        </div>
      </Panel>
      <Panel title="events">
        <Table
          heads={["time", "events", "job", "site"]}
          rows={state.events}
          cells={(news) => [
            moment(news.at),
            word(news.kind),
            news.job && <a href={`#/jobs/${news.job}`}>{news.job}</a>,
            siteName(news.site),
          ]}
        />
      </Panel>
    </>
  );
}
