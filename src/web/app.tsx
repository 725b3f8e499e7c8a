// The frame of the page: signing in, navigation, and how old what it shows is.
import { type FunctionComponent, render } from "preact";
import { useEffect, useReducer, useRef, useState } from "preact/hooks";
import { get, post, report, request, useAnswer } from "./api";
import "./app.css";
import { followNews } from "./news";
import { Field, Pending } from "./parts";
import { Audit } from "./screens/audit";
import { JobScreen } from "./screens/job";
import { Jobs, MyJobs } from "./screens/jobs";
import { Money } from "./screens/money";
import { NewJob } from "./screens/new_job";
import { Overview } from "./screens/overview";
import { Platform } from "./screens/platform";
import { Sites } from "./screens/sites";
import { TrustScreen } from "./screens/trust";
import { changes, place, redraw, refresh, setToken, state } from "./state";
import { language, span, speak, t, type Text } from "./text";
import type { Me, Site } from "./types";

// The first one of a role is where it begins.
const screens: { path: string; title: Text; View: FunctionComponent; roles: string }[] = [
  { path: "overview", title: "overview", View: Overview, roles: "operator reader" },
  { path: "mine", title: "myJobs", View: MyJobs, roles: "user" },
  { path: "jobs", title: "jobs", View: Jobs, roles: "operator user reader" },
  { path: "new", title: "newJob", View: NewJob, roles: "operator user" },
  { path: "sites", title: "sites", View: Sites, roles: "operator user reader" },
  { path: "platform", title: "platform", View: Platform, roles: "operator user" },
  { path: "money", title: "money", View: Money, roles: "operator user" },
  { path: "trust", title: "trust", View: TrustScreen, roles: "operator" },
  { path: "audit", title: "audit", View: Audit, roles: "operator" },
];

// With a token, or the one-time code of `hansa web`.
function signIn(secret: string): Promise<void> {
  return post<{ token: string }>("sessions", {}, { Authorization: `Bearer ${secret.replace(/[^!-~]/g, "")}` }).then(
    (session) => setToken(session.token),
    report,
  );
}

function signOut(): void {
  request("sessions/current", { method: "DELETE" }).catch(() => {});
  setToken(null);
}

async function takeCode(): Promise<void> {
  const code = location.hash.match(/^#code=(\w+)/)?.[1];
  if (!code) return;
  history.replaceState(null, "", "#/");
  await signIn(code);
}

function SignIn() {
  const [token, set] = useState("");
  return (
    <form
      class="narrow"
      onSubmit={(event) => {
        event.preventDefault();
        signIn(token);
      }}
    >
      <p>{t("signInHelp")}</p>
      <Field label="token" type="password" required value={token} set={set} />
      <button class="primary">{t("signIn")}</button>
    </form>
  );
}

function Age() {
  const [, tick] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => tick(Date.now()), 1000);
    return () => clearInterval(timer);
  }, []);
  const age = span((Date.now() - state.heard) / 1000);
  return <p class={state.lost ? "age problem" : "age"}>{t(state.lost ? "lost" : "asOf", age)}</p>;
}

function Message() {
  const { message } = state;
  const close = () => {
    state.message = null;
    redraw();
  };
  return (
    <div role="status">
      {state.lost && <span class="unseen">{t("noAnswer")}</span>}
      {message && (
        <p class="message row">
          {message.text}
          {message.undo && <button onClick={message.undo}>{t("undo")}</button>}
          <button onClick={close}>{t("close")}</button>
        </p>
      )}
    </div>
  );
}

function switchLanguage(): void {
  localStorage.setItem("language", language === "zh" ? "en" : "zh");
  speak(localStorage.getItem("language")!).then(refresh);
}

function setTheme(dark: boolean): void {
  document.documentElement.classList.toggle("dark", dark);
}

function switchTheme(): void {
  localStorage.setItem("theme", document.documentElement.classList.toggle("dark") ? "dark" : "light");
}

async function readSite(token: string): Promise<void> {
  const [me, { sites }] = await Promise.all([state.me ?? get<Me>("me"), get<{ sites: Site[] }>("sites")]);
  // A site that reaches nobody accuses nobody.
  for (const site of sites) if (site.state === "alive" && !site.self && !site.connected) site.state = "unreached";
  if (token === state.token) Object.assign(state, { me, sites: new Map(sites.map((site) => [site.site, site])) });
}

function App() {
  const [, draw] = useReducer((count: number) => count + 1, 0);
  useEffect(() => changes.addEventListener("redraw", draw), []);
  const site = useAnswer(state.token, readSite);
  const { me } = state;
  useEffect(() => (me ? followNews(me) : undefined), [me]);
  const [path, job] = place().path;
  const allowed = screens.filter((screen) => me && screen.roles.includes(me.role));
  const screen = allowed.find((each) => !path || each.path === path);
  const title = !me ? t("signIn") : !screen ? t("notFound") : (job ?? t(screen.title));
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => heading.current?.focus(), [path, job]);
  document.title = `${title} · Hansa`;
  if (state.token && !me && !site.error) return null;
  return (
    <>
      <header>
        <button class="unseen" onClick={() => heading.current?.focus()}>
          {t("skip")}
        </button>
        <strong>
          <img src="icon.svg" alt="" width="24" height="24" /> Hansa{" "}
          <span class="faint">
            {me?.site} {me?.title}
          </span>
        </strong>
        {me && (
          <nav>
            {allowed.map((each) => (
              <a href={`#/${each.path}`} aria-current={each === screen ? "page" : undefined}>
                {t(each.title)}
              </a>
            ))}
          </nav>
        )}
        <div class="row">
          <span class="faint">{me?.user}</span>
          <button lang={language === "zh" ? "en" : "zh"} onClick={switchLanguage}>
            {t("otherLanguage")}
          </button>
          <button aria-label={t("theme")} title={t("theme")} onClick={switchTheme}>
            ◐
          </button>
          {me && <button onClick={signOut}>{t("signOut")}</button>}
        </div>
      </header>
      <main>
        {me && <Age />}
        <h1 ref={heading} tabIndex={-1}>
          {title}
        </h1>
        {!state.token ? (
          <SignIn />
        ) : !me ? (
          <Pending answer={site} />
        ) : job ? (
          <JobScreen key={job} id={job} />
        ) : (
          screen && <screen.View />
        )}
        <Message />
      </main>
    </>
  );
}

const theme = localStorage.getItem("theme");
setTheme(theme ? theme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches);
addEventListener("hashchange", () => takeCode().then(redraw));
speak(language)
  .then(takeCode)
  .then(() => render(<App />, document.getElementById("app")!));
