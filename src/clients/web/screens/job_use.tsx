// What a job uses of its first node: plots while it runs, and means and peaks from then on.
import { useAnswer } from "../api";
import { Panel, Table } from "../parts";
import { Chart } from "../parts/chart";
import { amount, bytes, t } from "../text";
import type { Job, Reply } from "../types";

type Use = Reply<"show_use">;
type Summary = NonNullable<Use["summary"]>;
type Sample = NonNullable<Use["latest"]>;

interface Measure {
  title: string;
  figures: Summary["cpu_percent"];
  isMemory: boolean;
  limit: number;
  of: (sample: Sample) => number | null | undefined;
}

function measuresOf(job: Job, summary: Summary): Measure[] {
  const { cores_per_node, memory_bytes_per_node } = job.request;
  return [
    { title: t("useCpu"), figures: summary.cpu_percent, isMemory: false, limit: 100 * cores_per_node, of: (each) => each.cpu_percent },
    { title: t("useMemory"), figures: summary.memory_bytes, isMemory: true, limit: memory_bytes_per_node, of: (each) => each.memory_bytes },
    ...summary.accelerators.flatMap((card, i): Measure[] => [
      { title: t("useCardLoad", i), figures: card.load_percent, isMemory: false, limit: 100, of: (each) => each.accelerators[i]?.load_percent },
      { title: t("useCardMemory", i), figures: card.memory_bytes, isMemory: true, limit: card.memory_total_bytes, of: (each) => each.accelerators[i]?.memory_bytes },
    ]),
  ];
}

function Plot({ job, samples, measure }: { job: Job; samples: Use["samples"]; measure: Measure }) {
  const { title, figures, isMemory, limit } = measure;
  const [name, unit] = !isMemory ? ["%", 1] : Math.max(limit, figures!.peak) > 4 * 2 ** 30 ? ["GiB", 2 ** 30] : ["MiB", 2 ** 20];
  const points = samples.flatMap((sample) => {
    const value = measure.of(sample!);
    return typeof value === "number" ? [{ at: Date.parse(job.started!) + 1000 * sample!.at_s, value: value / unit }] : [];
  });
  return <Chart title={t("withRemark", title, name)} points={points} limit={limit / unit} isOfRun />;
}

function cells({ title, figures, isMemory }: Measure) {
  return [title, ...[figures!.mean, figures!.peak].map((each) => (isMemory ? bytes(each) : `${amount(each)}%`))];
}

export function JobUse({ job }: { job: Job }) {
  const live = useAnswer<Use>(job.state === "RUNNING" ? `jobs/${job.id}/use` : null).value;
  const summary = job.outcome ? job.outcome.use : job.state === "RUNNING" && live?.summary;
  if (!summary) return null;
  const measures = measuresOf(job, summary).filter((each) => each.figures);
  return (
    <Panel title="use">
      {job.outcome ? (
        <Table heads={["name", "useMean", "usePeak"]} rows={measures} cells={cells} empty="use" />
      ) : (
        <div class="columns pairs">
          {measures.map((measure) => (
            <Plot job={job} samples={live!.samples} measure={measure} />
          ))}
        </div>
      )}
    </Panel>
  );
}
