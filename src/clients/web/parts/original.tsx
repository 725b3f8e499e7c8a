// The original: the job that a form repeats with a change. If it still waits, it is cancelled, so only one job is paid.
import { useState } from "preact/hooks";
import { get, post, useAnswer } from "../api";
import { state } from "../state";
import { t } from "../text";
import type { Job } from "../types";

const waiting = ["PENDING", "CONFIGURING"];
const underWay = ["RUNNING", "UNKNOWN"];

function isIn(job: Job, states: string[]): boolean {
  return states.some((each) => (job.array_counts ? job.array_counts[each] : job.state === each));
}

// The site cancels the job only if it still waits, so a run that has just started goes on. Returns a message or "".
async function cancelWaiting(id: string): Promise<string> {
  try {
    await post(`jobs/${id}/cancel?state=${waiting}`, undefined);
    const job = await get<Job>(`jobs/${id}`);
    const hasStarted = isIn(job, underWay) || (job.started && job.state !== "CANCELLED");
    return hasStarted ? t("originalRuns", id) : "";
  } catch (error) {
    return t("originalStays", id, (error as Error).message);
  }
}

// By default, only the user's own original is cancelled, and another person's stays.
export function useOriginal(id?: string | null) {
  const path = id ? `jobs/${encodeURIComponent(id)}` : null;
  const answer = useAnswer<Job>(path);
  const [choice, choose] = useState<boolean>();
  const job = answer.key === path ? answer.value : undefined;
  const waits = job && isIn(job, waiting);
  const replaces = waits && (choice ?? job.user === state.me!.user);
  return {
    isKnown: !path || answer.key === path,
    settle: async () => (replaces ? cancelWaiting(job.id) : ""),
    notice: job && (
      <>
        {isIn(job, underWay) && <p class="band warning">{t("originalRuns", job.id)}</p>}
        {waits && (
          <label class="pick original">
            <input type="checkbox" checked={replaces} onChange={() => choose(!replaces)} />
            {t(job.array_counts ? "cancelOriginalTasks" : "cancelOriginal", job.id)}
          </label>
        )}
      </>
    ),
  };
}

export type OriginalJob = ReturnType<typeof useOriginal>;
