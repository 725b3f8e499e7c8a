import { change, fetchingMs, get, post, request } from "./api";
import { runInJob } from "./job_stream";
import { tell } from "./state";
import { t } from "./text";
import type { Job, Quote, Reply, Schemas } from "./types";

export type Machine = Schemas["Machine"];
export type MachineQuotes = Omit<Schemas["MachineQuotes"], "for_time"> & { for_time: Quote };

// The settings to change at a start. The machine keeps its remembered value for each one that is left out.
export type Wishes = Partial<Pick<Machine, "options" | "datasets">>;

export async function readMachines(): Promise<Machine[]> {
  return (await get<Reply<"list_machines">>("machines")).machines;
}

export function quoteMachine(name: string, wishes: Wishes): Promise<MachineQuotes> {
  return post(`machines/${encodeURIComponent(name)}/start?test_only=1`, wishes, {}, fetchingMs);
}

// `terms` has the time limit and the cost that the user was shown.
export function startMachine(name: string, wishes: Wishes, terms: { limit_s: number; max_run_cost?: string; restart?: boolean }) {
  return post<Machine>(`machines/${encodeURIComponent(name)}/start`, { ...wishes, ...terms }, {}, fetchingMs);
}

export const stopMachine = (name: string) => change("POST", `machines/${name}/stop`);

export const secondsUntil = (time: number) => Math.max(0, (time - Date.now()) / 1000);

// A machine's terminal is found by its name, so that the address still works after a restart.
export const terminalAddress = ({ id, request }: Job) => `terminal#${request.dev_machine ? `@${request.workspace}` : id}`;

// The address of the machine's notebook if Jupyter is installed, and else that of its terminal.
async function addressToOpen(job: Job): Promise<string> {
  const look = 'true >"$TMPDIR/jupyter-wanted"; PATH=$HOME/.local/bin:$PATH; command -v jupyter-lab || command -v jupyter-notebook';
  const [{ in_browser }, { code }] = await Promise.all([get<Reply<"list_ports">>(`jobs/${job.id}/ports`), runInJob(job.id, look)]);
  if (code !== 0) tell(t("machineWithoutJupyter"));
  if (code !== 0) return terminalAddress(job);
  return in_browser ? (await post<Reply<"make_port_ticket">>(`jobs/${job.id}/ports/lab/ticket`, {})).url : `#/jobs/${job.id}`;
}

// Browsers open a tab only right after a click, so it is opened before its address is known.
export async function openMachine(job: Job): Promise<void> {
  const tab = open("", "_blank");
  if (tab) tab.opener = null;
  try {
    (tab ?? window).location.href = new URL(await addressToOpen(job), location.href).href;
  } catch (error) {
    tab?.close();
    throw error;
  }
}

// Unpacks a job's results into a new folder of its machine, so that no edited file is replaced. Returns that folder.
export async function fetchIntoMachine(job: Job): Promise<string> {
  const name = job.request.workspace_copy!;
  const machine = (await readMachines()).find((each) => each.name === name);
  if (machine?.state !== "running") throw new Error(t("machineMustRun", name));
  const folder = `~/results/${job.id}`;
  const { body } = await request(`jobs/${job.id}/download`, { signal: null });
  const { code, printed } = await runInJob(machine.job!.id, `mkdir -p ${folder} && tar -xf - -C ${folder}`, body!);
  if (code !== 0) throw new Error(t("resultsNotInMachine", printed));
  return folder;
}
