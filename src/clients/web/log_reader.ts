// Reads a job's log: its end while it grows, or all of it for a search or a download.
import { pause, request } from "./api";
import { Terminal, textOf, type Line } from "./terminal";

const keptLines = 2000;
const tailBytes = 200_000; // less than the site sends at once: a longer piece means that more is waiting
const matchesMax = 500;

async function read(path: string, signal: AbortSignal | null, offset: number, wait = 0) {
  const response = await request(`${path}&offset=${offset}&wait=${wait}`, { signal, cache: "no-store" });
  return { bytes: await response.arrayBuffer(), complete: response.headers.get("X-Hansa-Complete") === "true" };
}

// Finds an offset near the log's end by doubling and then halving a step, since a host does not tell a log's length.
async function nearEnd(path: string, signal: AbortSignal, offset: number): Promise<number> {
  for (let step = tailBytes, grows = true; step >= tailBytes; step = grows ? step * 2 : step / 2) {
    if ((await read(path, signal, offset + step + tailBytes)).bytes.byteLength > 0) offset += step;
    else grows = false;
  }
  return offset;
}

export interface Tail {
  lines: Line[];
  isCut?: boolean;
  problem?: string;
}

export async function follow(path: string, signal: AbortSignal, show: (tail: Tail) => void): Promise<void> {
  const decoder = new TextDecoder();
  let terminal = new Terminal();
  for (let offset = 0, isCut = false; !signal.aborted; await pause(200)) {
    if (document.hidden) continue;
    try {
      const { bytes, complete } = await read(path, signal, offset, 10);
      offset += bytes.byteLength;
      terminal.write(decoder.decode(bytes, { stream: true }));
      isCut = terminal.trim(keptLines).length > 0 || isCut;
      show({ lines: terminal.lines, isCut });
      if (complete && bytes.byteLength === 0) return;
      if (bytes.byteLength === 0) await pause(1000);
      const next = bytes.byteLength > tailBytes ? await nearEnd(path, signal, offset) : offset;
      if (next > offset) [offset, terminal, isCut] = [next, new Terminal(), true];
    } catch (error) {
      if (!signal.aborted) show({ lines: terminal.lines, isCut, problem: (error as Error).message });
      await pause(3000);
    }
  }
}

// Yields all that the job has written so far. It stops at a short piece, so that it ends even if the log keeps growing.
export async function* piecesOf(path: string, signal: AbortSignal | null, from = 0): AsyncGenerator<ArrayBuffer> {
  for (let offset = from; ; ) {
    const { bytes, complete } = await read(path, signal, offset);
    yield bytes;
    offset += bytes.byteLength;
    if (complete || bytes.byteLength === 0) return;
  }
}

export interface Matches {
  found: { number: number; text: string }[]; // the first `matchesMax` matching lines
  count: number;
}

export async function search(path: string, signal: AbortSignal, part: string): Promise<Matches> {
  const matches: Matches = { found: [], count: 0 };
  const [terminal, decoder, wanted] = [new Terminal(), new TextDecoder(), part.toLowerCase()];
  let number = 0;
  const look = (line: Line) => {
    const text = textOf(line);
    number++;
    if (text.toLowerCase().includes(wanted) && matches.count++ < matchesMax) matches.found.push({ number, text });
  };
  for await (const bytes of piecesOf(path, signal)) {
    terminal.write(decoder.decode(bytes, { stream: true }));
    terminal.trim(keptLines).forEach(look);
  }
  terminal.lines.forEach(look);
  return matches;
}
