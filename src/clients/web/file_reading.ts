// Reads a file among a job's results, at its host, or in a data set or workspace.
import { request } from "./api";
import { t } from "./text";

export interface RemoteFile {
  name: string;
  size: number;
  read: (most: number) => Promise<Blob>; // reads at most `most` bytes from the file's start
}

const sliceBytes = 1 << 20;

// The file routes escape "%" and bytes that are not UTF-8 as %XX. Only "%" is restored for display.
export function shownPath(path: string): string {
  return path.replaceAll("%25", "%");
}

async function inPieces(size: number, pieceAt: (offset: number) => Promise<Blob>): Promise<Blob> {
  const pieces: Blob[] = [];
  for (let at = 0; at < size; at += pieces.at(-1)!.size) {
    pieces.push(await pieceAt(at));
    if (pieces.at(-1)!.size === 0) throw new Error(t("fileChanged"));
  }
  return new Blob(pieces).slice(0, size);
}

export function resultFile(job: string, path: string, size: number): RemoteFile {
  const read = async (most: number) => {
    const answer = await request(`jobs/${job}/download?latest=1&path=${encodeURIComponent(path)}`, { signal: null });
    if (size <= most) return answer.blob();
    const body = answer.body!.getReader();
    return inPieces(most, async () => new Blob([(await body.read()).value ?? ""])).finally(() => body.cancel());
  };
  return { name: path.replace(/^\.hansa\//, ""), size, read };
}

// `route` is "datasets/NAME" or "workspaces/NAME".
export function storedFile(route: string, path: string, size: number): RemoteFile {
  const address = `${route}/content?path=${encodeURIComponent(path)}`;
  const pieceAt = async (offset: number) => (await request(`${address}&offset=${offset}`, { signal: null })).blob();
  return { name: shownPath(path).split("/").pop()!, size, read: (most) => inPieces(Math.min(size, most), pieceAt) };
}

// A line of JSON describes the slice, and its bytes follow.
async function sliceAtHost(job: string, path: string, offset: number) {
  const slice = encodeURIComponent(`${offset},${sliceBytes},${path}`);
  const answer = await request(`jobs/${job}/files/content?slice=${slice}`, { signal: null });
  const all = new Uint8Array(await answer.arrayBuffer());
  const end = all.indexOf(10) + 1;
  const [{ error, file_bytes, changed_ns }] = JSON.parse(new TextDecoder().decode(all.subarray(0, end))).slices;
  if (error) throw new Error(error);
  return { size: Number(file_bytes), changed: changed_ns, content: new Blob([all.subarray(end)]) };
}

// A running job may write the file while it is read in slices, so fail if its time of change differs between them.
export function hostFile(job: string, path: string, size: number): RemoteFile {
  const read = async (most: number) => {
    const first = await sliceAtHost(job, path, 0);
    return inPieces(Math.min(first.size, most), async (offset) => {
      const { changed, content } = offset === 0 ? first : await sliceAtHost(job, path, offset);
      if (changed !== first.changed) throw new Error(t("fileChanged"));
      return content;
    });
  };
  return { name: shownPath(path), size, read };
}

// Returns undefined for binary data. The bytes may end in the middle of a character.
export function decodedText(bytes: Uint8Array): string | undefined {
  const marked = { "255,254": "utf-16le", "254,255": "utf-16be" }[bytes.subarray(0, 2).join()];
  if (!marked && bytes.includes(0)) return undefined;
  for (const encoding of [marked ?? "utf-8", "gb18030", "latin1"]) {
    try {
      return new TextDecoder(encoding, { fatal: true }).decode(bytes, { stream: true });
    } catch {
      continue;
    }
  }
}
