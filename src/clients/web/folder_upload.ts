// Sends a data set or an image. The site says how much of each file it has, so the page remembers nothing.
import { get, pause, Problem, request } from "./api";
import { sum } from "./capacity";
import { state } from "./state";
import { bytes, t } from "./text";
import { isTransient, partBytesMax, partBytesMin } from "./upload";
import type { Reply } from "./types";

const lanes = 3; // parallel requests; a browser opens only six connections to a host
const piecesMax = 200;
const requestMs = 120_000;
const roundsMax = 5;
const requestsPerGrowth = 16; // after this many good requests, a reduced part size is doubled again

export type Quota = Reply<"get_volume_quota">;

interface Item {
  file: File;
  path: string;
  arrived: number;
}

export const imageUploadPrefix = "image.";

export function pathInFolder(file: File): string {
  return file.webkitRelativePath.replace(/^[^/]*\//, "") || file.name;
}

// A 64-bit hash in the manner of FNV, because a page without TLS has no crypto.subtle.
function fingerprint(lines: string[]): string {
  let [low, high] = [0x811c9dc5, 0x9e3779b9];
  for (const line of lines) {
    for (const sign of `${line}\0`) {
      low = Math.imul(low ^ sign.codePointAt(0)!, 0x01000193);
      high = Math.imul(high ^ (high >>> 15) ^ low, 0x85ebca6b);
    }
  }
  return [high, low].map((half) => (half >>> 0).toString(16).padStart(8, "0")).join("");
}

// Takes items from the end of `queue` until a request is full.
function takePieces(queue: Item[], room: number, withBytes: boolean) {
  const pieces = [];
  while (queue.length > 0 && pieces.length < piecesMax) {
    room -= 128 + 3 * JSON.stringify(queue.at(-1)!.path).length;
    if (room <= 0) break;
    const item = queue.pop()!;
    const { file, path, arrived: offset } = item;
    const length = withBytes ? Math.min(room, file.size - offset) : 0;
    const head = { path, size: file.size, modified_ms: Math.max(0, Math.floor(file.lastModified)), offset, length };
    pieces.push({ item, head, content: length > 0 ? file.slice(offset, offset + length) : "" });
    room -= length;
  }
  return pieces;
}

export class FolderUpload {
  phase: "comparing" | "sending" | "storing" = "comparing";
  arrived = 0;
  stored = 0;
  obstacle = ""; // the transient error that the upload is waiting out
  isStopped = false;
  readonly size: number;
  readonly user = state.me!.user;
  private readonly items: Item[];
  private readonly upload: string;
  private readonly selection: string;
  private partBytes = partBytesMax;
  private answered = 0;

  constructor(
    readonly name: string,
    files: File[],
    private readonly isImage = false,
  ) {
    this.upload = isImage ? imageUploadPrefix + name : name;
    this.items = files.map((file) => ({ file, path: pathInFolder(file), arrived: 0 }));
    this.size = sum(files, (file) => file.size);
    const facts = this.items.map(({ file, path }) => `${file.size} ${file.lastModified} ${path}`);
    this.selection = fingerprint(facts.sort());
  }

  // Tries to finish first, because after a reload the site may already have all files, or be storing them.
  async run(): Promise<void> {
    for (let round = 0; !(await this.finish()); round++) {
      if (round === roundsMax) throw new Error(t("uploadDisturbed"));
      this.phase = "comparing";
      await this.sendAll([...this.items], false);
      await this.checkRoom();
      this.phase = "sending";
      const lacking = this.items.filter((item) => item.arrived < item.file.size);
      await this.sendAll(lacking, true);
    }
  }

  private async finish(): Promise<boolean> {
    const { name, upload, selection, isImage } = this;
    const path = isImage ? "images" : `uploads/${upload}/finish?selection=${selection}&files=${this.items.length}`;
    const body = isImage ? JSON.stringify({ name, upload, selection }) : undefined;
    for (;;) {
      const answer = await this.persist(async () => (await request(path, { method: "POST", body })).json());
      if (answer.state !== "storing") return answer.state === "stored";
      this.stored = Math.min(this.size, answer.stored_bytes ?? this.size);
      if (this.stored > 0) this.phase = "storing";
    }
  }

  private async checkRoom(): Promise<void> {
    const quota = await this.persist(() => get<Quota>("volumes"));
    const room = Math.min(quota.bytes_max, Math.max(0, quota.quota_bytes - quota.used_bytes) + this.arrived);
    if (this.size > room) throw new Error(t("uploadTooLarge", bytes(this.size), bytes(room)));
  }

  private async sendAll(queue: Item[], withBytes: boolean): Promise<void> {
    const lane = async () => {
      while (queue.length > 0) await this.persist((attempt) => this.sendNext(queue, withBytes, attempt));
    };
    await Promise.all(Array.from({ length: lanes }, lane));
  }

  private async sendNext(queue: Item[], withBytes: boolean, attempt: number): Promise<void> {
    const pieces = takePieces(queue, this.partBytes, withBytes);
    const parts = [JSON.stringify(pieces.map((each) => each.head)), "\n", ...pieces.map((each) => each.content)];
    const body = new Blob(parts);
    let received: number[] | undefined;
    try {
      const ask = { method: "PUT", body, signal: AbortSignal.timeout(requestMs) };
      ({ received } = await (await request(`uploads/${this.upload}/pieces?selection=${this.selection}`, ask)).json());
      if (++this.answered % requestsPerGrowth === 0) this.partBytes = Math.min(partBytesMax, 2 * this.partBytes);
    } catch (error) {
      await body.arrayBuffer().catch(() => Promise.reject(new Error(t("uploadUnreadable")))); // fetch hides the cause
      if (body.size <= partBytesMin || !(await isTooLarge(error, attempt))) throw error;
      this.partBytes = Math.max(partBytesMin, Math.min(this.partBytes, body.size >> 1));
    } finally {
      for (const [i, { item }] of pieces.entries()) {
        const arrived = received?.[i] ?? item.arrived;
        this.arrived += arrived - item.arrived;
        item.arrived = arrived;
        if (!received || (withBytes && arrived < item.file.size)) queue.push(item);
      }
    }
  }

  // Repeats a request for as long as its failure is transient.
  private async persist<T>(ask: (attempt: number) => Promise<T>): Promise<T> {
    for (let attempt = 1; !this.isStopped && state.me?.user === this.user; attempt++) {
      try {
        const answer = await ask(attempt);
        this.obstacle = "";
        return answer;
      } catch (error) {
        const status = statusOf(error);
        if (status === undefined || !isTransient(status)) throw error;
        this.obstacle = status === 429 ? (error as Problem).message : t("uploadWaits");
        await pause(Math.min(500 * attempt, 5000));
      }
    }
    throw new Error(t("uploadPaused"));
  }
}

// Returns 0 for a network error, a timeout or a truncated answer, and undefined if the request did not cause the error.
function statusOf(error: unknown): number | undefined {
  if (error instanceof Problem) return error.status;
  return error instanceof DOMException || error instanceof TypeError ? 0 : undefined;
}

// A body may be too large without a 413: a proxy closes the connection, or a slow link times out. Test a small request.
async function isTooLarge(error: unknown, attempt: number): Promise<boolean> {
  const smallOnePasses = () => get("version").then(Boolean, () => false);
  return statusOf(error) === 413 || (statusOf(error) === 0 && attempt > 1 && smallOnePasses());
}
