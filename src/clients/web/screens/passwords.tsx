import { useState } from "preact/hooks";
import { change, useAnswer } from "../api";
import { ErrorText, Field, Panel, Pending } from "../parts";
import { Guarded } from "../parts/guarded";
import { chosenPassword, NewPassword, useFields } from "../parts/password";
import { beginSession } from "../session";
import { t } from "../text";
import type { Reply } from "../types";
import { SignIn, type Ways } from "./sign_in";

export function Apply() {
  const ways = useAnswer<Ways>("sign-in");
  const { values, of } = useFields();
  const [problem, setProblem] = useState("");
  const [isBusy, setBusy] = useState(false);
  if (!ways.value) return <Pending answer={ways} />;
  if (!ways.value.applications) return <SignIn />;
  const send = async (event: Event) => {
    event.preventDefault();
    setBusy(true);
    const { name, contact, registry_number, purpose } = values;
    const organisation = { name: values.organisation, contact, registry_number, purpose };
    try {
      await beginSession("sign-in/apply", { name, organisation, ...chosenPassword(values) });
      location.replace("#/");
    } catch (error) {
      setProblem((error as Error).message);
      setBusy(false);
    }
  };
  return (
    <section>
      <form class="stack" onSubmit={send}>
        <p class="faint">{t("applyHelp")}</p>
        <Field label="orgName" required {...of("organisation")} />
        <Field label="yourName" required maxLength={60} {...of("name")} />
        <NewPassword of={of} required />
        <Field label="orgContact" placeholder={t("orgOptional")} {...of("contact")} />
        <Field label="orgNumber" placeholder={t("orgOptional")} {...of("registry_number")} />
        <Field label="orgPurpose" placeholder={t("orgOptional")} maxLength={500} {...of("purpose")} />
        <ErrorText text={problem} />
        <button class="primary" disabled={isBusy}>
          {t("orgSend")}
        </button>
      </form>
    </section>
  );
}

export function PasswordPanel({ own }: { own: Reply<"get_own_password"> }) {
  const { values, of, clear } = useFields({ email: own.email });
  const label = t(own.is_set ? "changePassword" : "setPassword");
  const run = () =>
    change("PUT", "me/password", { current: values.current, ...chosenPassword(values) }, t("passwordSet")).then(clear);
  const button = own.may_set && (
    <Guarded label={label} question={label} detail={own.is_set ? t("endsSignIns") : ""} run={run}>
      {own.needs_current && (
        <Field label="currentPassword" type="password" autocomplete="current-password" required {...of("current")} />
      )}
      <NewPassword of={of} required />
    </Guarded>
  );
  return (
    <Panel title="ownPassword" class="stack" tools={button}>
      {own.is_set ? <p>{t("signsInAs", own.email)}</p> : <p class="band warning">{t("passwordHelp")}</p>}
      {own.by_colleague && <p class="faint">{t("passwordByColleague")}</p>}
      {!own.may_set && <p class="faint">{t("passwordByToken")}</p>}
    </Panel>
  );
}
