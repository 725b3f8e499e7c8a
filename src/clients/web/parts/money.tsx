import type { ComponentChildren as Children } from "preact";
import { useState } from "preact/hooks";
import { Choice, Field, Figure } from ".";
import { change } from "../api";
import { tell, tellDone } from "../state";
import { cost, money, priced, t, type Text } from "../text";
import { asAmount } from "../typed";
import { Guarded } from "./guarded";

export function tellRecorded(wasRepeated: boolean): void {
  if (wasRepeated) tell(t("recordedBefore"));
  else tellDone(t("recorded"));
}

export async function record(path: string, body: unknown = {}): Promise<void> {
  const { repeated, unlimited } = await change<{ repeated: boolean; unlimited?: string[] }>("POST", path, body);
  if (unlimited?.length) return tell(t("budgetNoLimit", unlimited.join(", ")));
  tellRecorded(repeated);
}

export interface Input {
  label: Text;
  first?: string;
  optional?: boolean;
  isAmount?: boolean;
  options?: string[][];
}

export const amountInput: Input = { label: "amount", isAmount: true };
export const paymentInputs = { amount: amountInput, reference: { label: "reference" } as Input };

// A button with a form behind it. `send` gets the fields that are filled in, by the names of `inputs`.
export function Act(props: {
  label: Text;
  question?: string;
  detail?: Text;
  class?: "primary" | "danger";
  inputs: Record<string, Input>;
  send: (values: Record<string, string>) => Promise<unknown>;
  children?: Children;
}) {
  const [typed, setTyped] = useState<Record<string, string>>({});
  const fields = Object.entries(props.inputs).map(([name, input]) => ({
    ...input,
    name,
    value: typed[name] ?? input.first ?? input.options?.[0][0] ?? "",
    set: (value: string) => setTyped((last) => ({ ...last, [name]: value })),
  }));
  const run = async () => {
    const values = fields.map(({ name, value, isAmount }) => [name, isAmount ? asAmount(value) : value.trim()]);
    await props.send(Object.fromEntries(values.filter(([, value]) => value)));
    setTyped({});
  };
  const label = t(props.label);
  return (
    <Guarded
      label={label}
      question={props.question ?? label}
      detail={props.detail && t(props.detail)}
      class={props.class}
      run={run}
    >
      {fields.map(({ name, label, value, set, options, optional }) =>
        options ? (
          <Choice {...{ label, value, set, options }} />
        ) : (
          <Field {...{ name, label, value, set }} required={!optional} />
        ),
      )}
      {props.children}
    </Guarded>
  );
}

export function CloseBudget({ name, path, closed }: { name: string; path: string; closed: boolean }) {
  return (
    <Guarded
      label={t(closed ? "budgetReopen" : "budgetClose")}
      question={t(closed ? "budgetAskReopen" : "budgetAskClose", name)}
      detail={closed ? "" : t("budgetCloseHelp")}
      run={() => record(`${path}/update`, { closed: !closed })}
    />
  );
}

export function Sums({ of, currency }: { of: Partial<Record<Text, string | number>>; currency: string }) {
  return (
    <dl class="cards sums">
      {Object.entries(of).map(([label, sum]) => (
        <Figure label={label as Text}>{priced(money(Number(sum)), currency)}</Figure>
      ))}
    </dl>
  );
}

export function costs(currency: string, ...sums: string[]): string[] {
  return sums.map((sum) => cost(sum, currency));
}

// The last five years' months, as the options of a Choice.
export function monthsUpTo(last: string): string[][] {
  const [year, month] = last.split("-").map(Number);
  return Array.from({ length: 60 }, (_, back) =>
    Array(2).fill(new Date(Date.UTC(year, month - 1 - back)).toISOString().slice(0, 7)),
  );
}
