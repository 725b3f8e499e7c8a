import { useState } from "preact/hooks";
import { Field } from ".";
import { useAnswer } from "../api";
import { state } from "../state";
import { t } from "../text";
import type { Reply } from "../types";

type Values = Record<string, string | undefined>;

export function useFields(first: Values = {}) {
  const [typed, setTyped] = useState<Values>({});
  const values = { ...first, ...typed };
  const of = (name: string) => ({
    name,
    value: values[name] ?? "",
    set: (value: string) => setTyped((last) => ({ ...last, [name]: value })),
  });
  return { values, of, clear: () => setTyped({}) };
}

export function NewPassword({ of, required }: { of: ReturnType<typeof useFields>["of"]; required: boolean }) {
  const hidden = { type: "password", autocomplete: "new-password", minLength: 10, required } as const;
  return (
    <>
      <Field label="ownEmail" inputMode="email" autocomplete="username" required={required} {...of("email")} />
      <Field label="newPassword" placeholder={t("passwordRule")} {...hidden} {...of("password")} />
      <Field label="repeatPassword" {...hidden} {...of("repeated")} />
    </>
  );
}

export function chosenPassword({ email, password = "", repeated = "" }: Values) {
  if (password !== repeated) throw new Error(t("passwordsDiffer"));
  return { email, password };
}

export function useOwnPassword(ways?: Reply<"get_ways_to_sign_in">) {
  return useAnswer<Reply<"get_own_password">>(ways?.passwords && state.me?.person ? "me/password" : null).value;
}
