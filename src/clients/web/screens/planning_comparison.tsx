// A report's main figures beside those of the period before.
import { costsOf, endsOf, figure, mainRow, type Measure, modelOf, percent, type Report, type Row, unitsOf } from "../capacity_report";
import { Panel, Table } from "../parts";
import { amount, cost, t } from "../text";

type Value = number | null | undefined;

interface Line {
  name: string;
  now: Value;
  before: Value;
  show: (value: number) => string;
  showChange?: (size: number) => string; // by default as `show` does
  growsWithTime?: boolean; // a sum or a peak, and not a mean
}

function meanLines(row: Row, measure: Measure): Line[] {
  const units = (count: number) => unitsOf(row.model, count);
  const size =
    measure === "pflops" && row.pflops && row.model !== "cpu"
      ? { now: row.pflops, before: row.previous_pflops, show: (value: number) => `${figure(value)} PFLOPS` }
      : { now: row.units, before: row.previous_units, show: units };
  const showChange = (share: number) => t("planPoints", amount(share * 100));
  const asShown = (share: Value) => share && Math.round(share * 100) / 100;
  return [
    { name: t("planCapacity"), ...size },
    { name: t(row.model === "cpu" ? "busyCores" : "planCardsUsed"), now: asShown(row.utilisation), before: asShown(row.previous_utilisation), show: percent, showChange },
    { name: t("planWaiting"), now: row.waiting, before: row.previous_waiting, show: units },
  ];
}

function shortageLines(row: Row): Line[] {
  if (!row.short_hours && !row.previous_short_hours) return [];
  return [
    { name: t("planHoursShort", modelOf(row)), now: row.short_hours, before: row.previous_short_hours, show: figure, growsWithTime: true },
    { name: t("planPeakMissing", modelOf(row)), now: row.peak_missing, before: row.previous_peak_missing, show: (count) => unitsOf(row.model, count), growsWithTime: true },
  ];
}

function costLines(report: Report): Line[] {
  const [now, before] = [costsOf(report), report.previous_costs ?? {}];
  return Object.keys({ ...now, ...before }).map((currency) => ({
    name: t("cost"),
    now: now[currency] ?? 0,
    before: before[currency] ?? 0,
    show: (value) => cost(String(value), currency),
    growsWithTime: true,
  }));
}

function changeOf({ now, before, show, showChange = show }: Line): string {
  if (typeof now !== "number" || typeof before !== "number") return "–";
  const size = showChange(Math.abs(now - before));
  return size === showChange(0) ? t("planSame") : (now < before ? "−" : "+") + size;
}

// Sums and peaks of a period that was recorded only in part would show a change that never happened.
export function Comparison({ report, measure }: { report: Report; measure: Measure }) {
  if (report.previous_from_ms === undefined) return <Panel title="planChange">{t("planNothingBefore")}</Panel>;
  const row = mainRow(report);
  const seenBefore = row.previous_seen ?? 0;
  const areSeenAlike = Math.abs(row.seen - seenBefore) < 0.05;
  const cells = (line: Line) => [
    line.name,
    ...[line.before, line.now].map((value) => (typeof value === "number" ? line.show(value) : t("planUnknown"))),
    line.growsWithTime && !areSeenAlike ? "–" : changeOf(line),
  ];
  const before = t("planBeforeWas", ...endsOf(report, report.previous_from_ms, report.previous_until_ms!));
  return (
    <Panel title="planChange" class="comparison" tools={<small>{before}</small>}>
      {!areSeenAlike && <p class="faint">{t("planPartlySeen", percent(seenBefore), percent(row.seen))}</p>}
      <Table
        whole
        heads={["planFigure", "planBefore", "planNow", "planDifference"]}
        rows={[...meanLines(row, measure), ...report.models.flatMap(shortageLines), ...costLines(report)]}
        cells={cells}
      />
    </Panel>
  );
}
