// The end of a job's log, while it grows.
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { pause, request } from "../api";
import { Choice, Panel } from "../parts";
import { t } from "../text";

const keptBytes = 100_000;

async function follow(path: string, signal: AbortSignal, show: (text: string) => void): Promise<void> {
  const read = async (offset: number, wait = 0) => {
    const response = await request(`${path}&offset=${offset}&wait=${wait}`, { signal, cache: "no-store" });
    return { bytes: await response.arrayBuffer(), complete: response.headers.get("X-Hansa-Complete") === "true" };
  };
  // A host does not say how long a log is: steps double until one is too long, and then halve.
  const nearEnd = async (offset: number) => {
    for (let step = keptBytes, grows = true; step >= keptBytes; step = grows ? step * 2 : step / 2) {
      if ((await read(offset + step + keptBytes)).bytes.byteLength > 0) offset += step;
      else grows = false;
    }
    return offset;
  };
  const decoder = new TextDecoder();
  for (let offset = 0, text = ""; !signal.aborted; await pause(200)) {
    if (document.hidden) continue;
    try {
      const { bytes, complete } = await read(offset, 10);
      offset += bytes.byteLength;
      text = (text + decoder.decode(bytes, { stream: true })).slice(-keptBytes);
      show(text.length === keptBytes ? `${t("logCut")}\n${text}` : text);
      if (complete && bytes.byteLength === 0) return;
      if (bytes.byteLength === 0) await pause(1000);
      if (bytes.byteLength > keptBytes) offset = await nearEnd(offset);
    } catch (error) {
      if (!signal.aborted) show(`${text}\n${(error as Error).message}`);
      await pause(3000);
    }
  }
}

// `run` changes when the job starts again.
export function Log({ id, run }: { id: string; run: number | null }) {
  const [stream, set] = useState("stdout");
  const [text, show] = useState("");
  const view = useRef<HTMLPreElement>(null);
  const box = view.current;
  const wasAtEnd = !box || box.scrollHeight - box.scrollTop - box.clientHeight < 20;
  useLayoutEffect(() => {
    if (wasAtEnd) view.current!.scrollTop = view.current!.scrollHeight;
  }, [text]);
  useEffect(() => {
    const end = new AbortController();
    show("");
    if (run !== null) follow(`jobs/${id}/logs?stream=${stream}`, end.signal, show);
    return () => end.abort();
  }, [stream, run]);
  return (
    <Panel title="log">
      <div class="row">
        <Choice
          label="stream"
          value={stream}
          set={set}
          options={[
            ["stdout", t("stdout")],
            ["stderr", t("stderr")],
          ]}
        />
      </div>
      <pre ref={view} class="log" role="log" aria-live="off" aria-label={t("log")} tabIndex={0}>
        {text}
      </pre>
    </Panel>
  );
}
