// One job: why it waits and until when, its log and results, and last how its site was chosen.
import { get, useAnswer } from "../api";
import { terminalAddress } from "../machines";
import { Figure, Panel, Pending, State } from "../parts";
import { UserName } from "../parts/user_name";
import { Bids } from "../parts/bids";
import { loanText } from "../parts/lending";
import { ManualLink } from "../parts/manual_link";
import { imageOf } from "../script";
import { state } from "../state";
import { amount, budgetName, bytes, cost, moment, payersParts, placeName, retold, sentence, span, t, word } from "../text";
import type { Bid, Job, Why } from "../types";
import { Actions, isMine } from "./actions";
import { JobTable, Notify, whyOf } from "./jobs";
import { JobUse } from "./job_use";
import { Log } from "./log";
import { Phases, TaskCounts } from "./phases";
import { Ports } from "./ports";
import { DownloadAll, KeptUntil, Losses, type Outputs, Results } from "./results";
import { Steps } from "./steps";
import { ChangeTimeLimit } from "./time_limit";

const failures = ["FAILED", "TIMEOUT", "OUT_OF_MEMORY", "NODE_FAIL"];

// The screen that manages a machine's or a service's job. Such a job is started again there, and not from this screen.
function ownScreenOf({ request }: Job): "machines" | "services" | undefined {
  return request.dev_machine ? "machines" : request.service ? "services" : undefined;
}

function Facts({ job }: { job: Job }) {
  const { request, outcome, cost: money } = job;
  const gpus = request.nodes * request.accelerators_per_node;
  const parts = money?.voucher_part && payersParts(money.voucher_part, money.own_part!, money.currency);
  return (
    <dl class="facts">
      <Figure label="user">
        <UserName of={job.user} />
      </Figure>
      {job.host && <Figure label="host">{`${placeName(job.host, job.region_behind)} ${job.region_behind ? job.where.split(":").at(-1) : job.where}`}</Figure>}
      {request.nodes > 1 && <Figure label="nodes">{amount(request.nodes)}</Figure>}
      {gpus > 0 && <Figure label="gpus">{`${amount(gpus)} ${request.models.join(" / ")}`}</Figure>}
      <Figure label="cores">{amount(request.nodes * request.cores_per_node)}</Figure>
      <Figure label="timeLimit">{span(job.time_limit_s)}</Figure>
      {request.prefer && <Figure label="prefer">{word(request.prefer)}</Figure>}
      {request.deadline && <Figure label="deadline">{moment(request.deadline)}</Figure>}
      {request.max_cost && <Figure label="maxCost">{cost(request.max_cost, money?.currency)}</Figure>}
      {request.max_run_cost && <Figure label="maxRunCost">{cost(request.max_run_cost, money?.currency)}</Figure>}
      {imageOf(job) && <Figure label="image">{imageOf(job).replace(/(@sha256:.{12}).*/, "$1")}</Figure>}
      {request.workspace && <Figure label="workspace">{request.workspace}</Figure>}
      {request.workspace_copy && <Figure label="workspaceCopy">{request.workspace_copy}</Figure>}
      {outcome && job.started && (
        <>
          <Figure label="ranFor">{span(outcome.elapsed_s)}</Figure>
          <Figure label="memoryPeak">{bytes(outcome.memory_peak_bytes)}</Figure>
          <Figure label="exitCode">{outcome.exit_code}</Figure>
        </>
      )}
      {money && <Figure label={outcome ? "cost" : "costSoFar"}>{cost(money.amount, money.currency)}</Figure>}
      {request.reclaimable === false ? (
        <Figure label="reclaimable">{t("firmFromNow")}</Figure>
      ) : (
        money?.reclaimable && <Figure label="reclaimable">{loanText(money.reclaimable)}</Figure>
      )}
      {parts && <Figure label="voucherPart">{parts[0]}</Figure>}
      {parts && <Figure label="ownPart">{parts[1]}</Figure>}
      {Number(money?.set_aside) > 0 && <Figure label="setAside">{cost(money!.set_aside, money!.currency)}</Figure>}
      {money?.budget && <Figure label="budget">{state.me!.person ? budgetName(money.budget) : money.budget}</Figure>}
      {job.age_s > 30 && <Figure label="age">{span(job.age_s)}</Figure>}
    </dl>
  );
}

// Most remarks explain a wait, and are hidden afterwards. The remark that a restore reset the job's workspace stays.
function shownRemarks(job: Job): string[] {
  const { remarks, remark_reasons = [] } = job.submission;
  return remark_reasons.flatMap(({ code, values }, i) => {
    if (["workspace_went_back", "workspace_not_in_backup"].includes(code)) return sentence(code, values);
    return job.state === "PENDING" ? retold(remarks![i]) : [];
  });
}

function Summary({ job, queue_code, queue_values }: Why) {
  const next = { code: job.next_code, values: job.next_values };
  const why = whyOf(job, false);
  return (
    <section>
      <div class="heading">
        <h2>
          <bdi>{job.name}</bdi> <State of={job.state} />
        </h2>
        {!isMine(job) && <Actions jobs={[job]} />}
        {isMine(job) && (
          <div class="row">
            <Actions jobs={[job]} />
            {job.state === "RUNNING" && job.user === state.me!.user && !job.array_counts && (
              <a class="button" href={terminalAddress(job)} target="_blank">
                {t("terminal")}
              </a>
            )}
            {job.state === "PENDING" && <ChangeTimeLimit job={job} />}
            <a class="button" href={ownScreenOf(job) ? `#/${ownScreenOf(job)}${job.request.dev_machine ? `/${job.request.workspace}` : ""}` : `#/new?again=${job.id}`}>
              {t(ownScreenOf(job) ?? "again")}
            </a>
            {!job.outcome && <Notify />}
          </div>
        )}
      </div>
      <div class="outlook" aria-live="polite">
        {why && <p class="lead">{why}</p>}
        {job.state === "PENDING" && job.host && !job.expected_start && <p class="faint">{t("noEstimate")}</p>}
        {job.state === "PENDING" && <p class="faint">{sentence(queue_code, queue_values)}</p>}
        {shownRemarks(job).map((remark) => <p class="faint">{remark}</p>)}
        {next.code !== "none" && <p>{t("whatNext", sentence(next.code, next.values))}</p>}
        {job.state === "PENDING" && <ManualLink page="docs/users/job-waits.md" label="whyJobsWait" />}
        {failures.includes(job.state) && <ManualLink page="docs/users/job-failed.md" label="whyJobsFail" />}
      </div>
      <div class="row">{(isMine(job) || state.me!.role === "operator") && <Steps reason={next} job={job} />}</div>
      {job.array_counts ? <TaskCounts counts={job.array_counts} /> : <Phases job={job} />}
      <Facts job={job} />
    </section>
  );
}

function Tasks({ job }: { job: Job }) {
  const hasResults = ["COMPLETED", "FAILED", "TIMEOUT", "OUT_OF_MEMORY"].some((each) => job.array_counts![each]);
  return (
    <>
      <div class="heading">
        <h2>{t("tasks")}</h2>
        {isMine(job) && (hasResults || job.outcome) && <DownloadAll job={job} />}
      </div>
      <Losses job={job} />
      <KeptUntil job={job} />
      {job.array_waiting && <p class="faint">{t("tasksWaiting", job.array_waiting.replace(/%.*/, ""))}</p>}
      <JobTable filters={{ number: job.number, after: `${job.number}_`, arrays: "" }} />
    </>
  );
}

// Turns a placement's note into bids. The note has the best offer first if the job prefers low cost or CO2. It omits a
// cost of 0, and older releases omit every cost, so a missing cost is computed from the price.
function bidsOf(job: Job, { sites }: NonNullable<Why["note"]>): Bid[] {
  return sites.map((site, i) => ({
    ...site,
    offers: site.start !== undefined,
    start_s: site.start! + (site.transfer ?? 0),
    cost: site.cost ?? ((site.price_per_hour! * job.time_limit_s) / 3600).toFixed(2),
    currency: job.cost?.currency,
    rank: site.chosen ? -Number.MAX_VALUE : job.request.prefer ? i : site.total,
  }));
}

function Placement({ job, note }: Why) {
  if (!note) return null;
  return (
    <Panel title="bids">
      <p class="faint">{t("decided", moment(note.at * 1000), sentence(note.how_code, note.how_values))}</p>
      <p class="faint">{t("offersNotCharged")}</p>
      <Bids bids={bidsOf(job, note)} />
    </Panel>
  );
}

// A requeued job has no start time while it waits, but may have the log and files of an earlier run.
function mayHaveRun(job: Job): boolean {
  return job.epoch > 0 && job.request.requeue;
}

// Only its origin knows the bids for a job.
async function readJob(id: string): Promise<Why & Outputs> {
  const job = await get<Job>(`jobs/${id}`);
  const why = job.origin === state.me!.site ? await get<Why>(`jobs/${id}/why`) : { job, note: null };
  const hasResults = why.job.outputs_home && !job.array_counts && isMine(job);
  const hasLatest = !why.job.outcome && mayHaveRun(job) && isMine(job);
  return {
    ...why,
    ...(hasLatest && (await get<Outputs>(`jobs/${id}/outputs?latest=1`).catch(() => ({})))),
    ...(hasResults && (await get<Outputs>(`jobs/${id}/outputs`).catch((error: Error) => ({ whyNone: error.message })))),
  };
}

export function JobScreen({ id }: { id: string }) {
  const answer = useAnswer(encodeURIComponent(id), readJob);
  if (!answer.value) return <Pending answer={answer} />;
  const { job, entries, whyNone } = answer.value;
  const hasErrors = entries?.some((entry) => entry.path === ".hansa/stderr" && entry.size_bytes);
  return (
    <>
      <Summary {...answer.value} />
      {job.array_counts ? (
        <Tasks job={job} />
      ) : (
        <>
          {isMine(job) && job.state === "RUNNING" && <Ports job={job} />}
          {isMine(job) && (
            <div class="columns wide-narrow">
              <Log
                id={job.id}
                run={job.started || mayHaveRun(job) ? job.epoch : null}
                hasEnded={Boolean(job.outcome)}
                usualStream={job.state !== "COMPLETED" && hasErrors ? "stderr" : "stdout"}
              />
              <Results job={job} entries={entries} whyNone={whyNone} />
            </div>
          )}
          <JobUse job={job} />
          <Placement {...answer.value} />
        </>
      )}
    </>
  );
}
