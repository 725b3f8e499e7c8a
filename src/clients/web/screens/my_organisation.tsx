// A person's own organisation, from its registration on.
import type { ComponentChildren as Children } from "preact";
import { useEffect, useState } from "preact/hooks";
import { change } from "../api";
import { ErrorText, Field, Figure, Panel, State } from "../parts";
import { refresh, state } from "../state";
import { moment, t } from "../text";
import type { Organisation } from "../types";
import { Invitations, managesMembers, Members } from "./members";

export function OrganisationFacts({ of, children }: { of: Organisation; children?: Children }) {
  return (
    <section>
      <div class="heading">
        <h2>{of.name}</h2>
        {children}
      </div>
      <dl class="facts">
        <Figure label="state">
          <State of={of.state} />
        </Figure>
        {of.reason && <Figure label="orgReason">{of.reason}</Figure>}
        <Figure label="orgId">{of.id}</Figure>
        <Figure label="orgContact">{of.contact}</Figure>
        {of.registry_number && <Figure label="orgNumber">{of.registry_number}</Figure>}
        <Figure label="orgRegistered">{moment(of.registered)}</Figure>
        {of.purpose && <Figure label="orgPurpose">{of.purpose}</Figure>}
      </dl>
    </section>
  );
}

function RegistrationForm({ earlier }: { earlier?: Organisation | null }) {
  const { name = "", contact = "", registry_number = "", purpose = "" } = earlier ?? {};
  const [form, setForm] = useState({ name, contact, registry_number, purpose });
  const [problem, setProblem] = useState("");
  const [isSent, setSent] = useState(false);
  const of = (key: keyof typeof form) => ({
    name: key,
    value: form[key],
    set: (value: string) => setForm((last) => ({ ...last, [key]: value })),
  });
  const send = (event: Event) => {
    event.preventDefault();
    setSent(true);
    change("POST", "organisations", form).catch((error) => {
      setProblem(error.message);
      setSent(false);
    });
  };
  return (
    <Panel title="orgRegister" class="registration">
      <form class="stack" onSubmit={send}>
        <p class="faint">{t("orgRegisterHelp")}</p>
        <Field label="orgName" required {...of("name")} />
        <Field label="orgContact" required {...of("contact")} />
        <Field label="orgNumber" placeholder={t("orgOptional")} {...of("registry_number")} />
        <Field label="orgPurpose" placeholder={t("orgOptional")} maxLength={500} {...of("purpose")} />
        <ErrorText text={problem} />
        <button class="primary" disabled={isSent}>
          {t("orgSend")}
        </button>
      </form>
    </Panel>
  );
}

// A newcomer gets no events, so the page polls for the operator's decision on the registration.
function Waiting({ own }: { own: Organisation }) {
  const [isChanging, setChanging] = useState(false);
  useEffect(() => {
    const timer = setInterval(refresh, 3000);
    return () => clearInterval(timer);
  }, []);
  if (isChanging) return <RegistrationForm earlier={own} />;
  return (
    <>
      <p class="band warning">{t(own.state === "pending" ? "orgWaits" : "orgWasRejected")}</p>
      <OrganisationFacts of={own}>
        <button onClick={() => setChanging(true)}>{t("orgChange")}</button>
      </OrganisationFacts>
    </>
  );
}

export function Registration() {
  const own = state.me!.organisation;
  return own ? <Waiting key={own.id} own={own} /> : <RegistrationForm />;
}

export function MyOrganisation() {
  const own = state.me!.organisation!;
  return (
    <>
      {own.state === "suspended" && <p class="band warning">{t("orgIsSuspended")}</p>}
      <OrganisationFacts of={own} />
      <Members organisation={own.id} />
      {managesMembers() && <Invitations organisation={own.id} />}
    </>
  );
}
