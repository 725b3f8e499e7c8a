// This site's drain and its maintenance windows, with what an operator can do about them.
import { useState } from "preact/hooks";
import { change } from "../api";
import { Field } from "../parts";
import { Guarded } from "../parts/guarded";
import { state, tellDone } from "../state";
import { moment, t } from "../text";
import type { Reply, Site } from "../types";
import { GuestsLeft } from "./site_acts";

type Plan = Pick<Site, "draining" | "drain" | "maintenance_windows">;
type Window = NonNullable<Site["drain"]>;

export function Drain() {
  const [from, setFrom] = useState("");
  const [until, setUntil] = useState("");
  const [reason, setReason] = useState("");
  const run = async () => {
    await change("POST", "site/drain", { at_ms: Date.parse(from) || null, until_ms: Date.parse(until) || null, reason });
    setFrom("");
    setUntil("");
    setReason("");
  };
  return (
    <Guarded label={t("drain")} question={t("confirmDrain")} detail={t("drainHelp")} run={run}>
      <Field name="from" label="drainFrom" type="datetime-local" value={from} set={setFrom} />
      <Field name="until" label="drainUntil" type="datetime-local" value={until} set={setUntil} />
      <Field name="reason" label="drainReason" maxLength={160} value={reason} set={setReason} />
      <GuestsLeft />
    </Guarded>
  );
}

// The request either ends a drain or cancels the next maintenance window. The answer says which.
async function resume(): Promise<void> {
  const { cancelled_window: cancelled } = await change<Reply<"resume_site">>("POST", "site/resume", {});
  tellDone(cancelled ? t("windowCancelled", moment(cancelled.from)) : t("resumed"));
}

function withReason(text: string, time?: Window | null): string {
  return time?.reason ? `${text} ${t("maintenanceReason", time.reason)}` : text;
}

function Planned({ time, mayCancel }: { time: Window; mayCancel: boolean }) {
  const text = withReason(t(time.until ? "maintenanceUntil" : "maintenanceFrom", moment(time.from), moment(time.until)), time);
  return (
    <div class="band warning heading">
      <span>{text}</span>
      {mayCancel && <Guarded label={t("cancelWindow")} question={t("confirmCancelWindow")} detail={text} run={resume} />}
    </div>
  );
}

// Only the next window can be cancelled, and only while the site is not drained.
export function Maintenance({ of: { draining, drain, maintenance_windows: windows = [] } }: { of: Plan }) {
  const isOperator = state.me!.role === "operator";
  return (
    <>
      {draining && (
        <div class="band warning heading">
          <span>{withReason(drain?.until ? t("isDrainingUntil", moment(drain.until)) : t("isDraining"), drain)}</span>
          {isOperator && <Guarded label={t("resume")} question={t("confirmResume")} run={resume} />}
        </div>
      )}
      {windows.map(
        (time, index) =>
          time && time.from !== drain?.from && <Planned time={time} mayCancel={isOperator && !draining && index === 0} />,
      )}
    </>
  );
}
