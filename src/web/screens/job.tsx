// One job: why it waits and until when, where it runs, and what it has made.
import { download, get, report, useAnswer } from "../api";
import { Bids, Panel, Pending, State, Table } from "../parts";
import { imageOf } from "../script";
import { state } from "../state";
import { bytes, cost, moment, sentence, siteName, span, t, type Text } from "../text";
import type { Entry, Job, Why } from "../types";
import { Actions, isMine } from "./actions";
import { JobTable, Notify, whyOf } from "./jobs";
import { Log } from "./log";

function Phases({ job }: { job: Job }) {
  const phases: [Text, unknown, string][] = [
    ["submitted", true, moment(job.submitted)],
    ["placed", job.host, siteName(job.host)],
    ["filesTravel", job.host && !["staging_in", "bidding", "files_port_closed"].includes(job.reason_code!), ""],
    ["started", job.started, job.started ? `${moment(job.started)} ${job.where}` : ""],
    ["finished", job.ended, moment(job.ended)],
    ["resultsHome", job.started && job.outputs_home, ""],
  ];
  const current = job.outputs_home ? -1 : phases.findIndex(([, done]) => !done);
  return (
    <ol class="phases">
      {phases.map(([name, done, detail], i) => (
        <li class={done ? "done" : ""} aria-current={i === current ? "step" : undefined}>
          {t(name)}
          <small>{detail}</small>
        </li>
      ))}
    </ol>
  );
}

function Cost({ job }: { job: Job }) {
  if (!job.cost) return null;
  const { amount, currency, budget, set_aside } = job.cost;
  return (
    <p>
      {t(job.outcome ? "cost" : "costSoFar")}: <strong>{cost(amount, currency)}</strong>
      {Number(set_aside) > 0 && ` · ${t("setAside")}: ${cost(set_aside, currency)}`}
      {budget && ` · ${t("budget")}: ${budget}`}
    </p>
  );
}

function Results({ job, entries }: { job: Job; entries?: Entry[] }) {
  const save = (name: string, query = "") => download(`jobs/${job.id}/download${query}`, name).catch(report);
  const files = entries?.filter((entry) => entry.kind === "file") ?? [];
  const cells = ({ path, size_bytes }: Entry) => [
    <button class="link" onClick={() => save(path.split("/").pop()!, `?path=${encodeURIComponent(path)}`)}>
      {path.replace(/^\.hansa\//, "")}
    </button>,
    bytes(size_bytes ?? 0),
  ];
  return (
    <Panel title="results">
      {job.submission.folder && <p>{t("resultsIn", job.submission.folder)}</p>}
      {!!job.outcome?.conflicts && <p class="problem">{t("conflicts", job.outcome.conflicts)}</p>}
      {job.outcome?.missing.files.map((file) => (
        <p class="problem">{t("missing", file.path, sentence(file.why_code, file.why_values))}</p>
      ))}
      {files.length > 0 && <button onClick={() => save(`${job.id}.tar`)}>{t("downloadAll")}</button>}
      <Table heads={["file", "size"]} rows={files} cells={cells} empty={entries ? "none" : "resultsLater"} />
    </Panel>
  );
}

// Only its origin knows the bids for a job.
async function readJob(id: string): Promise<Why & { entries?: Entry[] }> {
  const job = await get<Job>(`jobs/${id}`);
  const why = job.origin === state.me!.site ? await get<Why>(`jobs/${id}/why`) : { job, note: null };
  const hasResults = why.job.outputs_home && !job.array_counts && isMine(job);
  return {
    ...why,
    ...(hasResults && (await get<{ entries: Entry[] }>(`jobs/${id}/outputs`).catch(() => ({ entries: [] })))),
  };
}

export function JobScreen({ id }: { id: string }) {
  const answer = useAnswer(encodeURIComponent(id), readJob);
  if (!answer.value) return <Pending answer={answer} />;
  const { job, note, entries, queue_code, queue_values } = answer.value;
  const { request, outcome } = job;
  return (
    <>
      <section>
        <h2>
          <State of={job.state} /> <bdi>{job.name}</bdi> <span class="faint">{job.user}</span>
        </h2>
        <div class="outlook" aria-live="polite">
          <p>
            <strong>{whyOf(job)}</strong> {job.state === "PENDING" && !job.expected_start && t("noEstimate")}
          </p>
          {job.state === "PENDING" && <p class="faint">{sentence(queue_code, queue_values)}</p>}
          {job.next_code !== "none" && <p>{t("whatNext", sentence(job.next_code, job.next_values))}</p>}
          {outcome && job.started && (
            <p>{t("used", outcome.exit_code, span(outcome.elapsed_s), bytes(outcome.memory_peak_bytes))}</p>
          )}
        </div>
        <Cost job={job} />
        {!job.array_counts && <Phases job={job} />}
        <p class="faint">
          {t("asks", request.nodes, request.cores_per_node, request.accelerators_per_node, span(job.time_limit_s))}
          {imageOf(job) && ` · ${t("image")} ${imageOf(job).replace(/(@sha256:.{12}).*/, "$1")}`}
          {job.age_s > 30 && ` · ${t("asOf", span(job.age_s))}`}
        </p>
        {isMine(job) && (
          <div class="row">
            <Actions jobs={[job]} />
            <a class="button" href={`#/new?again=${job.id}`}>
              {t("again")}
            </a>
            <Notify />
          </div>
        )}
      </section>
      {job.array_counts ? (
        <>
          <h2>{t("tasks")}</h2>
          <JobTable filters={{ number: job.number, arrays: "" }} />
        </>
      ) : (
        <>
          <Panel title="bids">
            <p>{note ? t("decided", moment(note.at * 1000), sentence(note.how_code, note.how_values)) : t("noBids")}</p>
            {note && (
              <Bids
                hours={job.time_limit_s / 3600}
                bids={note.sites.map((site) => ({ ...site, start_s: site.start, offers: site.start !== undefined }))}
              />
            )}
          </Panel>
          {isMine(job) && (
            <div class="columns">
              <Log id={job.id} run={job.started ? job.epoch : null} />
              <Results job={job} entries={entries} />
            </div>
          )}
        </>
      )}
    </>
  );
}
