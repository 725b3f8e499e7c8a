import { useState } from "preact/hooks";
import { change, useAnswer } from "../api";
import { Choice, Field, Pending, State, Table } from "../parts";
import { Guarded } from "../parts/guarded";
import { moment, t, word } from "../text";
import type { Organisation } from "../types";
import { Invitations, Members } from "./members";
import { OrganisationFacts } from "./my_organisation";
import { MembersSignIns } from "./tokens";

const states = ["pending", "approved", "suspended", "rejected"];

function Refusal({ of, act }: { of: Organisation; act: "Reject" | "Suspend" }) {
  const [reason, setReason] = useState("");
  return (
    <Guarded
      class="danger"
      label={t(`org${act}`)}
      question={t(`orgAsk${act}`, of.name)}
      detail={t(`org${act}Help`)}
      run={() => change("POST", `organisations/${of.id}/${act.toLowerCase()}`, { reason })}
    >
      <Field name="reason" label="orgReason" value={reason} set={setReason} maxLength={500} />
    </Guarded>
  );
}

function Correction({ of }: { of: Organisation }) {
  const [number, setNumber] = useState(of.registry_number);
  if (of.state === "pending" || of.state === "rejected") return null;
  return (
    <Guarded
      label={t("orgCorrect")}
      question={t("orgCorrect")}
      detail={t("orgCorrectHelp")}
      run={() => change("POST", `organisations/${of.id}/correct`, { registry_number: number })}
    >
      <Field name="registry_number" label="orgNumber" value={number} set={setNumber} maxLength={200} />
    </Guarded>
  );
}

function Decisions({ of }: { of: Organisation }) {
  const act = of.state === "suspended" ? "Resume" : "Approve";
  return (
    <div class="row">
      {of.state !== "approved" && (
        <Guarded
          label={t(`org${act}`)}
          question={t(`orgAsk${act}`, of.name)}
          detail={t("orgApproveHelp")}
          run={() => change("POST", `organisations/${of.id}/approve`)}
        />
      )}
      {of.state === "pending" && <Refusal of={of} act="Reject" />}
      {of.state === "approved" && <Refusal of={of} act="Suspend" />}
    </div>
  );
}

export function Organisations() {
  const answer = useAnswer<{ organisations: Organisation[] }>("organisations");
  const [search, setSearch] = useState("");
  const [wanted, setWanted] = useState("");
  if (!answer.value) return <Pending answer={answer} />;
  const rows = answer.value.organisations
    .filter((each) => `${each.name} ${each.id}`.toLowerCase().includes(search.trim().toLowerCase()))
    .filter((each) => !wanted || each.state === wanted)
    .sort((a, b) => states.indexOf(a.state) - states.indexOf(b.state));
  const cells = (each: Organisation) => [
    <a href={`#/organisations/${each.id}`}>{each.name}</a>,
    <State of={each.state} />,
    each.contact,
    each.members,
    moment(each.registered),
    <Decisions of={each} />,
  ];
  const options = [["", t("anyState")], ...states.map((each) => [each, word(each)])];
  return (
    <>
      <div class="row filters">
        <Field label="search" type="search" value={search} set={setSearch} />
        <Choice label="state" options={options} value={wanted} set={setWanted} />
      </div>
      <section>
        <Table
          heads={["name", "state", "orgContact", "members", "orgRegistered", "rowActions"]}
          rows={rows}
          id={(each) => each.id}
          cells={cells}
          empty="orgNone"
        />
      </section>
      <Invitations />
    </>
  );
}

export function OrganisationScreen({ id }: { id: string }) {
  const answer = useAnswer<Organisation>(`organisations/${encodeURIComponent(id)}`);
  if (!answer.value) return <Pending answer={answer} />;
  return (
    <>
      <OrganisationFacts of={answer.value}>
        <div class="row">
          <a href={`#/jobs?user=org:${id}`}>{t("orgJobs")}</a>
          <Correction key={answer.value.id} of={answer.value} />
          <Decisions of={answer.value} />
        </div>
      </OrganisationFacts>
      <Members organisation={id} />
      <Invitations organisation={id} />
      <MembersSignIns organisation={id} />
    </>
  );
}
