// Cancel, hold and release. What can't be undone, and whatever concerns several jobs, asks first.
import { useEffect, useRef, useState } from "preact/hooks";
import { post, report } from "../api";
import { refresh, state, tell } from "../state";
import { sentence, t } from "../text";
import type { Job, Reason } from "../types";

type Act = "cancel" | "hold" | "release";

const fits: Record<Act, (job: Job) => boolean> = {
  hold: (job) => job.state === "PENDING" && job.reason_code !== "held",
  release: (job) => job.reason_code === "held" || Boolean(job.array_counts?.PENDING),
  cancel: (job) => !job.outcome,
};

export function isMine(job: Job): boolean {
  const me = state.me!;
  return job.origin === me.site && (me.role === "operator" || (me.role === "user" && job.user === me.user));
}

function carryOut(act: Act, jobs: string[]): void {
  post<{ done: string[]; failed: Reason[] }>("jobs/actions", { act, jobs }).then(({ done, failed }) => {
    const undo =
      act === "cancel" || done.length === 0 ? undefined : () => carryOut(act === "hold" ? "release" : "hold", done);
    tell(
      [t(`done_${act}`, done.length), ...failed.slice(0, 3).map((each) => sentence(each.code, each.values))].join(" "),
      undo,
    );
    refresh();
  }, report);
}

export function Actions({ jobs }: { jobs: Job[] }) {
  const [asked, ask] = useState<{ act: Act; ids: string[] } | null>(null);
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => dialog.current?.showModal(), [asked]);
  return (
    <>
      {(Object.keys(fits) as Act[]).map((act) => {
        const ids = jobs.filter(fits[act]).map((job) => job.id);
        return (
          <button
            disabled={ids.length === 0}
            onClick={() => (act === "cancel" || ids.length > 1 ? ask({ act, ids }) : carryOut(act, ids))}
          >
            {t(act)}
          </button>
        );
      })}
      {asked && (
        <dialog ref={dialog} aria-labelledby="question" onClose={() => ask(null)}>
          <h2 id="question">{t(`confirm_${asked.act}`, asked.ids.length)}</h2>
          <p>{asked.ids.join(", ")}</p>
          <div class="row">
            <button onClick={() => dialog.current?.close()}>{t("keep")}</button>
            <button
              class="primary"
              onClick={() => {
                dialog.current?.close();
                carryOut(asked.act, asked.ids);
              }}
            >
              {t(asked.act)} ({asked.ids.length})
            </button>
          </div>
        </dialog>
      )}
    </>
  );
}
