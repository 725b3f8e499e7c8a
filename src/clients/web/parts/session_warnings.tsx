// What a running session is told before it stops: that its time is almost over, that it is idle, or that its
// disk is full.
import { useAnswer } from "../api";
import { piecesOf } from "../log_reader";
import { span, t } from "../text";
import type { Job } from "../types";

const logBytesMax = 16 << 20;
const news = /hansa: this session(?: is (idle|in use)|'s disk (is full|is over|has room))/g;

interface Warnings {
  isIdle: boolean;
  disk: string;
}

// How far each run's log has been read, so that the next look goes on from there.
const logs = new Map<string, Warnings & { offset: number; tail: string }>();

// The host logs each warning, and logs again when the warning is over. The later of the two counts.
async function warningsOf({ id, epoch }: Job): Promise<Warnings | undefined> {
  const log = { ...(logs.get(`${id} ${epoch}`) ?? { offset: 0, tail: "", isIdle: false, disk: "" }) };
  if (log.offset > logBytesMax) return undefined;
  for await (const bytes of piecesOf(`jobs/${id}/logs?stream=stdout`, null, log.offset)) {
    const text = log.tail + new TextDecoder("latin1").decode(bytes);
    for (const [, use, disk] of text.matchAll(news)) {
      if (use) log.isIdle = use === "idle";
      else log.disk = disk;
    }
    log.tail = text.slice(-40);
    if ((log.offset += bytes.byteLength) > logBytesMax) break;
  }
  logs.set(`${id} ${epoch}`, log);
  return log;
}

export const secondsUntil = (time: number) => Math.max(0, (time - Date.now()) / 1000);

// `timeS` counts from the job's start.
export function SessionWarnings({ job, timeS }: { job: Job; timeS: number }) {
  const warnings = useAnswer(`${job.id} ${job.epoch}`, () => warningsOf(job)).value;
  const left = secondsUntil(Date.parse(job.started!) + timeS * 1000);
  return (
    <div aria-live="polite">
      {left <= Math.min(600, timeS / 3) && <p class="band warning">{t("sessionEnds", span(left))}</p>}
      {warnings?.isIdle && <p class="band warning">{t("sessionIdle")}</p>}
      {warnings?.disk === "is full" && <p class="band warning">{t("sessionDiskFull")}</p>}
      {warnings?.disk === "is over" && <p class="band problem">{t("sessionDiskOver")}</p>}
    </div>
  );
}
