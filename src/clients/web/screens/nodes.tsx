// For operators: this site's nodes and cards with their jobs, and where jobs keep failing.
import { useAnswer } from "../api";
import { Meter, Panel, Pending, State, Table } from "../parts";
import { amount, bytes, moment, sentence, t } from "../text";
import type { Schemas } from "../types";

type SiteNode = Schemas["Nodes"]["nodes"][number];
type Streak = Schemas["Nodes"]["failures"][number];

const jobsNamed = 8;
const troubles = ["down", "degraded", "failing"];

function JobLinks({ jobs }: { jobs: string[] }) {
  return (
    <span class="row">
      {jobs.slice(0, jobsNamed).map((job) => (
        <a href={`#/jobs/${job}`}>{job}</a>
      ))}
      {jobs.length > jobsNamed && `+${amount(jobs.length - jobsNamed)}`}
    </span>
  );
}

function Failures({ streaks }: { streaks: Streak[] }) {
  if (streaks.length === 0) return null;
  return (
    <Panel title="nodeFailures">
      <Table
        heads={["pool", "nodeName", "nodeFailedRuns", "nodeFailedUsers", "nodeFailedSince", "nodeLastJob", "nodeLastReason"]}
        rows={streaks}
        cells={(streak) => [
          streak.pool || t("nodesSeveral"),
          streak.node || t("nodesSeveral"),
          amount(streak.runs),
          amount(streak.users),
          moment(streak.since),
          <JobLinks jobs={[streak.last_job]} />,
          sentence(streak.last_reason.code, streak.last_reason.values),
        ]}
      />
    </Panel>
  );
}

function Cards({ nodes }: { nodes: SiteNode[] }) {
  const rows = nodes.flatMap(({ node, accelerators }) => accelerators.map((card) => ({ ...card, node })));
  if (rows.length === 0) return null;
  return (
    <Panel title="nodeCards">
      <Table
        heads={["pool", "nodeName", "nodeCard", "model", "nodeCardLoad", "nodeCardMemory", "jobs", "nodeCardFault"]}
        rows={rows}
        cells={(card) => [
          card.pool,
          card.node,
          String(card.number),
          card.product,
          card.load_percent !== null && `${card.load_percent}%`,
          card.memory_bytes !== null && bytes(card.memory_bytes),
          <JobLinks jobs={card.jobs ?? []} />,
          card.fault_reason && sentence(card.fault_reason.code, card.fault_reason.values),
        ]}
      />
    </Panel>
  );
}

// Nodes in trouble come first, since a large site has many pages of nodes.
export function Nodes() {
  const answer = useAnswer<Schemas["Nodes"]>("nodes");
  if (!answer.value) return <Pending answer={answer} />;
  const nodes = [...answer.value.nodes].sort((a, b) => troubles.indexOf(b.state) - troubles.indexOf(a.state));
  const cells = (node: SiteNode) => [
    node.pool,
    node.node,
    <span>
      <State of={`node_${node.state}`} /> {node.why_down}
    </span>,
    <Meter value={node.units_used} max={node.units} />,
    <JobLinks jobs={node.jobs.map(({ job }) => job)} />,
  ];
  return (
    <>
      <Failures streaks={answer.value.failures} />
      <Panel title="nodesAll">
        <Table heads={["pool", "nodeName", "state", "units", "jobs"]} rows={nodes} cells={cells} />
      </Panel>
      <Cards nodes={nodes} />
    </>
  );
}
