// Lists of jobs. The daemon filters, orders and pages them.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { useAnswer } from "../api";
import { Choice, Field, pageSize, Pages, Pending, State, Table } from "../parts";
import { filter, filtersInAddress, queryOf } from "../parts/filters";
import { UserName } from "../parts/user_name";
import { redraw, state } from "../state";
import { amount, cost, counts, moment, placeName, sentence, t, word } from "../text";
import type { Job, JobList } from "../types";
import { Actions, mayCancel } from "./actions";
import { Capacity } from "./sites";

const states =
  "PENDING CONFIGURING RUNNING COMPLETING UNKNOWN COMPLETED FAILED CANCELLED TIMEOUT OUT_OF_MEMORY NODE_FAIL PREEMPTED".split(
    " ",
  );

export function jobsPath(filters: Record<string, string | number>): string {
  return `jobs?${queryOf({ history: "all", arrays: "fold", limit: pageSize, ...filters })}`;
}

export function whyOf(job: Job, withCounts = true): string {
  const { also = [] } = job.reason_values ?? {};
  const reason =
    job.reason_code === "tasks" ? sentence("none", { also }) : sentence(job.reason_code, job.reason_values);
  return [
    withCounts && job.array_counts && counts(job.array_counts),
    job.reason_code === "tasks" && job.next_code === "next_release" && sentence("held"),
    reason !== word(job.state) && reason,
    job.expected_start && t("expected", moment(job.expected_start)),
  ]
    .filter(Boolean)
    .join(" · ");
}

function sizeOf({ request }: Job): string {
  const gpus = request.nodes * request.accelerators_per_node;
  return gpus > 0 ? t("gpusOfJob", amount(gpus)) : t("coresOfJob", amount(request.nodes * request.cores_per_node));
}

// `below` is rendered only once the list has loaded, so that the list does not push it down the page.
// With `keeps` the table is an excerpt: it picks from the list's first page, and links to all jobs for the rest.
export function JobTable(props: {
  filters: Record<string, string | number>;
  below?: ComponentChildren;
  size?: number;
  keeps?: (job: Job) => boolean;
}) {
  const { filters, below, size = pageSize, keeps } = props;
  const path = jobsPath({ ...filters, limit: keeps ? pageSize : size });
  const [page, setPage] = useState({ path, offset: 0 });
  const offset = page.path === path ? page.offset : 0;
  const [ids, select] = useState<string[]>([]);
  const answer = useAnswer<JobList>(`${path}&offset=${offset}`);
  if (!answer.value) return <Pending answer={answer} />;
  const { jobs: listed, total } = answer.value;
  const kept = listed.filter((job) => !keeps || keeps(job));
  const jobs = kept.slice(0, size);
  const open = jobs.filter((job) => mayCancel(job) && !job.outcome);
  const chosen = open.filter((job) => ids.includes(job.id));
  const allChosen = open.length > 0 && chosen.length === open.length;
  const showsUsers = jobs.some((job) => job.user !== state.me!.user);
  const showsSizes = state.me!.role === "operator";
  const cells = (job: Job) => [
    <span class="pick">
      <input
        type="checkbox"
        aria-label={t("select", job.id)}
        disabled={!open.includes(job)}
        checked={chosen.includes(job)}
        onChange={() => select(ids.includes(job.id) ? ids.filter((id) => id !== job.id) : [...ids, job.id])}
      />
      <a href={`#/jobs/${job.id}`}>{job.id}</a>
    </span>,
    job.name,
    ...(showsUsers ? [<UserName of={job.user} />] : []),
    <State of={job.state} />,
    whyOf(job),
    ...(showsSizes ? [sizeOf(job)] : []),
    ...(filters.only_guests ? [] : [placeName(job.host, job.region_behind)]),
    moment(job.submitted),
    job.cost ? cost(job.cost.amount, job.cost.currency) : "",
  ];
  return (
    <>
      <section>
        {open.length > 0 && (
          <div class="row selection">
            <label class="pick">
              <input
                type="checkbox"
                checked={allChosen}
                onChange={() => select(allChosen ? [] : open.map((job) => job.id))}
              />
              {t("selectAll")}
            </label>
            {chosen.length > 0 && <span class="faint">{t("selected", chosen.length)}</span>}
            <Actions jobs={chosen} />
          </div>
        )}
        <Table
          heads={[
            "job",
            "name",
            ...(showsUsers ? ["user" as const] : []),
            "state",
            "details",
            ...(showsSizes ? ["size" as const] : []),
            ...(filters.only_guests ? [] : ["site" as const]),
            "submitted",
            "cost",
          ]}
          rows={jobs}
          id={(job) => job.id}
          cells={cells}
          empty="noJobs"
        />
        {!keeps && <Pages size={size} total={total} offset={offset} go={(next) => setPage({ path, offset: next })} />}
        {keeps && (kept.length > size || total > listed.length) && (
          <p class="row">
            <a href="#/jobs">{t("allJobsHere")}</a>
          </p>
        )}
      </section>
      {below}
    </>
  );
}

export function Notify() {
  if (window.Notification?.permission !== "default") return null;
  return <button onClick={() => Notification.requestPermission().then(redraw)}>{t("notify")}</button>;
}

export function MyJobs() {
  return (
    <>
      <p class="row">
        <a class="button primary" href="#/new">
          {t("newJob")}
        </a>
        <Notify />
      </p>
      <JobTable filters={{ user: state.me!.user, order: "attention" }} below={<Capacity />} />
    </>
  );
}

export function Jobs() {
  return (
    <>
      <div class={state.me!.role === "operator" ? "row filters many" : "row filters"}>
        <Field label="search" type="search" {...filter("search")} />
        {state.me!.sees === "all" && <Field label="user" {...filter("user")} />}
        {state.me!.role === "operator" && (
          <Choice
            label="whoseJobs"
            options={Object.entries({ "": t("allJobsHere"), true: t("guests") })}
            {...filter("only_guests")}
          />
        )}
        <Choice
          label="state"
          options={[["", t("anyState")], ...states.map((each) => [each, word(each)])]}
          {...filter("state")}
        />
        <Field label="from" type="date" {...filter("from")} />
        <Field label="until" type="date" {...filter("until")} />
        <Choice
          label="order"
          options={["newest", "oldest", "attention"].map((each) => [each, word(each)])}
          {...filter("order", "newest")}
        />
      </div>
      <JobTable filters={{ order: "newest", ...filtersInAddress() }} />
    </>
  );
}
