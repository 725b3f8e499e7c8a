// Pictures of a capacity report over its period. Time without a figure stays grey, so that it can't be read as zero.
import type { ComponentChildren as Children } from "preact";
import { useState } from "preact/hooks";
import { day, figure, hour, type Measure, measures, type Report, type Row, siteTime, type Step } from "../capacity_report";
import { amount, t } from "../text";
import { timeTicks, valueTicks } from "./chart";
import { useWidth } from "./width";

const [left, right, dayMs] = [44, 18, 86_400_000];

interface TimelineProps {
  report: Report;
  row: Row;
  height: number;
  caption: (pointed?: Step) => Children;
  draw: (columns: Columns, end: number) => Children;
}
// Returns an SVG path with one column for each step, leaving out the steps for which `top` gives null.
type Columns = (top: (step: Step) => number | null) => string;

function Timeline({ report, row, height, caption, draw }: TimelineProps) {
  const { box, width } = useWidth();
  const [pointed, point] = useState<Step>();
  const { from_ms, until_ms, step_s } = report;
  const [steps, period, end] = [row.points ?? [], until_ms - from_ms || 1, width - right];
  const x = (at: number) => left + Math.min(1, Math.max(0, (at - from_ms) / period)) * (end - left);
  const endOf = (step: Step) => x(step.at_ms + step_s * 1000);
  const columns: Columns = (top) =>
    steps.map((step) => (top(step) === null ? "" : `M${x(step.at_ms)} ${height}V${top(step)}H${endOf(step)}V${height}z`)).join("");
  const ticks = timeTicks(from_ms, until_ms, Math.max(1, (end - left) / 90), -report.utc_offset_minutes);
  const label = (at: number) =>
    siteTime(report, at, period > 400 * dayMs ? { dateStyle: "short" } : siteTime(report, at, hour) === "00:00" ? day : hour);
  return (
    <figure class="chart timeline">
      <figcaption class="row">
        {caption(pointed)}
        <small>{pointed && siteTime(report, pointed.at_ms, { ...day, ...hour })}</small>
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
export function SupplyChart({ report, row, measure }: { report: Report; row: Row; measure: Measure }) {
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
  return <Timeline {...{ report, row, height, caption, draw }} />;
}

// A column's height is the share of its time step in which this model of card was in short supply.
export function ShortageStrip({ report, row, name }: { report: Report; row: Row; name: string }) {
  const height = 24;
  const top = ({ short_hours }: Step) => (short_hours ? (height - 3) * (1 - (short_hours * 3600) / report.step_s) : null);
  const caption = (shown: Step | Row = row) => (
    <>
      <strong>{name}</strong> {t("planShortFor", figure(shown.short_hours))}
    </>
  );
  const draw = (columns: Columns) => (
    <>
      <path class="seen" d={columns((step) => (step.short_hours === null ? null : 0))} />
      <path class="supply" d={columns((step) => (step.short_hours === null ? null : 0))} />
      <path class="demand" d={columns(top)} />
    </>
  );
  return <Timeline {...{ report, row, height, caption, draw }} />;
}
