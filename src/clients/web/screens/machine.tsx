// One development machine: what it costs, how full it is, how to reach it, what has happened to it, and its files.
import { useAnswer } from "../api";
import { type Machine, readMachines } from "../machines";
import { Empty, Figure, Panel, Pending, Table } from "../parts";
import { shopPrice } from "../price";
import { eventsOf } from "../session_events";
import { bytes, moment, siteName, t } from "../text";
import type { Job, Reply } from "../types";
import { MachineFiles } from "./machine_files";
import { Facts, MachineRow, remarkOn } from "./machines";

function Filled({ used, limit }: { used: number; limit?: number }) {
  return (
    <span class="meter">
      <span>
        {bytes(used)} {limit ? <span class="faint">/ {bytes(limit)}</span> : null}
      </span>
      {limit ? <progress aria-hidden value={used} max={limit} /> : null}
    </span>
  );
}

function Use({ job }: { job: Job }) {
  const use = useAnswer<Reply<"show_use">>(`jobs/${job.id}/use`).value;
  if (!use?.latest) return null;
  const { cpu_percent, memory_bytes, accelerators } = use.latest;
  const memoryLimit = job.request.memory_bytes_per_node || use.memory_share_bytes;
  return (
    <dl class="facts">
      {typeof cpu_percent === "number" && <Figure label="machineCpu">{cpu_percent}%</Figure>}
      {accelerators.map(({ load_percent: load }) => typeof load === "number" && <Figure label="machineCardLoad">{load}%</Figure>)}
      {typeof memory_bytes === "number" && (
        <Figure label="useMemory">
          <Filled used={memory_bytes} limit={memoryLimit} />
        </Figure>
      )}
      {use.disk_bytes !== undefined && (
        <Figure label="machineDisk">
          <Filled used={use.disk_bytes} limit={use.disk_limit_bytes} />
        </Figure>
      )}
    </dl>
  );
}

function HourlyPrice({ job }: { job: Job }) {
  const hourly = (Number(job.cost?.at_most) * 3600) / job.time_limit_s;
  return hourly > 0 ? <Figure label="price">{shopPrice(hourly, job.cost!.currency)}</Figure> : null;
}

function Access({ job }: { job: Job }) {
  return (
    <Panel title="machineAccess">
      <p class="faint">{t("machineAccessHelp")}</p>
      <pre tabIndex={0}>{`hansa ssh-config >> ~/.ssh/config\nssh ${job.id}`}</pre>
      <p class="faint">{t("machinePortsHelp")}</p>
      <pre tabIndex={0}>{`hansa forward ${job.id} lab\nhansa forward ${job.id} 6006`}</pre>
    </Panel>
  );
}

// Those of its latest start, the newest first.
function Events({ machine, job }: { machine: Machine; job: Job }) {
  const logged = useAnswer(job.started ? `${job.id} ${job.epoch}` : null, () => eventsOf(job)).value ?? [];
  const rows = [
    { time: job.submitted, text: t("machineAsked") },
    ...(job.started ? [{ time: job.started, text: t("machineStartedAt", siteName(job.host!)) }] : []),
    ...logged.map(({ time, kind, detail }) => ({ time, text: t(`event_${kind}`, detail) })),
    ...(job.ended ? [{ time: job.ended, text: remarkOn(machine) || t("machineWasStopped") }] : []),
  ].reverse();
  return (
    <Panel title="events" tools={<a href={`#/jobs/${job.id}`}>{t("machineLog", job.id)}</a>}>
      <Table heads={["time", "event"]} rows={rows} cells={({ time, text }) => [moment(time ?? null), text]} />
    </Panel>
  );
}

export function MachineScreen({ id }: { id: string }) {
  const answer = useAnswer("", readMachines);
  if (!answer.value) return <Pending answer={answer} />;
  const machine = answer.value.find((each) => each.name === id);
  if (!machine) return <Empty text="notFound" />;
  return (
    <>
      <MachineRow machine={machine}>
        <Facts machine={machine}>
          {machine.state !== "stopped" && <HourlyPrice job={machine.job!} />}
          <Figure label="machineSavedFiles">{bytes(machine.bytes)}</Figure>
        </Facts>
        {machine.state === "running" && <Use job={machine.job!} />}
      </MachineRow>
      {machine.job && <Events machine={machine} job={machine.job} />}
      <MachineFiles machine={machine} />
      {machine.state === "running" && <Access job={machine.job!} />}
    </>
  );
}
