// What a running session is told before it stops: that its time is almost over, or that it is idle.
import { useAnswer } from "../api";
import { piecesOf } from "../log_reader";
import { span, t } from "../text";
import type { Job } from "../types";

const logBytesMax = 16 << 20;
const news = /hansa: this session is (idle|in use)/g;

// How far each run's log has been read, so that the next look goes on from there.
const logs = new Map<string, { offset: number; tail: string; isIdle: boolean }>();

// The host logs "idle" when it warns, and "in use" when the warning is over. The later of the two counts.
async function isIdle({ id, epoch }: Job): Promise<boolean> {
  const log = { ...(logs.get(`${id} ${epoch}`) ?? { offset: 0, tail: "", isIdle: false }) };
  if (log.offset > logBytesMax) return false;
  for await (const bytes of piecesOf(`jobs/${id}/logs?stream=stdout`, null, log.offset)) {
    const text = log.tail + new TextDecoder("latin1").decode(bytes);
    for (const [, what] of text.matchAll(news)) log.isIdle = what === "idle";
    log.tail = text.slice(-40);
    if ((log.offset += bytes.byteLength) > logBytesMax) break;
  }
  logs.set(`${id} ${epoch}`, log);
  return log.isIdle;
}

export const secondsUntil = (time: number) => Math.max(0, (time - Date.now()) / 1000);

// `timeS` counts from the job's start.
export function SessionWarnings({ job, timeS }: { job: Job; timeS: number }) {
  const idle = useAnswer(`${job.id} ${job.epoch}`, () => isIdle(job)).value;
  const left = secondsUntil(Date.parse(job.started!) + timeS * 1000);
  return (
    <div aria-live="polite">
      {left <= Math.min(600, timeS / 3) && <p class="band warning">{t("sessionEnds", span(left))}</p>}
      {idle && <p class="band warning">{t("sessionIdle")}</p>}
    </div>
  );
}
