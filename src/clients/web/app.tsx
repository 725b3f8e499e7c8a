// The frame of the page: navigation, messages, and how old what it shows is.
import { render } from "preact";
import { useEffect, useReducer, useState } from "preact/hooks";
import { get, useAnswer } from "./api";
import { followNews } from "./news";
import { Pending } from "./parts";
import { HelpLinks } from "./parts/help_links";
import { Icon } from "./parts/icon";
import { ManualLink, ScreenManual } from "./parts/manual_link";
import { type Group, roleOf, type Screen, screensOf } from "./screens";
import { FrontPage } from "./screens/front";
import { manualPageOf } from "./screens/manual_pages";
import { SignIn, SignOut } from "./screens/sign_in";
import { takeCode } from "./session";
import { changes, place, redraw, refresh, setSites, state } from "./state";
import "./styles/base.css";
import "./styles/frame.css";
import "./styles/front.css";
import "./styles/job.css";
import "./styles/parts.css";
import "./styles/money.css";
import "./styles/pictures.css";
import "./styles/planning.css";
import { language, siteName, span, speak, t } from "./text";
import type { Front, Me, Schemas, Site } from "./types";

function Age() {
  const [, tick] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => tick(Date.now()), 1000);
    return () => clearInterval(timer);
  }, []);
  const age = span((Date.now() - state.heard) / 1000);
  return <p class={state.lost ? "age problem" : "age"}>{t(state.lost ? "lost" : "asOf", age)}</p>;
}

function closeMessage(): void {
  state.message = null;
  redraw();
}

// A message that fades is timed by its animation in frame.css. The key starts that anew for each message.
function Message() {
  const { message } = state;
  return (
    <div role="status">
      {state.lost && <span class="unseen">{t("noAnswer")}</span>}
      {message && (
        <p key={message} class={`message row ${message.isError ? "error" : message.fades ? "fading" : ""}`} onAnimationEnd={closeMessage}>
          {message.text}
          {message.isError && <ManualLink />}
          {message.undo && <button onClick={message.undo}>{t("undo")}</button>}
          <button onClick={closeMessage}>{t("close")}</button>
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

type SiteList = Omit<Schemas["Sites"], "sites"> & { sites: Site[] };

async function readSite(token: string): Promise<void> {
  const me = await get<Me>("me");
  const known = roleOf(me) === "newcomer" ? null : await get<SiteList>("sites");
  const sites = known?.sites ?? [];
  // An isolated site marks no peer as failed, so show an "alive" peer without a connection as unreached.
  for (const site of sites) if (site.state === "alive" && !site.self && !site.connected) site.state = "unreached";
  if (token !== state.token) return;
  state.me = me;
  state.regionTitles = new Map(Object.entries(known?.region_titles ?? {}));
  setSites(sites, known?.other_regions);
}

function showHeading(): void {
  document.querySelector("h1")?.focus();
  scrollTo(0, 0);
}

// More entries than this don't fit a laptop's screen.
const unfoldedMax = 14;

// A long menu shows one group at a time. Each new screen unfolds its own group.
function Menu({ groups, current, leave }: { groups: Group[]; current?: Screen; leave: () => void }) {
  const listed = ({ screens }: Group) => screens.filter((each) => each.icon);
  const folds = groups.flatMap(listed).length > unfoldedMax;
  const shown = groups.filter((group) => listed(group).length > 0);
  const unfolded = shown.find((group) => current && group.screens.includes(current)) ?? shown[0];
  const links = (group: Group) =>
    listed(group).map((each) => (
      <a href={`#/${each.path}`} aria-current={each === current ? "page" : undefined} onClick={leave}>
        <Icon of={each.icon!} />
        {t(each.title)}
      </a>
    ));
  return shown.map((group) =>
    folds ? (
      <details key={`${group.title} ${current?.path}`} name="menu" open={group === unfolded}>
        <summary>{t(group.title)}</summary>
        {links(group)}
      </details>
    ) : (
      <div>
        <small>{t(group.title)}</small>
        {links(group)}
      </div>
    ),
  );
}

// A sidebar on a wide screen. On a phone it is a bar at the top, whose button unfolds the navigation.
function Header({ groups, current }: { groups: Group[]; current?: Screen }) {
  const { me } = state;
  const [isOpen, setOpen] = useState(false);
  const leave = () => {
    setOpen(false);
    closeMessage();
  };
  return (
    <header class={isOpen ? "open" : ""}>
      <button class="unseen" onClick={showHeading}>
        {t("skip")}
      </button>
      <a class="brand" href="#/" onClick={leave}>
        <img src="icon.svg" alt="" width="30" height="30" />
        <strong>
          {state.front?.name ?? "Hansa"} <small>{me?.person ? me.organisation?.name : me && siteName(me.site)}</small>
        </strong>
      </a>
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
          <nav>
            <Menu groups={groups} current={current} leave={leave} />
          </nav>
          <div class="account">
            <span>{me.person?.name || me.user}</span>
            <SignOut />
          </div>
        </>
      )}
    </header>
  );
}

function Content({ screen, id }: { screen?: Screen; id?: string }) {
  if (!screen) return state.me ? <a href="#/">{t("toStart")}</a> : <SignIn />;
  return id && screen.Detail ? <screen.Detail key={id} id={id} /> : <screen.View />;
}

// Shows the operator's contact to visitors and companies, since many messages tell them to ask the operator.
function Contact() {
  const contact = (!state.me || state.me.person) && state.front?.contact;
  return contact ? <p class="faint written">{t("labelled", t("contactUs"), contact)}</p> : null;
}

function App() {
  const [, draw] = useReducer((count: number) => count + 1, 0);
  useEffect(() => changes.addEventListener("redraw", draw), []);
  const site = useAnswer(state.token, readSite);
  const { me } = state;
  useEffect(() => (me ? followNews(me) : undefined), [me?.user, roleOf(me)]);
  const [path, id] = me && place().path[0] === "sign-in" ? [] : place().path;
  const groups = screensOf(me);
  const screen = groups.flatMap((group) => group.screens).find((each) => (path ? each.path === path : each.icon));
  const title = screen ? (id && screen.nameOf?.(id)) || t(screen.title) : t(me ? "notFound" : "signIn");
  const front = !state.token && !path && state.front;
  useEffect(showHeading, [path, id]);
  document.title = front ? front.name : `${title} · ${state.front?.name ?? "Hansa"}`;
  if (state.token && !me && !site.error) return null;
  return (
    <div class={me ? "frame" : "frame outside"}>
      <Header groups={groups} current={screen} />
      <ScreenManual.Provider value={manualPageOf(me, screen?.path)}>
        <main class={front ? "front" : ""}>
          {front ? (
            <FrontPage first={front} />
          ) : (
            <>
              <div class="heading">
                <h1 tabIndex={-1}>{title}</h1>
                {me && <Age />}
              </div>
              {state.token && !me ? <Pending answer={site} /> : <Content screen={screen} id={id} />}
              <Contact />
            </>
          )}
          <HelpLinks />
          <Message />
        </main>
      </ScreenManual.Provider>
    </div>
  );
}

async function readFront(): Promise<void> {
  state.front = await get<Front>("front").catch(() => null);
}

const theme = localStorage.getItem("theme");
setTheme(theme ? theme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches);
addEventListener("hashchange", () => {
  if (state.message?.undo) closeMessage(); // the next screen does not show what Undo would change
  takeCode().then(redraw);
});
Promise.all([speak(language), readFront()])
  .then(takeCode)
  .then(() => render(<App />, document.getElementById("app")!));
