// The audit log. Its lines are shown as they were written and signed, in English.
import { useEffect, useState } from "preact/hooks";
import { get } from "../api";
import { Choice, Field, pageSize, Pending, State, Table } from "../parts";
import { filter, filtersInAddress, queryOf } from "../parts/filters";
import { moment, t, word } from "../text";

interface Line {
  at: string;
  act: string;
  actor: string;
  subject: string;
  allowed: boolean;
  text?: string;
  count?: number;
}
interface Found {
  lines: Line[];
  before?: number; // where the search goes on
  isDone?: boolean;
  error?: string;
}

// The daemon searches only a part of the log per request, so ask until a page is full. A refresh does not search again.
function useSearch(query: string, start?: number): Found {
  const [shown, show] = useState<Found>({ lines: [] });
  useEffect(() => {
    let isWanted = true;
    const search = async ({ lines, before = 0 }: Found): Promise<void> => {
      const found = await get<Found>(`audit?${queryOf({ before, limit: pageSize - lines.length })}&${query}`);
      found.lines.unshift(...lines);
      found.isDone = !found.before || found.lines.length >= pageSize;
      if (isWanted) show(found);
      if (isWanted && !found.isDone) await search(found);
    };
    const fail = (error: Error) => isWanted && show((last) => ({ ...last, error: error.message }));
    const timer = setTimeout(() => search({ lines: [], before: start }).catch(fail), 200);
    show({ lines: [] });
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [query, start]);
  return shown;
}

function cells(line: Line) {
  return [
    moment(line.at),
    line.act + ((line.count ?? 1) > 1 ? ` ×${line.count}` : ""),
    line.actor,
    line.subject,
    <State of={line.allowed ? "allowed" : "refused"} />,
    line.text,
  ];
}

function Lines({ query }: { query: string }) {
  const [starts, setStarts] = useState<number[]>([]);
  const found = useSearch(query, starts.at(-1));
  const { lines, before, isDone } = found;
  return (
    <section>
      {(isDone || lines.length > 0) && (
        <Table
          heads={["time", "act", "actor", "subject", "decision", "details"]}
          rows={lines}
          cells={cells}
          empty="noLines"
        />
      )}
      {!isDone && <Pending answer={found} />}
      <p class="row">
        {starts.length > 0 && <button onClick={() => setStarts(starts.slice(0, -1))}>{t("previous")}</button>}
        {isDone && before && <button onClick={() => setStarts([...starts, before])}>{t("next")}</button>}
      </p>
    </section>
  );
}

export function Audit() {
  const query = queryOf(filtersInAddress());
  const [round, setRound] = useState(0);
  const decisions = Object.entries({ "": t("anyModel"), true: word("allowed"), false: word("refused") });
  return (
    <>
      <div class="row filters many">
        <Field label="act" type="search" placeholder="price, drain…" {...filter("act")} />
        <Field label="actor" type="search" {...filter("actor")} />
        <Field label="subject" type="search" {...filter("subject")} />
        <Field label="details" type="search" {...filter("text")} />
        <Choice label="decision" options={decisions} {...filter("allowed")} />
        <Field label="firstDay" type="date" {...filter("from")} />
        <Field label="lastDay" type="date" {...filter("until")} />
        <button onClick={() => setRound(round + 1)}>{t("searchAgain")}</button>
      </div>
      <Lines key={`${round} ${query}`} query={query} />
    </>
  );
}
