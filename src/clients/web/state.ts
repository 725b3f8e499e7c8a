// The state that all screens share. Code that changes it must call redraw().
import type { Front, Me, News, RegionSum, Schemas, Site } from "./types";

// The token is stored by path, since a proxy may serve several sites on one host. The terminal shares the page's token.
export const tokenKey = `token ${location.pathname.replace(/terminal$/, "")}`;

export const state = {
  token: localStorage.getItem(tokenKey),
  me: null as Me | null,
  front: null as Front | null,
  sites: new Map<string, Site>(),
  otherRegions: [] as RegionSum[],
  sharedTitles: new Set<string>(),
  regionTitles: new Map<string, Schemas["Translated"]>(),
  events: [] as News[],
  heard: Date.now(), // when the site last answered
  lost: false,
  message: null as { text: string; undo?: () => void; isError?: boolean; fades?: boolean } | null,
};

export const changes = new EventTarget();

export function redraw(): void {
  changes.dispatchEvent(new Event("redraw"));
}

// Makes every part of the screen fetch its data again.
export function refresh(): void {
  changes.dispatchEvent(new Event("refresh"));
}

// The message stays until the reader closes it, or chooses another screen.
export function tell(text: string, undo?: () => void): void {
  state.message = { text, undo };
  redraw();
}

// Says that something has succeeded. The message goes away by itself, unless it comes while nobody looks at the tab.
export function tellDone(text: string): void {
  state.message = { text, fades: !document.hidden };
  redraw();
}

export function tellError(text: string): void {
  state.message = { text, isError: true };
  redraw();
}

// The token goes into localStorage and not a cookie: all ports of a host share cookies, and a job may listen on one.
export function setToken(token: string | null): void {
  if (token) localStorage.setItem(tokenKey, token);
  else if (localStorage.getItem(tokenKey) === state.token) localStorage.removeItem(tokenKey);
  adoptToken(token);
}

// Switches the token in this tab only, without storing it for other tabs.
export function adoptToken(token: string | null): void {
  Object.assign(state, { token, me: null, events: [], message: null });
  redraw();
}

// A centre's pools are other regions' machines. They are kept apart, so that no sum over the federation includes them.
export function setSites(sites: Site[], otherRegions: RegionSum[] = []): void {
  const seen = new Set(sites.map((site) => site.site));
  state.sharedTitles = new Set();
  for (const { site, title } of sites) (seen.has(title) && title !== site ? state.sharedTitles : seen).add(title);
  state.sites = new Map(sites.map((site) => [site.site, site.is_centre ? { ...site, pools: [], summed: site.pools } : site]));
  state.otherRegions = otherRegions;
}

// Parses the URL's fragment, such as "#/jobs?state=FAILED".
export function place(): { path: string[]; query: URLSearchParams } {
  const [path, query] = location.hash.split("?");
  return { path: path.split("/").slice(1), query: new URLSearchParams(query) };
}
