// What a running job serves, such as a notebook. It opens under an origin of its own, with no way back to this page.
import { useEffect, useState } from "preact/hooks";
import { get, report, useAnswer } from "../api";
import { readMachines } from "../machines";
import { Panel } from "../parts";
import { AnyPort, openPort } from "../parts/any_port";
import { SessionWarnings } from "../parts/session_warnings";
import { span, t } from "../text";
import type { Job, Reply } from "../types";

export function Ports({ job }: { job: Job }) {
  const [answer, setAnswer] = useState<Reply<"list_ports">>();
  useEffect(() => void get<Reply<"list_ports">>(`jobs/${job.id}/ports`).then(setAnswer, report), [job.id, job.epoch]);
  const machine = useAnswer(job.request.workspace ? "" : null, readMachines).value?.find((each) => each.job?.id === job.id);
  if (!answer) return null;
  const warnings = <SessionWarnings job={job} timeS={machine?.time_s ?? job.time_limit_s} />;
  if (answer.ports.length === 0 && !(answer.idle_s > 0 && answer.in_browser)) return answer.idle_s > 0 ? warnings : null;
  return (
    <Panel title="jobSession">
      {warnings}
      {answer.in_browser ? (
        <div class="row">
          {answer.ports.map((port) => (
            <button class="primary" onClick={() => openPort(job, port).catch(report)}>
              {t("openPort", port)}
            </button>
          ))}
          <AnyPort job={job} />
        </div>
      ) : (
        <>
          <p>{t("forwardPort")}</p>
          <pre>{answer.ports.map((port) => `hansa forward ${job.id} ${port}`).join("\n")}</pre>
        </>
      )}
      {machine && <a href={`#/machines/${machine.name}`}>{t("labelled", t("machines"), machine.name)}</a>}
      {answer.idle_s > 0 && <p class="faint">{t("stopsWhenIdle", span(answer.idle_s))}</p>}
    </Panel>
  );
}
