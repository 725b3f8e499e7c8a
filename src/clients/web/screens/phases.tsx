// How far a job has come, and where it stopped.
import { sum } from "../capacity";
import { amount, counted, moment, placeName, t, word } from "../text";
import type { Job } from "../types";

type Mark = "done" | "current" | "stopped" | "open";

const waitsForFiles = ["staging_in", "bidding", "files_port_closed", "files_stalled"];

// The label of the job's current phase. It says what happens now, so that a running job is not labelled "Ended".
function ongoing(job: Job): string {
  const isWaiting = job.state === "PENDING" && job.host && !waitsForFiles.includes(job.reason_code!);
  if (job.outcome) return word("COMPLETING");
  return job.state !== "PENDING" ? word(job.state) : t(isWaiting ? "inQueue" : job.host ? "CONFIGURING" : "notPlaced");
}

function phasesOf(job: Job): { name: string; detail: string; mark: Mark }[] {
  const hasStarted = Boolean(job.started) || ["RUNNING", "COMPLETED"].includes(job.state);
  const hasFiles = hasStarted || (job.host && !job.outcome && !waitsForFiles.includes(job.reason_code!));
  const missing = job.outcome?.missing.count ?? 0;
  const phases: [name: string, isDone: unknown, detail: string][] = [
    [t("phaseSubmitted"), true, moment(job.submitted)],
    [t("placed"), job.host, placeName(job.host, job.region_behind)],
    [t("filesTravel"), hasFiles, ""],
    [t("started"), hasStarted, moment(job.started)],
    [t("finished"), job.outcome?.state === "COMPLETED", moment(job.ended)],
    [t("resultsHome"), hasStarted && job.outputs_home && missing === 0, missing ? t("missingCount", missing) : ""],
  ];
  const first = phases.findIndex(([, isDone]) => !isDone);
  const hasFailed = job.outcome && job.outcome.state !== "COMPLETED";
  return phases.map(([name, isDone, detail], i) => {
    if (i === first && hasFailed) return { name: word(job.outcome!.state), detail: moment(job.ended), mark: "stopped" };
    if (i === first && job.outputs_home) return { name, detail, mark: "stopped" };
    if (i === first) return { name: ongoing(job), detail, mark: "current" };
    return { name, detail: isDone ? detail : "", mark: isDone ? "done" : "open" };
  });
}

export function Phases({ job }: { job: Job }) {
  const phases = phasesOf(job);
  return (
    <ol class={phases.some((phase) => phase.mark === "stopped") ? "phases broken" : "phases"}>
      {phases.map(({ name, detail, mark }) => (
        <li class={mark} aria-current={mark === "current" ? "step" : undefined}>
          {name}
          <small>{detail}</small>
        </li>
      ))}
    </ol>
  );
}

export function TaskCounts({ counts }: { counts: Record<string, number> }) {
  const states = Object.entries(counts);
  return (
    <div class="tasks">
      <div class="shares" aria-hidden>
        {states.map(([name, count]) => (
          <span class={`tone ${name}`} style={{ flexGrow: count }} />
        ))}
      </div>
      <p class="row">
        <strong>{t("taskCount", amount(sum(Object.values(counts), Number)))}</strong>
        {states.map(([name, count]) => (
          <span class={`state tone ${name}`}>{counted(name, count)}</span>
        ))}
      </p>
    </div>
  );
}
