// Requests to the site. Addresses are relative, so that the page works below a path of a proxy.
import { useEffect, useState } from "preact/hooks";
import { changes, redraw, refresh, setToken, state, tellDone, tellError } from "./state";
import { loadSentences, sentence, t } from "./text";

const usualMs = 20_000;

// `status` is 0 when nothing answered.
export class Problem extends Error {
  constructor(
    text: string,
    readonly status: number,
    readonly code?: string,
  ) {
    super(text);
  }
}

// The message for an error without a reason code, which comes from a proxy or the network and not from the site.
function withoutCode(status: number): string {
  if (status === 413) return t("proxyTooLarge");
  return status === 0 || status >= 500 ? t("noAnswer") : t("proxyRefuses", status);
}

export async function request(path: string, options: RequestInit = {}): Promise<Response> {
  const token = state.token;
  const headers = { Authorization: `Bearer ${token}`, ...options.headers };
  const response = await fetch(`v1/${path}`, { signal: AbortSignal.timeout(usualMs), ...options, headers }).catch(
    () => null,
  );
  options.signal?.throwIfAborted();
  const problem = response && !response.ok ? await response.json().catch(() => null) : null;
  if (problem?.code || (token && response?.ok)) await loadSentences(Boolean(problem?.code));
  const status = response?.status ?? 0;
  const lost = !problem?.code && (status === 0 || status >= 500);
  if (response?.ok || problem?.code) state.heard = Date.now();
  if (lost !== state.lost) {
    state.lost = lost;
    redraw();
  }
  if (response?.ok) return response;
  // Sign out only if the site refused the session's own token. A used one-time code or a proxy may also cause a 401.
  if (status === 401 && problem?.code && token && headers.Authorization === `Bearer ${state.token}`) setToken(null);
  throw new Problem(problem?.code ? sentence(problem.code, problem.values) : withoutCode(status), status, problem?.code);
}

export async function get<T>(path: string): Promise<T> {
  return (await request(path)).json();
}

// How long the site may take for a job whose image it fetches first.
export const fetchingMs = 300_000;

export async function post<T>(
  path: string,
  body: unknown,
  headers: Record<string, string> = {},
  timeoutMs = usualMs,
): Promise<T> {
  const signal = AbortSignal.timeout(timeoutMs);
  return (await request(path, { method: "POST", body: JSON.stringify(body), headers, signal })).json();
}

// Sends a request that changes something, shows the message `done`, and reloads the screen's data.
export async function change<T>(method: string, path: string, body?: unknown, done = ""): Promise<T> {
  const answer = await (await request(path, { method, body: JSON.stringify(body) })).text();
  if (done) tellDone(done);
  refresh();
  return JSON.parse(answer || "null");
}

// Repeats a request for long work until that is done. The site answers each one within seconds, with the work's state.
export async function untilStored(path: string, body = {}): Promise<void> {
  while ((await post<{ state: string }>(path, body, {}, fetchingMs)).state === "storing") await pause(100);
  refresh();
}

export function report(error: Error): void {
  tellError(error.message);
}

export function pause(ms: number): Promise<void> {
  return new Promise((done) => setTimeout(done, ms));
}

export function save(content: Blob, name: string): void {
  const href = URL.createObjectURL(content);
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

// Downloads through fetch, because a plain link can't carry the Authorization header.
export async function download(path: string, name: string): Promise<void> {
  save(await (await request(path, { signal: null })).blob(), name);
}

export interface Answer<T> {
  value?: T;
  error?: string;
  key?: string;
}

// Calls `ask` once `key` has been stable for `delay` ms, and at each refresh. The old value stays until the next comes.
export function useAnswer<T>(key: string | null, ask: (key: string) => Promise<T> = get, delay = 0): Answer<T> {
  const [answer, setAnswer] = useState<Answer<T>>({});
  useEffect(() => {
    if (key === null) return;
    // Show any answer that is newer than the one shown: on a slow site, each request may be overtaken by the next.
    let asked = 0;
    let shown = 0;
    const renew = () => {
      const own = ++asked;
      const show: typeof setAnswer = (next) => {
        if (own < shown) return;
        shown = own;
        setAnswer(next);
      };
      ask(key).then(
        (value) => show({ value, key }),
        (error) => show((last) => (state.lost && last.key === key ? last : { error: error.message, key })),
      );
    };
    const timer = setTimeout(renew, delay);
    changes.addEventListener("refresh", renew);
    return () => {
      shown = Infinity;
      clearTimeout(timer);
      changes.removeEventListener("refresh", renew);
    };
  }, [key]);
  return answer;
}
