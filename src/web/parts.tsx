// Small parts of several screens.
import type { ComponentChildren as Children, JSX } from "preact";
import { useState } from "preact/hooks";
import type { Answer } from "./api";
import { amount, money, sentence, siteName, t, type Text, wait, word } from "./text";
import type { Bid } from "./types";

export const pageSize = 100;

export function Panel(props: { title: Text; children: Children; class?: string }) {
  return (
    <section class={props.class}>
      <h2>{t(props.title)}</h2>
      {props.children}
    </section>
  );
}

export function Pending({ answer }: { answer: Answer<unknown> }) {
  return answer.error ? (
    <p class="problem" role="alert">
      {answer.error}
    </p>
  ) : (
    <p class="faint">{t("loading")}</p>
  );
}

export function State({ of }: { of: string }) {
  return <span class={`state ${of}`}>{word(of)}</span>;
}

export function Figure(props: { label: Text; children: Children }) {
  return (
    <div>
      <dt>{t(props.label)}</dt>
      <dd>{props.children}</dd>
    </div>
  );
}

export function Pages({ total, offset, go }: { total: number; offset: number; go: (offset: number) => void }) {
  if (total <= pageSize && offset === 0) return null;
  return (
    <p class="row">
      <button type="button" disabled={offset === 0} onClick={() => go(offset - pageSize)}>
        {t("previous")}
      </button>
      <button type="button" disabled={offset + pageSize >= total} onClick={() => go(offset + pageSize)}>
        {t("next")}
      </button>
      {t("range", amount(offset + 1), amount(Math.min(total, offset + pageSize)), amount(total))}
    </p>
  );
}

// On a phone each row is a card, whose cells carry their heads.
export function Table<T>(props: {
  heads: Text[];
  rows: T[];
  cells: (row: T) => Children[];
  id?: (row: T) => string;
  empty?: Text;
}) {
  const [wanted, go] = useState(0);
  const { heads, rows } = props;
  const offset = wanted < rows.length ? wanted : 0;
  if (rows.length === 0) return <p class="faint">{t(props.empty ?? "none")}</p>;
  return (
    <>
      <table>
        <thead>
          <tr>
            {heads.map((head) => (
              <th scope="col">{t(head)}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.slice(offset, offset + pageSize).map((row) => (
            <tr key={props.id?.(row)}>
              {props.cells(row).map((cell, i) => (
                <td data-head={t(heads[i])}>{cell}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      <Pages total={rows.length} offset={offset} go={go} />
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
}: FieldProps & Pick<JSX.InputHTMLAttributes, "type" | "placeholder" | "required" | "min">) {
  return (
    <label>
      {t(label)}
      <input autocomplete="off" {...rest} onInput={(event) => set(event.currentTarget.value)} />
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

export function Bids({ bids, hours }: { bids: Bid[]; hours: number }) {
  const rank = (bid: Bid) => (bid.chosen ? -1 : bid.offers ? bid.start_s! : Number.MAX_VALUE);
  const offer = (bid: Bid) => [
    bid.model || t("cores"),
    wait(bid.start_s!),
    money(bid.price_per_hour!),
    `${money(bid.price_per_hour! * hours)} ${bid.currency ?? ""}`,
  ];
  return (
    <Table
      heads={["site", "model", "start", "price", "atMost", "why"]}
      rows={[...bids].sort((a, b) => rank(a) - rank(b))}
      cells={(bid) => [
        siteName(bid.site),
        ...(bid.offers ? offer(bid) : ["", "", "", ""]),
        bid.chosen ? <State of="chosen" /> : sentence(bid.reason_code, bid.reason_values),
      ]}
    />
  );
}
