import { useState } from "preact/hooks";
import { change } from "../api";
import { Choice, Field, Panel, Table } from "../parts";
import { Guarded } from "../parts/guarded";
import { Secret } from "../parts/secret";
import { moment, span, t } from "../text";
import type { Schemas, Trust } from "../types";

type Made = Schemas["Invitation"];

function Found() {
  const [name, set] = useState("");
  const run = () => change("POST", "federation", { name: name.trim() });
  return (
    <Guarded label={t("foundFederation")} question={t("confirmFound")} detail={t("foundHelp")} run={run}>
      <Field name="name" label="name" required value={name} set={set} />
    </Guarded>
  );
}

function Invite({ show }: { show: (made: Made) => void }) {
  const [site, setSite] = useState("");
  const [region, setRegion] = useState("");
  const [valid, setValid] = useState("86400");
  const body = { site: site.trim(), region: region.trim(), valid_s: Number(valid) };
  const run = () => change<Made>("POST", "federation/invitations", body).then(show);
  const spans = [1, 7, 30].map((days) => [String(days * 86400), span(days * 86400)]);
  return (
    <Guarded
      class="primary"
      label={t("inviteSite")}
      question={t("confirmInviteSite")}
      detail={t("inviteSiteHelp")}
      run={run}
    >
      <Field name="site" label="invitedSite" placeholder={t("anyModel")} value={site} set={setSite} />
      <Field name="region" label="region" placeholder={t("anyModel")} value={region} set={setRegion} />
      <Choice label="invitationLasts" value={valid} set={setValid} options={spans} />
    </Guarded>
  );
}

export function SiteInvitations({ federation, invitations }: Trust) {
  const [made, show] = useState<Made>();
  const isOpen = made && invitations.some((each) => each.invitation === made.invitation);
  return (
    <Panel title="invitations" tools={federation ? <Invite show={show} /> : <Found />}>
      {isOpen && <Secret label="joinCommand" value={`hansa join ${made.line}`} />}
      <Table
        heads={["site", "region", "expires", "rowActions"]}
        rows={invitations}
        id={(each) => each.invitation}
        empty={federation ? "none" : "noFederation"}
        cells={(each) => [
          each.site || t("anyModel"),
          each.region || t("anyModel"),
          moment(each.expires),
          <Guarded
            label={t("withdrawSiteInvitation")}
            question={t("confirmWithdrawSiteInvitation")}
            run={() => change("POST", `federation/invitations/${each.invitation}/withdraw`, {})}
          />,
        ]}
      />
    </Panel>
  );
}
