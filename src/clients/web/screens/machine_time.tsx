// More time for a running machine. Beyond its job's limit, the machine saves its files and starts again.
import { useState } from "preact/hooks";
import { change, useAnswer } from "../api";
import { type Machine, quoteMachine, secondsUntil, startMachine } from "../machines";
import { Pending } from "../parts";
import { Guarded } from "../parts/guarded";
import { TimeField } from "../parts/time_field";
import { roundedUp } from "../price";
import { refresh } from "../state";
import { cost, span, t } from "../text";
import { secondsIn, timeWord } from "../typed";
import { MachinePrice, useMachinePrice } from "./machine_price";

async function quoteRestart(machine: Machine, more: number) {
  const left = Math.ceil(secondsUntil(Date.parse(machine.stops_at!)) / 60) * 60;
  const wishes = { options: { time: timeWord(left + more) } };
  return { ...(await quoteMachine(machine.name, wishes)), wishes };
}

export function MoreTime({ machine }: { machine: Machine }) {
  const { name, time_s } = machine;
  const job = machine.job!;
  const [time, setTime] = useState("1h");
  const [isAsked, setAsked] = useState(false);
  const more = secondsIn(time);
  const restarts = time_s + more > job.time_limit_s;
  // The key leaves out the remaining time. Otherwise it would change each minute, and the price would vanish each time.
  const question = restarts && isAsked ? `${job.id} ${time_s + more}` : null;
  const quotes = useAnswer(question, () => quoteRestart(machine, more), 300);
  const price = useMachinePrice(quotes.key === question ? quotes.value : undefined);
  const run = async () => {
    if (!more) throw new Error(t("timeExample"));
    if (!restarts) return change("POST", `machines/${name}/time`, { more_s: more });
    if (!price.terms) throw new Error(t("machineNotRestarted"));
    await startMachine(name, quotes.value!.wishes, { ...price.terms, restart: true }).finally(refresh);
  };
  const money = job.cost?.at_most && cost(roundedUp((Number(job.cost.at_most) * more) / job.time_limit_s), job.cost.currency);
  return (
    <span onClick={() => setAsked(true)}>
      <Guarded label={t("machineMoreTime")} question={t("machineMoreTimeFor", name)} detail={t("machineLimitIs", span(job.time_limit_s))} run={run}>
        <TimeField label="machineAddTime" value={time} set={setTime} />
        {!restarts && money && <p>{t("machineMoreCosts", money)}</p>}
        {restarts && <p class="band warning">{t("machineRestarts")}</p>}
        {restarts && (quotes.key === question && quotes.value ? <MachinePrice quotes={quotes.value} {...price} /> : <Pending answer={quotes} />)}
      </Guarded>
    </span>
  );
}
