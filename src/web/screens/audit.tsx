import { useAnswer } from "../api";
import { Pending, State, Table } from "../parts";
import { moment } from "../text";

interface Line {
  at: string;
  act: string;
  actor: string;
  subject: string;
  allowed: boolean;
  text?: string;
  count?: number;
}

// The lines are shown as they were written and signed, in English.
export function Audit() {
  const answer = useAnswer<{ lines: Line[] }>("audit");
  if (!answer.value) return <Pending answer={answer} />;
  const cells = (line: Line) => [
    moment(line.at),
    line.act + ((line.count ?? 1) > 1 ? ` ×${line.count}` : ""),
    line.actor,
    line.subject,
    <State of={line.allowed ? "allowed" : "refused"} />,
    line.text,
  ];
  return (
    <section>
      <Table heads={["time", "act", "actor", "subject", "decision", "why"]} rows={answer.value.lines} cells={cells} />
    </section>
  );
}
