// A command in a running job, over a WebSocket (docs/contributors/protocol/streams.md).
import { pause, Problem, request } from "./api";
import { state } from "./state";
import { sentence } from "./text";

const kinds = { open: 1, opened: 2, data: 3, errorData: 4, end: 5, resize: 6, exit: 8, failed: 9 };
const headBytes = 5; // of a frame at the host, which counts them
const pieceBytes = 60 << 10;
const unsentBytesMax = 4 << 20;

const encoded = (text: string) => new TextEncoder().encode(text);

function failure(code: string, detail = ""): Problem {
  return new Problem(sentence(code, { detail }), 0, code);
}

function failureIn(payload: Uint8Array): Problem {
  const [code, detail] = new TextDecoder().decode(payload).split("\0");
  return failure(code.startsWith("stream_") ? code : "stream_broken", detail);
}

// `isOld`: the command printed this before the stream was opened.
type Show = (output: Uint8Array, isOld: boolean) => void;

export class JobStream {
  // Resolves to the command's exit code. Rejects if the stream ends in any other way.
  readonly ended: Promise<number>;
  // How much of its output has arrived, if the command outlasts this connection.
  offset: bigint | undefined;
  private repeatedUntil = 0n;

  private constructor(
    private readonly socket: WebSocket,
    show: Show,
  ) {
    this.ended = new Promise((exit, fail) => {
      socket.onclose = () => fail(failure("stream_broken"));
      socket.onmessage = ({ data }) => {
        const [kind, payload] = [new Uint8Array(data)[0], new Uint8Array(data, 1)];
        if (kind === kinds.opened) this.offset = payload.length < 16 ? undefined : new DataView(data, 9).getBigUint64(0);
        else if (this.offset !== undefined && kind !== kinds.failed) this.offset += BigInt(headBytes + payload.length);
        if (kind === kinds.opened && payload.length >= 24) this.repeatedUntil = new DataView(data, 17).getBigUint64(0);
        if (kind === kinds.data || kind === kinds.errorData) show(payload, (this.offset ?? 1n) <= this.repeatedUntil);
        if (kind === kinds.exit) exit(payload[0]);
        if (kind === kinds.failed) fail(failureIn(payload));
      };
    });
  }

  // `words` are such as "terminal=24x80". A browser hides why a WebSocket is refused, so a plain request asks first.
  static async open(job: string, words: string[], show: Show): Promise<JobStream> {
    const path = `jobs/${encodeURIComponent(job)}/stream`;
    await request(path).catch((error: Problem) => error.code === "stream_needs_websocket" || Promise.reject(error));
    const digits = [...encoded(state.token!)].map((byte) => byte.toString(16).padStart(2, "0")).join("");
    const address = new URL(`v1/${path}`, location.href).href.replace(/^http/, "ws");
    const socket = new WebSocket(address, ["hansa", `bearer.${digits}`]);
    socket.binaryType = "arraybuffer";
    const stream = new JobStream(socket, show);
    await Promise.race([new Promise((opened) => (socket.onopen = opened)), stream.ended]);
    stream.send(kinds.open, encoded(words.map((word) => `${word}\0`).join("")));
    return stream;
  }

  write(input: Uint8Array): void {
    for (let at = 0; at < input.length; at += pieceBytes) this.send(kinds.data, input.subarray(at, at + pieceBytes));
  }

  resize(rows: number, columns: number): void {
    this.send(kinds.resize, encoded(`${rows}x${columns}`));
  }

  // Reads `input` no faster than the job takes it. A read error closes the stream, so the job sees no normal end.
  async writeAll(input?: ReadableStream<Uint8Array>): Promise<void> {
    const isOpen = () => this.socket.readyState === WebSocket.OPEN;
    const reader = input?.getReader();
    try {
      for (let piece = await reader?.read(); piece?.value && isOpen(); piece = await reader!.read()) {
        this.write(piece.value);
        while (isOpen() && this.socket.bufferedAmount > unsentBytesMax) await pause(20);
      }
      this.send(kinds.end, new Uint8Array());
      await reader?.cancel();
    } catch {
      this.socket.close();
    }
  }

  private send(kind: number, payload: Uint8Array): void {
    const frame = new Uint8Array(payload.length + 1);
    frame[0] = kind;
    frame.set(payload, 1);
    if (this.socket.readyState === WebSocket.OPEN) this.socket.send(frame);
  }
}

// Runs a line in the job's shell, or a program with its arguments. Returns its exit code, and the beginning of what it printed.
export async function runInJob(job: string, command: string | string[], input?: ReadableStream<Uint8Array>) {
  let printed = "";
  const keep = (output: Uint8Array) => (printed = (printed + new TextDecoder().decode(output)).slice(0, 500));
  const words = Array.isArray(command) ? command.map((word) => `argument=${word}`) : [`line=${command}`];
  const stream = await JobStream.open(job, words, keep);
  void stream.writeAll(input);
  return { code: await stream.ended, printed };
}
