// The buttons that cancel, hold and release jobs. Cancelling, and any act on several jobs, needs confirmation.
import { useState } from "preact/hooks";
import { post, report } from "../api";
import { sum } from "../capacity";
import { Field } from "../parts";
import { Guarded } from "../parts/guarded";
import { refresh, state, tell, tellDone } from "../state";
import { amount, listed, sentence, t } from "../text";
import type { Job, Reason, Reply } from "../types";

type Act = "cancel" | "hold" | "release";

const liveStates = ["PENDING", "CONFIGURING", "RUNNING", "COMPLETING", "UNKNOWN"];

function tasksIn(job: Job, states: string[]): number {
  return job.array_counts ? sum(states, (each) => job.array_counts![each] ?? 0) : Number(states.includes(job.state));
}

function heldIn(job: Job): number {
  return job.array_counts ? (job.array_tasks_held ?? 0) : Number(job.reason_code === "held");
}

// How many jobs an act concerns: each task of an array is one.
const concerned: Record<Act, (job: Job) => number> = {
  hold: (job) => Math.max(0, tasksIn(job, ["PENDING"]) - heldIn(job)),
  release: (job) => (job.next_code === "next_results" ? tasksIn(job, ["PENDING"]) : heldIn(job)),
  cancel: (job) => (job.outcome ? 0 : tasksIn(job, liveStates)),
};

export function isMine(job: Job): boolean {
  const me = state.me!;
  const speaksFor = job.user === me.user || me.organisation?.role === "administrator";
  return job.origin === me.site && (me.role === "operator" || (me.role === "user" && speaksFor));
}

// An operator may also cancel the jobs that other sites run here, or send through this centre to a pool REGION:KIND.
export function mayCancel(job: Job): boolean {
  return isMine(job) || (state.me!.role === "operator" && (job.host === state.me!.site || job.where.includes(":")));
}

const said = ({ code, values }: Reason) => sentence(code, values);

function carryOut(act: Act, counts: Map<string, number>, reason = ""): void {
  const body = { act, jobs: [...counts.keys()], reason };
  post<Reply<"act_on_jobs">>("jobs/actions", body).then((answer) => {
    const done = new Map(answer.done.map((id) => [id, counts.get(id)!]));
    const undo = () => carryOut(act === "hold" ? "release" : "hold", done);
    const problems = [...answer.failed, ...(answer.still_waits ?? [])].slice(0, 3).map(said);
    const text = [t(`done_${act}`, amount(sum([...done.values()], Number))), ...problems].join(" ");
    if (act === "cancel" && problems.length === 0) tellDone(text);
    else tell(text, act === "cancel" || done.size === 0 ? undefined : undo);
    refresh();
  }, report);
}

// Shows only the buttons that would affect at least one of the jobs.
export function Actions({ jobs }: { jobs: Job[] }) {
  const [reason, setReason] = useState("");
  const actsForOthers = state.me!.role === "operator" && jobs.some((job) => job.user !== state.me!.user);
  const button = (act: Act) => {
    const meant = jobs.filter(act === "cancel" ? mayCancel : isMine).filter(concerned[act]);
    const counts = new Map(meant.map((job) => [job.id, concerned[act](job)]));
    const asksWhy = act === "cancel" && actsForOthers;
    const run = () => carryOut(act, counts, asksWhy ? reason : "");
    if (counts.size === 0) return null;
    if (act !== "cancel" && counts.size === 1) return <button onClick={run}>{t(act)}</button>;
    const count = sum(meant, concerned[act]);
    const ofOne = meant[0]?.request.workspace ? "confirmCancelSession" : "confirmCancelOne";
    const question = count === 1 ? t(ofOne) : t(`confirm_${act}`, amount(count));
    return (
      <Guarded label={t(act)} question={question} detail={listed([...counts.keys()])} run={run}>
        {asksWhy && (
          <>
            {!meant.every(isMine) && <p>{t("cancelGuestHelp")}</p>}
            <Field label="cancelReason" maxLength={160} value={reason} set={setReason} />
          </>
        )}
      </Guarded>
    );
  };
  return <>{(Object.keys(concerned) as Act[]).map(button)}</>;
}
