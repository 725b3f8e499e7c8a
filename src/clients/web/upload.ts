// A file goes to the site in chunks of 4 MiB, and each chunk in parts that a proxy lets through.
import { pause, Problem, request } from "./api";
import type { Entry } from "./types";

const chunkBytes = 4 << 20;
export const partBytesMin = 64 << 10;
export const partBytesMax = 1 << 20; // nginx's default limit
const scriptBytesMax = 1 << 20;
const attemptsMax = 4;
let partBytes = partBytesMax;

// Whether a failure with this HTTP status is transient, so that the request is worth repeating.
export function isTransient(status: number): boolean {
  return [0, 408, 429, 502, 503, 504].includes(status);
}

async function sendChunk(chunk: Blob, sent: (bytes: number) => void): Promise<string[]> {
  const upload = crypto.getRandomValues(new Uint32Array(2)).join("-");
  for (let offset = 0; ;) {
    const body = chunk.slice(offset, offset + partBytes);
    const more = Number(offset + body.size < chunk.size);
    const path = `files?upload=${upload}&offset=${offset}&more=${more}`;
    const response = await request(path, { method: "POST", body, signal: null });
    sent((offset += body.size));
    if (!more) return (await response.json()).chunks;
  }
}

// Retries with smaller parts if a proxy refuses the size or closes the connection. A 404 means the site dropped parts.
async function sendAgainIfNeeded(chunk: Blob, sent: (bytes: number) => void): Promise<string[]> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await sendChunk(chunk, sent);
    } catch (error) {
      const status = error instanceof Problem ? error.status : 0;
      const mayFit = partBytes > partBytesMin && (status === 413 || (status === 0 && attempt > 1));
      const isPassing = status === 404 || isTransient(status);
      if (attempt === attemptsMax || !(mayFit || isPassing)) throw error;
      if (mayFit) partBytes /= 4;
      if (isPassing) await pause(1000 * attempt);
    }
  }
}

// Removes Windows line ends and a byte order mark from a script, which would fail with "not found". Other files stay.
export async function asUnixScript(file: File): Promise<File> {
  if (file.size > scriptBytesMax) return file;
  if (!file.name.endsWith(".sh") && !(await file.slice(0, 5).text()).startsWith("#!")) return file;
  const saved = new Uint8Array(await file.arrayBuffer());
  const [cr, lf] = [13, 10];
  const text = saved.subarray(saved.subarray(0, 3).join() === "239,187,191" ? 3 : 0);
  const unix = text[text.indexOf(lf) - 1] === cr ? text.filter((byte, i) => byte !== cr || text[i + 1] !== lf) : text;
  return unix.length === saved.length || saved.includes(0) ? file : new File([unix], file.name);
}

export async function upload(file: File, sent: (bytes: number) => void): Promise<Entry> {
  const chunks: string[] = [];
  for (let at = 0; at < file.size; at += chunkBytes)
    chunks.push(...(await sendAgainIfNeeded(file.slice(at, at + chunkBytes), (bytes) => sent(at + bytes))));
  return { path: file.name, kind: "file", mode: "0755", size_bytes: file.size, chunks };
}
