// What a running session's user must know: that its time is almost over, and the events that need attention.
import { useAnswer } from "../api";
import { secondsUntil } from "../machines";
import { eventsOf, openEvents } from "../session_events";
import { span, t } from "../text";
import type { Job } from "../types";

// `timeS` counts from the job's start.
export function SessionWarnings({ job, timeS }: { job: Job; timeS: number }) {
  const events = useAnswer(`${job.id} ${job.epoch}`, () => eventsOf(job)).value ?? [];
  const left = secondsUntil(Date.parse(job.started!) + timeS * 1000);
  return (
    <div aria-live="polite">
      {left <= Math.min(600, timeS / 3) && <p class="band warning">{t("sessionEnds", span(left))}</p>}
      {openEvents(events).map(({ kind, detail }) => (
        <p class="band warning">{t(`event_${kind}`, detail)}</p>
      ))}
    </div>
  );
}
