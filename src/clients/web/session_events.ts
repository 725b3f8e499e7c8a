// What has happened in a session. Its host and its program write that into its log, in English and with the time.
import { piecesOf } from "./log_reader";
import type { Job } from "./types";

const logBytesMax = 16 << 20;
const eventsMax = 100;

// Each kind of event has the text "event_KIND". The last event on a subject tells the state of that subject.
const kinds = {
  idle: { subject: "use", words: "this session is idle" },
  inUse: { subject: "use", words: "this session is in use" },
  diskFull: { subject: "disk", words: "this session's disk is full" },
  diskOver: { subject: "disk", words: "this session's disk is over" },
  diskFree: { subject: "disk", words: "this session's disk has room" },
  memoryKill: { subject: "memory", words: "this session ran out of memory" },
  setupRuns: { subject: "setup", words: "the setup line runs" },
  setupDone: { subject: "setup", words: "the setup line has finished" },
  setupFailed: { subject: "setup", words: "the setup line failed: " },
  jupyterFailed: { subject: "jupyter", words: "Jupyter has failed: " },
  jupyterWorks: { subject: "jupyter", words: "Jupyter works again" },
};
type Kind = keyof typeof kinds;

export interface SessionEvent {
  kind: Kind;
  detail: string;
  time?: string; // a host of an older release writes none
}

function eventIn(line: string): SessionEvent[] {
  const [, text, time] = line.match(/hansa: (.*?)(?: \[([\d:TZ-]{20})\])?$/) ?? [];
  const kind = (Object.keys(kinds) as Kind[]).find((each) => text?.startsWith(kinds[each].words));
  return kind ? [{ kind, detail: text.slice(kinds[kind].words.length), time }] : [];
}

// How far each run's log has been read, so that the next look goes on from there.
const logs = new Map<string, { offset: number; tail: string; events: SessionEvent[] }>();

export async function eventsOf({ id, epoch }: Job): Promise<SessionEvent[]> {
  const log = { ...(logs.get(`${id} ${epoch}`) ?? { offset: 0, tail: "", events: [] }) };
  if (log.offset > logBytesMax) return log.events;
  const decoder = new TextDecoder();
  for await (const bytes of piecesOf(`jobs/${id}/logs?stream=stdout`, null, log.offset)) {
    const lines = (log.tail + decoder.decode(bytes, { stream: true })).split("\n");
    log.tail = lines.pop()!.slice(-500);
    log.events = [...log.events, ...lines.flatMap((line) => eventIn(line.slice(-500)))].slice(-eventsMax);
    if ((log.offset += bytes.byteLength) > logBytesMax) break;
  }
  logs.set(`${id} ${epoch}`, log);
  return log.events;
}

// The events that still need the user's attention. A kill for memory does so for ten minutes.
export function openEvents(events: SessionEvent[]): SessionEvent[] {
  const latest = new Map(events.map((event) => [kinds[event.kind].subject, event]));
  const isOver = ({ kind, time }: SessionEvent) =>
    ["inUse", "diskFree", "setupDone", "jupyterWorks"].includes(kind) ||
    (kind === "memoryKill" && Date.parse(time ?? "") < Date.now() - 600_000);
  return [...latest.values()].filter((event) => !isOver(event));
}
