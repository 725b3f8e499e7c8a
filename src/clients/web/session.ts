// Beginning and ending the session, which all tabs share.
import { post, type Problem, report, request } from "./api";
import { forgetDrafts } from "./draft";
import { adoptToken, setToken, state, tellError, tokenKey } from "./state";
import { t } from "./text";
import type { Reply, Schemas } from "./types";

type Flow = Reply<"begin_code_flow">;

// The page's URL, including any path that a proxy adds. The identity provider redirects people back to it.
export const pageAddress = () => location.origin + location.pathname;

// Names this browser and system, for the person's list of sign-ins.
function device(): string {
  const first = (...names: string[]) => names.find((name) => navigator.userAgent.includes(name));
  const browser = first("Firefox", "Edg", "Chrome", "Safari")?.replace("Edg", "Edge");
  return [browser, first("Android", "iPhone", "iPad", "Windows", "Mac", "Linux")].filter(Boolean).join(", ");
}

export async function beginSession(path: string, body: object, headers = {}): Promise<void> {
  const { token } = await post<Schemas["Session"]>(path, { ...body, device: device() }, headers);
  localStorage.removeItem("signed out");
  state.message = null;
  setToken(token);
}

// `secret` is a token or a one-time code.
export function signInWith(secret: string): Promise<void> {
  return beginSession("sessions", {}, { Authorization: `Bearer ${secret.replace(/[^!-~]/g, "")}` }).catch(report);
}

// After a sign-out, make the provider ask for a login, so that the next person at this computer is not let in.
export async function goToProvider(): Promise<void> {
  const flow = await post<Flow>("sign-in/code", { redirect_uri: pageAddress() });
  sessionStorage.setItem("sign-in", JSON.stringify({ ...flow, back: location.hash }));
  location.assign(flow.url + (localStorage.getItem("signed out") ? "&prompt=login" : ""));
}

async function returnFromProvider(answer: URLSearchParams): Promise<void> {
  const flow: (Flow & { back: string }) | null = JSON.parse(sessionStorage.getItem("sign-in") ?? "null");
  sessionStorage.removeItem("sign-in");
  history.replaceState(null, "", pageAddress() + (flow?.back ?? "#/sign-in"));
  if (flow?.state !== answer.get("state")) return tellError(t("foreignSignIn"));
  const error = answer.get("error");
  if (error) return tellError(error === "access_denied" ? t("signInDenied") : t("providerRefuses", error));
  const body = { code: answer.get("code"), verifier: flow.verifier, redirect_uri: pageAddress() };
  await beginSession("sign-in/code/finish", body).catch(report);
}

// Signs in with the code in the URL, if there is one, and removes that code from the browser's history.
export async function takeCode(): Promise<void> {
  const query = new URLSearchParams(location.search);
  if (query.has("state")) return returnFromProvider(query);
  const code = location.hash.match(/^#code=(\w+)/)?.[1];
  if (!code) return;
  history.replaceState(null, "", "#/");
  // Confirm first: anybody can send such a link, and a platform's person may have no way back into this account.
  if (state.token?.startsWith("hansas_") && !confirm(t("replacesSignIn"))) return;
  await signInWith(code);
}

export function signOut(): void {
  request("sessions/current", { method: "DELETE", keepalive: true }).catch(
    (error: Problem) => error.status === 401 || tellError(t("signOutUnheard")),
  );
  localStorage.setItem("signed out", "yes");
  forgetDrafts();
  setToken(null);
}

addEventListener("storage", () => {
  const token = localStorage.getItem(tokenKey);
  if (token === state.token) return;
  if (!token && localStorage.getItem("signed out")) forgetDrafts();
  adoptToken(token);
});
