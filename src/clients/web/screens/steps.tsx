// The buttons that take the next step which a reason advises, such as opening an overdue bill.
import type { ComponentChildren } from "preact";
import { change } from "../api";
import { Guarded } from "../parts/guarded";
import { state } from "../state";
import { t } from "../text";
import type { Job, Reason } from "../types";
import { Forget } from "./site_acts";

interface Step {
  codes: string[];
  operatorsOnly?: boolean;
  view: (reason: Reason, job?: Job) => ComponentChildren;
}

const leadsTo = (place: (reason: Reason) => string, ...codes: string[]): Step => ({
  codes,
  operatorsOnly: true,
  view: (reason) => (
    <a class="button" href={`#/${place(reason)}`}>
      {t("thingOpen")}
    </a>
  ),
});
const itsBill = ({ values }: Reason) => `bills/${String(values.bill)}`;

// A site that is no longer a member has no page of its own.
function LostSite({ site }: { site: string }) {
  if (!state.sites.has(site)) return <Forget site={site} />;
  return (
    <a class="button" href={`#/sites/${site}`}>
      {t("whatToTry")}
    </a>
  );
}

// There are no steps for releasing and cancelling a job: actions.tsx has those buttons.
const steps: Step[] = [
  leadsTo(itsBill, "bill_overdue", "bill_not_received", "bill_to_sign", "bill_awaits_signature"),
  leadsTo(() => "bills", "more_bills_overdue", "more_bills_unsigned", "credit_holds_jobs", "credit_holds_guests"),
  leadsTo(() => "nodes", "jobs_fail_on_node", "jobs_fail_in_pool", "jobs_fail_at_site", "jobs_fail_elsewhere"),
  leadsTo(() => "balance", "top_ups_requested"),
  {
    codes: [
      ...["next_checkpoint", "next_files_home", "next_if_heard", "next_cancelled_if_heard"],
      ...["next_restored", "next_may_have_run", "next_not_in_backup", "next_custodian"],
    ],
    view: ({ code }, job) =>
      job && (
        <Guarded
          label={t(code === "next_cancelled_if_heard" ? "giveUp" : "placeAgain")}
          question={t("confirmRerun", job.id)}
          run={() => change("POST", `jobs/${job.id}/rerun`, {}, t("recorded"))}
        />
      ),
  },
  {
    codes: ["next_if_heard", "next_cancelled_if_heard", "member_failed", "charges_awaited"],
    operatorsOnly: true,
    view: ({ values }) => <LostSite site={String(values.site)} />,
  },
  leadsTo(() => `sites/${state.me!.site}`, "next_maintenance", "next_maintenance_open"),
  {
    codes: ["next_budget", "next_top_up", "budget_low", "charges_forked"],
    view: () => (
      <a class="button" href={state.me!.person ? "#/balance" : "#/money"}>
        {t("seeBudgets")}
      </a>
    ),
  },
  {
    codes: [
      "no_site_reached",
      "link_missing",
      "no_files_travel",
      "membership_expires",
      "next_files_port",
      "no_files_pass",
      "next_files_pass",
    ],
    operatorsOnly: true,
    view: () => (
      <a class="button" href="#/trust">
        {t("checkSites")}
      </a>
    ),
  },
];

export function Steps({ reason, job }: { reason: Reason; job?: Job }) {
  const reasons = [reason, ...((reason.values.also as Reason[] | undefined) ?? [])];
  const allowed = steps.filter((step) => !step.operatorsOnly || state.me!.role === "operator");
  return (
    <>
      {allowed.map((step) => {
        const found = reasons.find((each) => step.codes.includes(each.code));
        return found && step.view(found, job);
      })}
    </>
  );
}
