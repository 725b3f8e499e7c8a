// The sites that this site lets in, the state of the connection to each, and this site's policy.
import { useState } from "preact/hooks";
import { get, post, report, useAnswer } from "../api";
import { Choice, Field, Panel, Pending, State, Table } from "../parts";
import { amount, moment, sentence, siteName, t, word } from "../text";
import type { Schemas, Trust } from "../types";
import { SiteInvitations } from "./site_invitations";

export function Check({ site }: { site: string }) {
  const [result, show] = useState("");
  const check = () => {
    show(t("loading"));
    get<Schemas["SiteCheck"]>(`sites/${site}/check`).then(
      ({ failed, cause, text, rtt_s }) => {
        const why = cause ? sentence(cause.code, cause.values) : text;
        show(failed ? t("checkFailed", why) : t("checkOk", amount(rtt_s * 1000, 1)));
      },
      (error) => show(error.message),
    );
  };
  return (
    <span>
      <button aria-label={t("checkOf", siteName(site))} onClick={check}>
        {t("check")}
      </button>{" "}
      <output>{result}</output>
    </span>
  );
}

type Ruling = Schemas["PolicyAnswer"]["lines"][number];

function PolicyTest({ sites }: { sites: string[] }) {
  const [from, setFrom] = useState(sites[0]);
  const [user, setUser] = useState("");
  const [gpus, setGpus] = useState("0");
  const [lines, setLines] = useState<Ruling[]>();
  const ask = (event: Event) => {
    event.preventDefault();
    const job = { user: user || undefined, resources: { accelerators_per_node: Number(gpus) } };
    post<{ lines: Ruling[] }>("policy/test", { from, job }).then((answer) => setLines(answer.lines), report);
  };
  return (
    <form onSubmit={ask}>
      <div class="row filters">
        <Choice label="site" value={from} set={setFrom} options={sites.map((site) => [site, siteName(site)])} />
        <Field label="user" value={user} set={setUser} />
        <Field label="gpus" type="number" min={0} value={gpus} set={setGpus} />
        <button>{t("tryPolicy")}</button>
      </div>
      {lines && (
        <Table
          heads={["pool", "decision", "why"]}
          rows={lines}
          cells={(line) => [
            line.place,
            <State of={line.accepted ? "allowed" : "refused"} />,
            `${line.rule} ${sentence(line.reason_code, line.reason_values)}`,
          ]}
        />
      )}
    </form>
  );
}

export function TrustScreen() {
  const answer = useAnswer("", () =>
    Promise.all([get<Trust>("federation"), get<Schemas["PolicyText"]>("policy")]),
  );
  if (!answer.value) return <Pending answer={answer} />;
  const [trust, policy] = answer.value;
  const { sites } = trust;
  return (
    <>
      <Panel title="sites">
        <Table
          heads={["site", "standing", "sponsor", "promises", "expires", "check"]}
          rows={sites}
          id={(site) => site.site}
          cells={(site) => [
            <a href={`#/sites/${site.site}`}>{siteName(site.site)}</a>,
            word(site.banned ? "banned" : site.standing),
            siteName(site.sponsor),
            `${amount(site.promises_kept)} / ${amount(site.promises_broken)}`,
            moment(site.expires),
            site.self ? t("thisSite") : <Check site={site.site} />,
          ]}
        />
      </Panel>
      <SiteInvitations {...trust} />
      <Panel title="policy">
        {policy.text ? (
          <details>
            <summary>{policy.path}</summary>
            <pre>{policy.text}</pre>
          </details>
        ) : (
          <p>{t("noPolicy")}</p>
        )}
        <PolicyTest sites={sites.filter((site) => !site.self).map((site) => site.site)} />
      </Panel>
    </>
  );
}
