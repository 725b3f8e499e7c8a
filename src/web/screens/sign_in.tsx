// Signing in, with a token or the one-time code of `hansa web`, and out.
import { useState } from "preact/hooks";
import { post, report, request } from "../api";
import { forgetDrafts } from "../draft";
import { Field } from "../parts";
import { setToken } from "../state";
import { t } from "../text";

function signIn(secret: string): Promise<void> {
  return post<{ token: string }>("sessions", {}, { Authorization: `Bearer ${secret.replace(/[^!-~]/g, "")}` }).then(
    (session) => setToken(session.token),
    report,
  );
}

export function signOut(): void {
  request("sessions/current", { method: "DELETE" }).catch(() => {});
  forgetDrafts();
  setToken(null);
}

export async function takeCode(): Promise<void> {
  const code = location.hash.match(/^#code=(\w+)/)?.[1];
  if (!code) return;
  history.replaceState(null, "", "#/");
  await signIn(code);
}

export function SignIn() {
  const [token, set] = useState("");
  const submit = (event: Event) => {
    event.preventDefault();
    signIn(token);
  };
  return (
    <section>
      <form class="stack" onSubmit={submit}>
        <p class="faint">{t("signInHelp")}</p>
        <Field label="token" type="password" required value={token} set={set} />
        <button class="primary">{t("signIn")}</button>
      </form>
    </section>
  );
}
