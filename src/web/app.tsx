// The frame of the page: navigation, messages, and how old what it shows is.
import { render } from "preact";
import { useEffect, useReducer, useRef, useState } from "preact/hooks";
import { get, useAnswer } from "./api";
import { followNews } from "./news";
import { Pending } from "./parts";
import { Icon } from "./parts/icon";
import { type Group, type Screen, screensOf } from "./screens";
import { SignIn, signOut, takeCode } from "./screens/sign_in";
import { changes, place, redraw, refresh, setSites, state } from "./state";
import "./styles/base.css";
import "./styles/frame.css";
import "./styles/job.css";
import "./styles/parts.css";
import "./styles/pictures.css";
import { language, siteName, span, speak, t } from "./text";
import type { Me, Site } from "./types";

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
  const [me, { sites }] = await Promise.all([get<Me>("me"), get<{ sites: Site[] }>("sites")]);
  // A site that reaches nobody accuses nobody.
  for (const site of sites) if (site.state === "alive" && !site.self && !site.connected) site.state = "unreached";
  if (token !== state.token) return;
  state.me = me;
  setSites(sites);
}

function Links({ title, screens, current }: Group & { current?: Screen }) {
  const listed = screens.filter((each) => each.icon);
  if (listed.length === 0) return null;
  return (
    <div>
      <small>{t(title)}</small>
      {listed.map((each) => (
        <a href={`#/${each.path}`} aria-current={each === current ? "page" : undefined}>
          <Icon of={each.icon!} />
          {t(each.title)}
        </a>
      ))}
    </div>
  );
}

// Beside the content on a desk. On a phone it is a bar, whose button unfolds the rest.
function Header({ groups, current, skip }: { groups: Group[]; current?: Screen; skip: () => void }) {
  const { me } = state;
  const [isOpen, setOpen] = useState(false);
  return (
    <header class={isOpen ? "open" : ""}>
      <button class="unseen" onClick={skip}>
        {t("skip")}
      </button>
      <div class="brand">
        <img src="icon.svg" alt="" width="30" height="30" />
        <strong>
          Hansa <small>{me && siteName(me.site)}</small>
        </strong>
      </div>
      <div class="row switches">
        <button lang={language === "zh" ? "en" : "zh"} onClick={switchLanguage}>
          {t("otherLanguage")}
        </button>
        <button aria-label={t("theme")} title={t("theme")} onClick={switchTheme}>
          <Icon of="moon" />
        </button>
        {me && (
          <button class="menu" aria-label={t("menu")} aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            <Icon of="menu" />
          </button>
        )}
      </div>
      {me && (
        <>
          <nav onClick={() => setOpen(false)}>
            {groups.map((group) => (
              <Links {...group} current={current} />
            ))}
          </nav>
          <div class="account">
            <span>{me.person?.name || me.user}</span>
            <button onClick={signOut}>{t("signOut")}</button>
          </div>
        </>
      )}
    </header>
  );
}

function App() {
  const [, draw] = useReducer((count: number) => count + 1, 0);
  useEffect(() => changes.addEventListener("redraw", draw), []);
  const site = useAnswer(state.token, readSite);
  const { me } = state;
  useEffect(() => (me ? followNews(me) : undefined), [me?.user, me?.role]);
  const [path, id] = place().path;
  const groups = screensOf(me);
  const screen = groups.flatMap((group) => group.screens).find((each) => (path ? each.path === path : each.icon));
  const title = screen ? ((screen.Detail && id) ?? t(screen.title)) : t(me ? "notFound" : "signIn");
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => heading.current?.focus(), [path, id]);
  document.title = `${title} · Hansa`;
  if (state.token && !me && !site.error) return null;
  return (
    <div class={me ? "frame" : "frame outside"}>
      <Header groups={groups} current={screen} skip={() => heading.current?.focus()} />
      <main>
        <div class="heading">
          <h1 ref={heading} tabIndex={-1}>
            {title}
          </h1>
          {me && <Age />}
        </div>
        {!state.token && !screen ? (
          <SignIn />
        ) : state.token && !me ? (
          <Pending answer={site} />
        ) : id && screen?.Detail ? (
          <screen.Detail key={id} id={id} />
        ) : (
          screen && <screen.View />
        )}
        <Message />
      </main>
    </div>
  );
}

const theme = localStorage.getItem("theme");
setTheme(theme ? theme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches);
addEventListener("hashchange", () => takeCode().then(redraw));
speak(language)
  .then(takeCode)
  .then(() => render(<App />, document.getElementById("app")!));
