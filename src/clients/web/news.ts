// The site's events. A browser opens six connections to a host, so one tab reads the stream for all tabs of its user.
import { pause, request } from "./api";
import { refresh, state, tell } from "./state";
import { t, word } from "./text";
import type { Me, News } from "./types";

const eventsKept = 12;

// Reads the event stream with fetch, because EventSource can't send a token. The stream begins with the latest events.
async function read(signal: AbortSignal, hear: (news: News) => void): Promise<void> {
  for (let last = ""; !signal.aborted; await pause(2000)) {
    try {
      const response = await request(`events?after=-${eventsKept}`, {
        signal,
        cache: "no-store",
        headers: last ? { "Last-Event-ID": last } : {},
      });
      const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
      refresh();
      for (let rest = "", piece = await reader.read(); !piece.done; piece = await reader.read()) {
        const lines = (rest + piece.value).split("\n");
        rest = lines.pop()!;
        for (const line of lines) {
          if (line.startsWith("id: ")) last = line.slice(4);
          if (line.startsWith("data: ")) hear({ ...JSON.parse(line.slice(6)), id: last });
        }
      }
    } catch {
      // Just try again: request() has already shown that the site is unreachable.
    }
  }
}

function notify(news: News): void {
  if (news.kind !== "job_finished" || !news.job || window.Notification?.permission !== "granted") return;
  new Notification(t("ended", news.job, word(news.text)), { tag: news.job.split("_")[0] });
}

// Refreshes a visible page every 15 s, and for two seconds after an event that concerns it. Returns a function to stop.
export function followNews(me: Me): () => void {
  const end = new AbortController();
  const name = `${location.pathname} ${me.role} ${me.user}`;
  const tabs = new BroadcastChannel(name);
  const opened = Date.now();
  let due = 0;
  let seconds = 0;
  const hear = (news: News) => {
    if (state.events.some((known) => known.id === news.id)) return false;
    if (news.kind !== "lost")
      state.events = [news, ...state.events].sort((a, b) => Date.parse(b.at) - Date.parse(a.at)).slice(0, eventsKept);
    const isNewAndMine = news.user === me.user && Date.parse(news.at) >= opened;
    if (news.kind === "budget_low" && isNewAndMine) tell(t("budget_low"));
    if (!news.job || news.user === me.user || me.person || me.role === "operator") due = 2;
    return isNewAndMine;
  };
  const timer = setInterval(() => {
    if (++seconds % 15 === 0) due = Math.max(due, 1);
    if (document.hidden || due === 0) return;
    due--;
    refresh();
  }, 1000);
  const lead = () =>
    read(end.signal, (news) => {
      if (hear(news)) notify(news);
      if (navigator.locks) tabs.postMessage([news]);
    });
  // A tab that has just opened asks the others for what they have heard.
  tabs.onmessage = ({ data }) =>
    data === "hello" ? tabs.postMessage([...state.events].reverse()) : data.forEach(hear);
  tabs.postMessage("hello");
  (navigator.locks?.request(name, { signal: end.signal }, lead) ?? lead()).catch(() => {});
  return () => {
    end.abort();
    tabs.close();
    clearInterval(timer);
  };
}
