// Signing in: at the identity provider, by a link of invitation, or with a password or token. And signing out.
import { useState } from "preact/hooks";
import { change, post, report, useAnswer } from "../api";
import { Field, Pending } from "../parts";
import { Guarded } from "../parts/guarded";
import { chosenPassword, NewPassword, useFields, useOwnPassword } from "../parts/password";
import { beginSession, goToProvider, signInWith, signOut } from "../session";
import { state } from "../state";
import { t } from "../text";
import type { Reply } from "../types";

export type Ways = Reply<"get_ways_to_sign_in">;

type Link = Reply<"preview_link">;

function ProviderButton({ title }: { title?: string | null }) {
  const [isBusy, setBusy] = useState(false);
  const go = async () => {
    setBusy(true);
    await goToProvider().catch(report);
    setBusy(false);
  };
  return (
    <button type="button" class="primary" disabled={isBusy} onClick={go}>
      {title ? t("signInAt", title) : t("signInAtProvider")}
    </button>
  );
}

export function SignIn() {
  const ways = useAnswer<Ways>("sign-in");
  const [token, set] = useState("");
  const { values, of } = useFields();
  if (!ways.value && !ways.error) return null;
  const hasProvider = typeof ways.value?.provider === "string";
  const { passwords, applications, platform } = ways.value ?? {};
  const submit = (event: Event) => {
    event.preventDefault();
    const pasted = token.match(/#(\/join\/|code=)\w+/)?.[0];
    if (pasted) location.hash = pasted;
    else if (token) signInWith(token);
    else beginSession("sign-in/password", values).catch(report);
  };
  return (
    <section>
      <form class="stack" onSubmit={submit}>
        {hasProvider && <ProviderButton title={ways.value?.provider} />}
        {passwords && (
          <>
            <Field label="ownEmail" inputMode="email" autocomplete="username" required={!token} {...of("email")} />
            <Field
              label="ownPassword"
              type="password"
              autocomplete="current-password"
              required={!token}
              {...of("password")}
            />
          </>
        )}
        <p class="faint">{t(hasProvider || passwords ? "orWithToken" : platform ? "signInByLink" : "signInHelp")}</p>
        <Field
          label="token"
          type="password"
          autocomplete={passwords ? "one-time-code" : "off"}
          required={!passwords}
          value={token}
          set={set}
        />
        <button class={hasProvider ? "" : "primary"}>{t("signIn")}</button>
        {passwords && <p class="faint">{t("forgotPassword")}</p>}
        {applications && <a href="#/apply">{t("applyToJoin")}</a>}
      </form>
    </section>
  );
}

// The link is used up only by a click on the button, because mail programs open links to scan them.
export function Join({ id: secret }: { id: string }) {
  const answer = useAnswer(secret, () => post<Link>("sign-in/link/preview", { secret }));
  const ways = useAnswer<Ways>("sign-in").value;
  const [typed, setName] = useState<string>();
  const [isBusy, setBusy] = useState(false);
  const { values, of } = useFields();
  const link = answer.value;
  if (!link)
    return (
      <section class="stack">
        <Pending answer={answer} />
        {answer.error && <a href="#/sign-in">{t(state.me ? "goOn" : "signIn")}</a>}
      </section>
    );
  const name = typed ?? link.name;
  const isAgain = link.kind === "sign_in";
  const person = isAgain ? null : state.me?.person;
  // If the password is refused, the link is already used up, so the person must set one later under My account.
  const use = async () => {
    const chosen = chosenPassword(values);
    await (person ? change("POST", "me/join", { secret }) : beginSession("sign-in/link", { secret, name }));
    location.replace("#/");
    if (!chosen.password) return;
    await change("PUT", "me/password", chosen, t("passwordSet")).catch((error) => {
      location.replace("#/account");
      throw error;
    });
  };
  const accept = async (event: Event) => {
    event.preventDefault();
    setBusy(true);
    await use().catch(report);
    setBusy(false);
  };
  return (
    <section>
      <form class="stack" onSubmit={accept}>
        <p>{t(`invited_${link.kind}`, link.organisation)}</p>
        {state.me && <p class="band warning">{person ? t("joinsAs", person.name) : t("replacesSignIn")}</p>}
        {link.needs_provider && !person ? (
          <ProviderButton title={ways?.provider} />
        ) : (
          <>
            {!person && !isAgain && <Field label="yourName" required maxLength={60} value={name} set={setName} />}
            {!person && ways?.passwords && (
              <>
                <p class="faint">{t(isAgain ? "resetHelp" : "passwordHelp")}</p>
                <NewPassword of={of} required={Boolean(values.email || values.password)} />
              </>
            )}
            {!person && <p class="faint">{t("linkLasts")}</p>}
            <button class="primary" disabled={isBusy}>
              {t(isAgain ? "signIn" : "acceptInvitation")}
            </button>
          </>
        )}
      </form>
    </section>
  );
}

// Asks for confirmation if the person has neither a password nor a provider, and so may be unable to sign in again.
export function SignOut() {
  const ways = useAnswer<Ways>(state.me?.person ? "sign-in" : null).value;
  const own = useOwnPassword(ways);
  if (!state.me?.person || own?.is_set || typeof ways?.provider === "string")
    return <button onClick={signOut}>{t("signOut")}</button>;
  return (
    <Guarded
      label={t("signOut")}
      question={t("askSignOut")}
      detail={t(ways?.passwords ? "noPasswordYet" : "wayBack")}
      run={signOut}
    />
  );
}
