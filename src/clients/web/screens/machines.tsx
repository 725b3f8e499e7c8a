import type { ComponentChildren } from "preact";
import { change, report, useAnswer } from "../api";
import { modelName } from "../cards";
import { type Machine, openMachine, readMachines, secondsUntil, stopMachine, terminalAddress } from "../machines";
import { Empty, Figure, Pending } from "../parts";
import { AnyPort } from "../parts/any_port";
import { Guarded } from "../parts/guarded";
import { SessionWarnings } from "../parts/session_warnings";
import { place } from "../state";
import "../styles/machines.css";
import { amount, bytes, cost, listed, sentence, siteName, span, t } from "../text";
import type { Job, Reply } from "../types";
import { whyOf } from "./jobs";
import { MoreTime } from "./machine_time";
import { restoredText } from "./workspaces";

const tones = { starting: "PENDING", running: "RUNNING", saving: "COMPLETING", stopped: "CANCELLED" };

function cardOf({ options: { gpu = "", gpus = gpu ? "1" : "0", cpus = "1" } }: Machine): string {
  return gpus === "0" ? `${t("cardCpu")} · ${t("coresOfJob", cpus)}` : `${gpus} × ${modelName(gpu) || t("anyModel")}`;
}

function LiveUse({ job }: { job: Job }) {
  const latest = useAnswer<Reply<"show_use">>(`jobs/${job.id}/use`).value?.latest;
  if (!latest) return null;
  const figures = [
    ...latest.accelerators.map(({ load_percent: load }) => typeof load === "number" && t("machineCardUse", amount(load))),
    typeof latest.cpu_percent === "number" && `CPU ${amount(latest.cpu_percent)}%`,
    typeof latest.memory_bytes === "number" && bytes(latest.memory_bytes),
  ];
  return <Figure label="machineUse">{figures.filter(Boolean).join(" · ")}</Figure>;
}

// The children are further figures.
export function Facts({ machine, children }: { machine: Machine; children?: ComponentChildren }) {
  const { job, options, datasets, state, stops_at } = machine;
  return (
    <dl class="facts">
      <Figure label="machineCard">{cardOf(machine)}</Figure>
      {options.image && <Figure label="image">{options.image.replace(/^(listed|saved):/, "")}</Figure>}
      {datasets.length > 0 && <Figure label="datasets">{listed(datasets)}</Figure>}
      {state !== "stopped" && job!.host && <Figure label="host">{siteName(job!.host)}</Figure>}
      {stops_at && <Figure label="machineTimeLeft">{span(secondsUntil(Date.parse(stops_at)))}</Figure>}
      {job?.cost && <Figure label={job.outcome ? "machineLastCost" : "costSoFar"}>{cost(job.cost.amount, job.cost.currency)}</Figure>}
      {children}
    </dl>
  );
}

// The job takes the machine's image, data sets and card. The form lets its user change them.
function asJobAddress({ name, options, datasets }: Machine): string {
  const taken = ["gpu", "gpus", "gpu-memory", "cpus", "mem", "image"].map((each) => [each, options[each] ?? ""]);
  return `#/new?${new URLSearchParams([["workspace-copy", name], ...taken, ...datasets.map((each) => ["dataset", each])])}`;
}

function Buttons({ machine }: { machine: Machine }) {
  const { name, job, state } = machine;
  const isStarted = state === "starting" || state === "running";
  const link = (href: string, text: string) => (
    <a class="button" href={href}>
      {text}
    </a>
  );
  return (
    <div class="row">
      {state === "running" && (
        <>
          <button class="primary" onClick={() => openMachine(job!).catch(report)}>
            {t("machineOpen")}
          </button>
          <a class="button" href={terminalAddress(job!)} target="_blank">
            {t("terminal")}
          </a>
          <AnyPort job={job!} />
          <MoreTime machine={machine} />
        </>
      )}
      {!isStarted && (
        <a class="button primary" href={`#/machine?name=${name}`}>
          {t("machineStart")}
        </a>
      )}
      {(state === "running" || state === "stopped") && link(asJobAddress(machine), t("machineAsJob"))}
      {state === "stopped" && !place().path[1] && link(`#/machines/${name}`, t("machineFiles"))}
      {isStarted && (
        <Guarded
          label={t("machineStop")}
          question={t("confirmMachineStop", name)}
          detail={t(machine.problem ? "machineStopUnsaved" : "machineStopDetail")}
          run={() => stopMachine(name)}
        />
      )}
      {state === "stopped" && (
        <Guarded
          label={t("machineDelete")}
          question={t("confirmMachineDelete", name)}
          class="danger"
          run={() => change("DELETE", `workspaces/${name}`)}
        />
      )}
    </div>
  );
}

// Says why a machine is not running, unless its user stopped it.
export function remarkOn({ job, state, ran_out_of_time }: Machine): string {
  if (ran_out_of_time) return t("machineTimeOver");
  return job && state !== "running" && job.reason_code !== "cancelled" ? whyOf(job) : "";
}

export function UnsavedFiles({ machine }: { machine?: Machine }) {
  const job = machine?.unsaved_job;
  if (!job) return null;
  return (
    <p class="band problem">
      {t("machineUnsaved")} <a href={`#/jobs/${job}`}>{t("machineJob", job)}</a>
    </p>
  );
}

export function RestoredFiles({ machine }: { machine?: Machine }) {
  return machine?.restored ? <p class="band problem">{restoredText(machine.restored)}</p> : null;
}

// The children take the place of the facts that a list shows.
export function MachineRow({ machine, children }: { machine: Machine; children?: ComponentChildren }) {
  const { name, job, state, problem } = machine;
  return (
    <section class="machine" aria-label={name}>
      <div class="heading">
        <h2>
          {!children && <a href={`#/machines/${name}`}>{name}</a>} <span class={`state tone ${tones[state]}`}>{t(`machine_${state}`)}</span>
        </h2>
        <Buttons machine={machine} />
      </div>
      {state === "running" && <SessionWarnings job={job!} timeS={machine.time_s} />}
      {problem && <p class="band problem">{t("workspaceUnsaved", sentence(machine.problem_code, machine.problem_values))}</p>}
      <RestoredFiles machine={machine} />
      <UnsavedFiles machine={machine} />
      {children ?? (
        <Facts machine={machine}>
          {state === "running" ? <LiveUse job={job!} /> : <Figure label="machineFiles">{bytes(machine.bytes)}</Figure>}
        </Facts>
      )}
      <small>{remarkOn(machine)}</small>
    </section>
  );
}

export function MachineRows({ machines }: { machines: Machine[] }) {
  return <>{machines.map((machine) => <MachineRow key={machine.name} machine={machine} />)}</>;
}

export function Machines() {
  const answer = useAnswer("", readMachines);
  if (!answer.value) return <Pending answer={answer} />;
  return (
    <>
      <div class="heading">
        <p class="faint">{t("machinesHelp")}</p>
        <a class={answer.value.length > 0 ? "button" : "button primary"} href="#/machine">
          {t("machineNew")}
        </a>
      </div>
      {answer.value.length === 0 && <Empty text="machinesNone" />}
      <MachineRows machines={answer.value} />
    </>
  );
}
