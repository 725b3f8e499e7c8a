// What an operator does to sites. Each act asks first, and the daemon writes it into the audit log.
import { change, useAnswer } from "../api";
import { Guarded } from "../parts/guarded";
import { amount, siteName, t } from "../text";
import type { JobList } from "../types";

// Links to the guest jobs that remain, since a drain or a ban ends none. Without `origin`, counts those of all sites.
export function GuestsLeft({ origin }: { origin?: string }) {
  const query = `only_guests=true&search=${origin ? `${origin}-` : ""}`;
  const total = useAnswer<JobList>(`jobs?${query}&limit=1`).value?.total;
  return total ? <a href={`#/jobs?${query}&order=attention`}>{t("guestsLeft", amount(total))}</a> : null;
}

export function Forget({ site }: { site: string }) {
  const name = siteName(site);
  const run = () => change("POST", `sites/${site}/forget`, {}, t("forgotten", name));
  return <Guarded class="danger" label={t("forget", name)} question={t("confirmForget", name)} run={run} />;
}

export function Ban({ site, lift }: { site: string; lift: boolean }) {
  const name = siteName(site);
  const run = () => change("POST", `sites/${site}/ban`, { lift }, t(lift ? "banLifted" : "isBanned", name));
  if (lift) return <Guarded label={t("liftBan")} question={t("confirmLiftBan", name)} run={run} />;
  return (
    <Guarded class="danger" label={t("ban")} question={t("confirmBan", name)} detail={t("banHelp")} run={run}>
      <GuestsLeft origin={site} />
    </Guarded>
  );
}
