// Small parts of several screens.
import { type ComponentChildren as Children, type InputHTMLAttributes, toChildArray } from "preact";
import { useState } from "preact/hooks";
import type { Answer } from "../api";
import { amount, t, type Text, word } from "../text";
import { ManualLink } from "./manual_link";

export const pageSize = 100;

export function Panel(props: { title: Text; children: Children; class?: string; tools?: Children }) {
  return (
    <section class={props.class}>
      <div class="heading">
        <h2>{t(props.title)}</h2>
        {props.tools}
      </div>
      {props.children}
    </section>
  );
}

// The element is rendered even without a text, because only then does a screen reader announce a text that comes later.
export function ErrorText({ text }: { text: string }) {
  return (
    <p class="problem" role="alert">
      {text}
      {text && <ManualLink />}
    </p>
  );
}

export function Empty({ text }: { text: Text }) {
  return (
    <p class="empty">
      {t(text)}
      {text !== "none" && <ManualLink />}
    </p>
  );
}

export function Pending({ answer }: { answer: Answer<unknown> }) {
  return answer.error ? <ErrorText text={answer.error} /> : <p class="faint">{t("loading")}</p>;
}

export function State({ of }: { of: string }) {
  return <span class={`state tone ${of}`}>{word(of)}</span>;
}

export function Figure(props: { label: Text; children: Children }) {
  return (
    <div>
      <dt>{t(props.label)}</dt>
      <dd>{props.children}</dd>
    </div>
  );
}

export function Chip({ name, remove, children }: { name: string; remove: () => void; children?: Children }) {
  return (
    <span class="chip">
      {children ?? name}
      <button type="button" aria-label={t("remove", name)} onClick={remove}>
        ×
      </button>
    </span>
  );
}

export function Meter({ value, max }: { value: number; max: number }) {
  return (
    <span class="meter">
      <span>
        {amount(value)} <span class="faint">/ {amount(max)}</span>
      </span>
      <progress aria-hidden value={value} max={max} />
    </span>
  );
}

// The caption counts the free units, which readers look for. The bar shows the busy ones, like all other bars.
export function Occupancy({ free, units }: { free: number; units: number }) {
  return (
    <span>
      <Meter value={units - free} max={units} />
      <small>{t("unitsFree", amount(free))}</small>
    </span>
  );
}

export function Pages(props: { total: number; offset: number; go: (offset: number) => void; size?: number }) {
  const { total, offset, go, size = pageSize } = props;
  if (total <= size && offset === 0) return null;
  return (
    <p class="row">
      <button type="button" disabled={offset === 0} onClick={() => go(offset - size)}>
        {t("previous")}
      </button>
      <button type="button" disabled={offset + size >= total} onClick={() => go(offset + size)}>
        {t("next")}
      </button>
      {t("range", amount(offset + 1), amount(Math.min(total, offset + size)), amount(total))}
    </p>
  );
}

function firstText(cell: Children): string {
  const [first = ""] = toChildArray(cell);
  return typeof first === "object" ? firstText(first.props.children) : String(first);
}

// Whether a column holds amounts, such as "1,200.00 CNY", "< 0.01 元", "6.80 元/卡时" or "12".
function holdsAmounts(column: Children[]): boolean {
  const all = column.map(firstText);
  const hasMoney = all.some((text) => /\.\d\d (元|[A-Z]{3})/.test(text)); // if so, ignore cells without digits
  const texts = all.filter((text) => (hasMoney ? /\d/ : /[^–]/).test(text));
  return texts.length > 0 && texts.every((text) => /^(< |[-+−])?[\d,.]+( (元|[A-Z]{3}\b).*)?$/.test(text));
}

// Columns of amounts are aligned to the right.
// On a phone each row is a card, whose cells carry their heads.
export function Table<T>(props: {
  heads: Text[];
  rows: T[];
  cells: (row: T) => Children[];
  id?: (row: T) => string;
  empty?: Text;
  whole?: boolean; // show all rows on one page, for printing
}) {
  const [wanted, go] = useState(0);
  const { heads, rows } = props;
  const offset = wanted < rows.length ? wanted : 0;
  if (rows.length === 0) return <Empty text={props.empty ?? "none"} />;
  const shown = props.whole ? rows : rows.slice(offset, offset + pageSize);
  const cells = shown.map((row) => props.cells(row));
  const classes = heads.map((_, i) => (i > 0 && holdsAmounts(cells.map((row) => row[i])) ? "amount" : undefined));
  return (
    <>
      <table class={heads.length > 2 ? "folding" : ""}>
        <thead>
          <tr>
            {heads.map((head, i) => (
              <th scope="col" class={classes[i]}>{t(head)}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {shown.map((row, at) => (
            <tr key={props.id?.(row)}>
              {cells[at].map((cell, i) => (
                <td data-head={t(heads[i])} class={classes[i]}>{cell}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {!props.whole && <Pages total={rows.length} offset={offset} go={go} />}
    </>
  );
}

interface FieldProps {
  label: Text;
  value: string;
  set: (value: string) => void;
}

export function Field({
  label,
  set,
  ...rest
}: FieldProps &
  Pick<
    InputHTMLAttributes,
    | "name"
    | "placeholder"
    | "required"
    | "min"
    | "max"
    | "maxLength"
    | "inputMode"
    | "minLength"
    | "autocomplete"
  > & { type?: "text" | "search" | "password" | "number" | "date" | "datetime-local" }) {
  const attributes = { autocomplete: "off", ...rest } as InputHTMLAttributes;
  return (
    <label>
      {t(label)}
      <input {...attributes} onInput={(event) => set(event.currentTarget.value)} />
    </label>
  );
}

export function Choice({ label, value, set, options }: FieldProps & { options: string[][] }) {
  return (
    <label>
      {t(label)}
      <select value={value} onChange={(event) => set(event.currentTarget.value)}>
        {options.map(([key, text]) => (
          <option value={key}>{text}</option>
        ))}
      </select>
    </label>
  );
}
