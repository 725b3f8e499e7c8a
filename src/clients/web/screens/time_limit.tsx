// Changes the time limit of a job that waits. The limit of its cost follows, at the same price an hour.
import { useState } from "preact/hooks";
import { pause, post, Problem } from "../api";
import { Field } from "../parts";
import { Guarded } from "../parts/guarded";
import { TimeField } from "../parts/time_field";
import { roundedUp } from "../price";
import { refresh } from "../state";
import { span, t } from "../text";
import { asAmount, secondsIn } from "../typed";
import type { Job, Schemas } from "../types";

// The site changes only a held job, so hold it if need be. That takes it back from its host, which needs a moment.
async function update(job: Job, change: Schemas["JobChange"]): Promise<void> {
  const ask = (act: string, body = {}) => post(`jobs/${job.id}/${act}`, body);
  const passes = () => ask("update", change).then(Boolean, (error: Problem) => error.code !== "job_not_held" && Promise.reject(error));
  if (await passes()) return;
  await ask("hold");
  try {
    for (let attempt = 0; !(await passes()); attempt++) {
      if (attempt === 50) throw new Error(t("limitStays"));
      await pause(200);
    }
  } finally {
    if (job.reason_code !== "held") await ask("release");
  }
}

export function ChangeTimeLimit({ job }: { job: Job }) {
  const [time, setTime] = useState("");
  const [typedCost, setCost] = useState<string>();
  const seconds = secondsIn(time);
  const before = job.request.max_run_cost;
  const cost = before && (typedCost ?? roundedUp(Number(before) * (seconds / job.time_limit_s || 1)));
  const run = async () => {
    if (!seconds) throw new Error(t("timeExample"));
    await update(job, { time_limit_s: seconds, max_run_cost: cost && asAmount(cost) }).finally(refresh);
    setCost(undefined);
  };
  return (
    <Guarded label={t("changeLimit")} question={t("changeLimit")} detail={t("changeLimitHelp")} run={run}>
      <TimeField label="limit" placeholder={span(job.time_limit_s)} value={time} set={setTime} />
      {before && <Field label="maxRunCost" name="max_run_cost" required value={cost!} set={setCost} />}
    </Guarded>
  );
}
