// Pictures of a capacity report over its period. Time without a figure stays grey, so that it can't be read as zero.
import type { ComponentChildren as Children } from "preact";
import { useState } from "preact/hooks";
import { day, figure, hour, mainRow, type Measure, measures, modelOf, type Report, type Row, shortageText, type Step, timeIn, type Zone } from "../capacity_report";
import { amount, t } from "../text";
import { timeTicks, valueTicks } from "./chart";
import { useWidth } from "./width";

const [left, right, dayMs] = [44, 18, 86_400_000];

interface TimelineProps {
  report: Report;
  row: Row;
  zone: Zone;
  height: number;
  caption: (pointed?: Step) => Children;
  draw: (columns: Columns, end: number) => Children;
}
// Returns an SVG path with one column for each step, leaving out the steps for which `top` gives null.
type Columns = (top: (step: Step) => number | null) => string;

function Timeline({ report, row, zone, height, caption, draw }: TimelineProps) {
  const { box, width } = useWidth();
  const [pointed, point] = useState<Step>();
  const { from_ms, until_ms, step_s } = report;
  const [steps, period, end] = [row.points ?? [], until_ms - from_ms || 1, width - right];
  const x = (at: number) => left + Math.min(1, Math.max(0, (at - from_ms) / period)) * (end - left);
  const endOf = (step: Step) => x(step.at_ms + step_s * 1000);
  const columns: Columns = (top) =>
    steps.map((step) => (top(step) === null ? "" : `M${x(step.at_ms)} ${height}V${top(step)}H${endOf(step)}V${height}z`)).join("");
  const ticks = timeTicks(from_ms, until_ms, Math.max(1, (end - left) / 90), zone === undefined ? zone : -zone);
  const label = (at: number) =>
    timeIn(zone, at, period > 400 * dayMs ? { dateStyle: "short" } : timeIn(zone, at, hour) === "00:00" ? day : hour);
  return (
    <figure class="chart timeline">
      <figcaption class="row">
        {caption(pointed)}
        <small>{pointed && timeIn(zone, pointed.at_ms, { ...day, ...hour })}</small>
      </figcaption>
      <div ref={box}>
        <svg
          viewBox={`0 -6 ${width} ${height + 30}`}
          aria-hidden
          onPointerMove={({ offsetX }) => point(steps.find((step) => x(step.at_ms) <= offsetX && offsetX < endOf(step)))}
          onPointerLeave={() => point(undefined)}
        >
          <path class="gap" d={`M${left} 0H${end}V${height}H${left}z`} />
          {draw(columns, end)}
          {ticks.map((at) => (
            <g class="time-tick">
              <path d={`M${x(at)} ${height}v5`} />
              <text x={x(at)} y={height + 19}>
                {label(at)}
              </text>
            </g>
          ))}
        </svg>
      </div>
    </figure>
  );
}

// Waiting work lies on top of the use, so demand beyond the capacity stands out.
// Where no peak speed is known, the chart counts cards, not PFLOPS.
export function SupplyChart({ report, zone, measure: wanted }: { report: Report; zone: Zone; measure: Measure }) {
  const row = mainRow(report);
  const measure = row.pflops ? wanted : "cards";
  const height = 180;
  const [all, used, waiting] = measures[measure];
  const demand = (step: Step) => (step[used] ?? 0) + (step[waiting] ?? 0);
  const highest = (of: (step: Step) => number) => Math.max(0, ...(row.points ?? []).map(of));
  const supply = highest((step) => step[all] ?? 0);
  // Demand is cut off at three times the capacity, or one wide array would flatten all else.
  const values = valueTicks(Math.max(supply, Math.min(highest(demand), 3 * supply || Infinity)));
  const y = (value: number | null) => (value === null ? null : height * Math.max(0, 1 - value / values.at(-1)!));
  // Units of unknown use must not look idle, so their share of the capacity is grey too.
  const known = (step: Step) => y((step[all] ?? 0) * (1 - step.unknown / (step.units || 1)));
  const caption = (shown: Step | Row = row) => (
    <>
      <strong>{measure === "pflops" ? "PFLOPS" : t(row.model === "cpu" ? "cores" : "planCards")}</strong>
      <span class="supply">{t("labelled", t("planCapacity"), figure(shown[all]))}</span>
      <span class="use">{t("labelled", t("planUsed"), figure(shown[used]))}</span>
      <span class="demand">{t("labelled", t("planWaiting"), figure(shown[waiting]))}</span>
      <span class="gap">{t("planUnknown")}</span>
      {shown === row && <small>{t("planMean")}</small>}
    </>
  );
  const draw = (columns: Columns, end: number) => (
    <>
      <path class="seen" d={columns(() => 0)} />
      <path class="gap" d={columns((step) => (step.unknown > 0 ? y(step[all]) : null))} />
      <path class="seen" d={columns(known)} />
      {values.map((value) => (
        <g class="value-tick">
          <path d={`M${left} ${y(value)}H${end}`} />
          <text x={left - 8} y={y(value)! + 4}>
            {amount(value)}
          </text>
        </g>
      ))}
      <path class="supply" d={columns(known)} />
      <path class="demand" d={columns((step) => y(demand(step)))} />
      <path class="use" d={columns((step) => y(step[used]))} />
    </>
  );
  return <Timeline {...{ report, row, zone, height, caption, draw }} />;
}

// A column's height is the share of its time step in which this model of card was in short supply.
export function ShortageStrip({ report, row }: { report: Report; row: Row }) {
  const height = 24;
  const peak = row.points?.find((step) => step.peak_missing && step.peak_missing === row.peak_missing);
  const top = ({ short_hours }: Step) => (short_hours ? (height - 3) * (1 - (short_hours * 3600) / report.step_s) : null);
  const caption = (shown: Step | Row = row) => (
    <>
      <strong>{modelOf(row)}</strong> {shortageText(row.model, shown)}
      {shown === row && peak && <small>{timeIn(report.utc_offset_minutes, peak.at_ms, report.step_s < 86_400 ? { ...day, ...hour } : day)}</small>}
    </>
  );
  const draw = (columns: Columns) => (
    <>
      <path class="seen" d={columns((step) => (step.short_hours === null ? null : 0))} />
      <path class="supply" d={columns((step) => (step.short_hours === null ? null : 0))} />
      <path class="demand" d={columns(top)} />
    </>
  );
  return <Timeline {...{ report, row, height, caption, draw }} zone={report.utc_offset_minutes} />;
}
