// A job's log: its end while it grows, a search through all of it, and its download.
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { pause, report, save } from "../api";
import { follow, piecesOf, search, type Matches, type Tail } from "../log_reader";
import { Choice, Field, Panel } from "../parts";
import { Icon } from "../parts/icon";
import { amount, t } from "../text";

function Lines({ tail }: { tail: Tail }) {
  return (
    <>
      {tail.isCut && <div class="remark">{t("logCut")}</div>}
      {tail.lines.map((line) => (
        <div>{line.map((span) => (span.style ? <span class={span.style}>{span.text}</span> : span.text))}</div>
      ))}
    </>
  );
}

function Found({ matches, part }: { matches: Matches; part: string }) {
  const pattern = new RegExp(`(${part.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")})`, "i");
  return (
    <>
      {matches.found.map(({ number, text }) => (
        <div>
          <span class="remark">{`${number}  `.padStart(8)}</span>
          {text.split(pattern).map((each, i) => (i % 2 ? <mark>{each}</mark> : each))}
        </div>
      ))}
    </>
  );
}

// Runs `task` for each new `key`, and aborts the task of the previous key.
function useTask<T>(key: string | null, task: (signal: AbortSignal, show: (value: T) => void) => Promise<void>) {
  const [shown, show] = useState<{ key: string; value: T }>();
  useEffect(() => {
    if (key === null) return;
    const end = new AbortController();
    task(end.signal, (value) => show({ key, value })).catch((error) => end.signal.aborted || report(error));
    return () => end.abort();
  }, [key]);
  return shown?.key === key ? shown.value : undefined;
}

// `run` changes when the job starts again, and is null before its start.
export function Log(props: { id: string; run: number | null; hasEnded: boolean; usualStream: string }) {
  const { id, run, hasEnded } = props;
  const [chosen, setStream] = useState("");
  const stream = chosen || props.usualStream;
  const [part, setPart] = useState("");
  const [isSaving, setSaving] = useState(false);
  const path = `jobs/${id}/logs?stream=${stream}&all_runs=1`;
  const tail = useTask<Tail>(run === null ? null : `${path} ${run}`, (signal, show) => follow(path, signal, show));
  const matches = useTask<Matches>(part ? `${path} ${run} ${hasEnded} ${part}` : null, async (signal, show) => {
    await pause(300);
    show(await search(path, signal, part));
  });
  const view = useRef<HTMLDivElement>(null);
  const box = view.current;
  const wasAtEnd = !box || box.scrollHeight - box.scrollTop - box.clientHeight < 20;
  useLayoutEffect(() => {
    if (wasAtEnd && !part) view.current!.scrollTop = view.current!.scrollHeight;
  }, [tail, part]);
  const saveAll = async () => {
    setSaving(true);
    const pieces = [];
    for await (const bytes of piecesOf(path, null)) pieces.push(new Blob([bytes]));
    save(new Blob(pieces), `${id}.${stream}.log`);
  };
  const download = () =>
    saveAll()
      .catch(report)
      .finally(() => setSaving(false));
  const isEmpty = run === null || (!tail?.problem && tail?.lines.every((line) => line.length === 0));
  const counted = matches && t("matches", amount(matches.count), amount(matches.found.length));
  return (
    <Panel title="log">
      <div class="row filters">
        <Choice
          label="stream"
          value={stream}
          set={setStream}
          options={(["stdout", "stderr"] as const).map((each) => [each, t(each)])}
        />
        <Field label="searchLog" type="search" value={part} set={setPart} />
        <button disabled={run === null || isSaving} onClick={download}>
          <Icon of="download" /> {t("downloadLog")}
        </button>
      </div>
      <div ref={view} class="log" role="log" aria-live="off" aria-label={t("log")} tabIndex={0}>
        {part ? matches && <Found matches={matches} part={part} /> : tail && <Lines tail={tail} />}
        {!part && isEmpty && <div class="remark">{t(run === null && !hasEnded ? "logLater" : "logEmpty")}</div>}
      </div>
      <small role="status">{part ? (counted ?? t("loading")) : tail?.problem}</small>
    </Panel>
  );
}
