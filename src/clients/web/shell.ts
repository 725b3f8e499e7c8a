// The terminal of a running job, at terminal#JOB, or of a machine, at terminal#@NAME. "/2" after either names a second
// one. It is a document of its own: xterm.js is large and needs inline styles.
import { FitAddon } from "@xterm/addon-fit";
import { Terminal } from "@xterm/xterm";
import "@xterm/xterm/css/xterm.css";
import { pause, type Problem } from "./api";
import { JobStream } from "./job_stream";
import { state, tokenKey } from "./state";
import "./styles/base.css";
import "./styles/shell.css";
import { drawHeader, isTimeOver, jobToEnter, number } from "./terminal_place";
import { language, speak, t } from "./text";

// A WebSocket can't be slowed down. Beyond this backlog the older output is dropped, so that Ctrl-C still acts at once.
const unshownBytesMax = 1 << 20;

// What a terminal answers when a program asks about it. Old output must not be answered a second time.
const report = /^\x1b(\[[?>]?[\d;]*([cRn]|\$y)|[\]P].*)$/s;
const passingCodes = ["stream_broken", "stream_no_answer", "stream_node_silent", "stream_too_many", undefined];

const terminal = new Terminal({
  fontFamily: 'ui-monospace, Menlo, Consolas, "DejaVu Sans Mono", monospace',
  scrollback: 10_000,
  theme: { background: "#0e141d" },
});
const fit = new FitAddon();
let stream: JobStream | undefined;
let isOver = false;
let showsOld = false; // the terminal is working through output from before this connection
let unshown: { output: Uint8Array; isOld: boolean }[] = [];
let unshownBytes = 0;
let isWriting = false;

const lineOf = (text: string) => new TextEncoder().encode(`\r\n${text.replace(/\p{Cc}/gu, " ")}\r\n`);

function writeUnshown(): void {
  isWriting = unshown.length > 0;
  for (const { output, isOld } of unshown) {
    terminal.write("", () => (showsOld = isOld));
    terminal.write(output);
  }
  if (isWriting) terminal.write("", writeUnshown);
  [unshown, unshownBytes] = [[], 0];
}

function show(output: Uint8Array, isOld = false): void {
  if (unshownBytes > unshownBytesMax) [unshown, unshownBytes] = [[{ output: lineOf(t("terminalSkipped")), isOld }], 0];
  unshown.push({ output, isOld });
  unshownBytes += output.length;
  if (!isWriting) writeUnshown();
}

// Attaches to the terminal, or starts it. With `offset`, it only goes on where this tab's last connection broke.
async function attach(job: string, offset?: bigint): Promise<JobStream> {
  const words = [`terminal=${terminal.rows}x${terminal.cols}`, "variable=TERM=xterm-256color", `stays=page${number}`];
  const opened = await JobStream.open(job, offset === undefined ? words : [...words, `resume=${offset}`], show);
  opened.resize(terminal.rows + 1, terminal.cols); // a change makes a program that fills the screen draw it again
  opened.resize(terminal.rows, terminal.cols);
  return opened;
}

async function followTerminal(job: string): Promise<void> {
  for (let offset: bigint | undefined; ; await pause(1000)) {
    try {
      stream = await attach(job, offset);
      drawHeader();
      return void (await stream.ended);
    } catch (error) {
      offset = stream?.offset ?? offset;
      if (offset === undefined || !passingCodes.includes((error as Problem).code)) throw error;
      drawHeader(t("terminalReconnects"));
    } finally {
      stream = undefined;
    }
  }
}

async function connect(): Promise<void> {
  if (isOver) terminal.reset();
  isOver = false;
  state.token = localStorage.getItem(tokenKey);
  try {
    if (!state.token) throw new Error(t("terminalSignIn"));
    await followTerminal(await jobToEnter());
    show(lineOf(t("terminalEnded")));
  } catch (error) {
    show(lineOf(isTimeOver() ? t("machineTimeOver") : (error as Error).message));
    show(lineOf(t("terminalAgain")));
  }
  drawHeader();
  isOver = true;
}

function typed(text: string): void {
  if (isOver && text === "\r") void connect();
  else if (!showsOld || !report.test(text)) stream?.write(new TextEncoder().encode(text));
}

// Keeps Ctrl-V, and Ctrl-C on a selection, from the terminal, so that the browser pastes and copies as on any page.
function isForTerminal({ ctrlKey, key }: KeyboardEvent): boolean {
  return !(ctrlKey && (key === "v" || (key === "c" && terminal.hasSelection())));
}

terminal.loadAddon(fit);
terminal.open(document.querySelector("main")!);
terminal.attachCustomKeyEventHandler(isForTerminal);
terminal.onData(typed);
terminal.onBinary((bytes) => stream?.write(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0))));
terminal.onResize(({ rows, cols }) => stream?.resize(rows, cols));
addEventListener("resize", () => fit.fit());
addEventListener("hashchange", () => location.reload());
// At a host of an older release, the terminal ends with its tab, which the shell's key Ctrl-W closes.
addEventListener("beforeunload", (event) => stream && stream.offset === undefined && event.preventDefault());
document.documentElement.classList.add("dark");
drawHeader();
fit.fit();
terminal.focus();
void speak(language).then(connect);
