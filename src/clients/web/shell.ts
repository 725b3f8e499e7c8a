// The terminal of a running job, at terminal#JOB. It is a document of its own: xterm.js is large and needs inline styles.
import { FitAddon } from "@xterm/addon-fit";
import { Terminal } from "@xterm/xterm";
import "@xterm/xterm/css/xterm.css";
import { JobStream } from "./job_stream";
import { state, tokenKey } from "./state";
import "./styles/shell.css";
import { language, speak, t } from "./text";

// A WebSocket can't be slowed down. Beyond this backlog the older output is dropped, so that Ctrl-C still acts at once.
const unshownBytesMax = 1 << 20;

const job = location.hash.slice(1);
const terminal = new Terminal({
  fontFamily: 'ui-monospace, Menlo, Consolas, "DejaVu Sans Mono", monospace',
  scrollback: 10_000,
  theme: { background: "#0e141d" },
});
const fit = new FitAddon();
let stream: JobStream | undefined;
let isOver = false;
let unshown: Uint8Array[] = [];
let unshownBytes = 0;
let isWriting = false;

const lineOf = (text: string) => new TextEncoder().encode(`\r\n${text.replace(/\p{Cc}/gu, " ")}\r\n`);

function writeUnshown(): void {
  isWriting = unshown.length > 0;
  for (const output of unshown) terminal.write(output);
  if (isWriting) terminal.write("", writeUnshown);
  [unshown, unshownBytes] = [[], 0];
}

function show(output: Uint8Array): void {
  if (unshownBytes > unshownBytesMax) [unshown, unshownBytes] = [[lineOf(t("terminalSkipped"))], 0];
  unshown.push(output);
  unshownBytes += output.length;
  if (!isWriting) writeUnshown();
}

async function connect(): Promise<void> {
  isOver = false;
  state.token = localStorage.getItem(tokenKey);
  try {
    if (!state.token) throw new Error(t("terminalSignIn"));
    const words = [`terminal=${terminal.rows}x${terminal.cols}`, "variable=TERM=xterm-256color"];
    stream = await JobStream.open(job, words, show);
    stream.resize(terminal.rows, terminal.cols); // the window may have changed meanwhile
    await stream.ended;
  } catch (error) {
    show(lineOf((error as Error).message));
  }
  stream = undefined;
  isOver = true;
  show(lineOf(t("terminalEnded")));
}

// Keeps Ctrl-V, and Ctrl-C on a selection, from the terminal, so that the browser pastes and copies as on any page.
function isForTerminal({ ctrlKey, key }: KeyboardEvent): boolean {
  return !(ctrlKey && (key === "v" || (key === "c" && terminal.hasSelection())));
}

terminal.loadAddon(fit);
terminal.open(document.querySelector("main")!);
terminal.attachCustomKeyEventHandler(isForTerminal);
terminal.onData((text) => (isOver && text === "\r" ? connect() : stream?.write(new TextEncoder().encode(text))));
terminal.onBinary((bytes) => stream?.write(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0))));
terminal.onResize(({ rows, cols }) => stream?.resize(rows, cols));
addEventListener("resize", () => fit.fit());
addEventListener("hashchange", () => location.reload());
addEventListener("beforeunload", (event) => stream && event.preventDefault()); // Ctrl-W, a shell key, closes the tab
document.title = `${job} · ${t("terminal")}`;
fit.fit();
terminal.focus();
void speak(language).then(connect);
