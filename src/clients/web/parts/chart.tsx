// A count over time, with axes. The pointer reads single values.
import { useState } from "preact/hooks";
import { amount, clock, moment, t } from "../text";
import { useWidth } from "./width";

export interface Point {
  at: number;
  value: number;
}

const minute = 60_000;
const height = 170;
const margin = { top: 10, right: 18, bottom: 24, left: 44 };

// The ticks of the value axis: from 0, in whole steps of 1, 2 or 5 times a power of ten.
export function valueTicks(most: number): number[] {
  const power = 10 ** Math.floor(Math.log10(Math.max(1, most / 4)));
  const step = [1, 2, 5, 10].find((each) => each * power * 4 >= most)! * power;
  return Array.from({ length: Math.max(1, Math.ceil(most / step)) + 1 }, (_, i) => i * step);
}

// The ticks of the time axis, at round times in a zone `behind` minutes behind UTC: by default the reader's.
export function timeTicks(begin: number, end: number, most: number, behind = new Date(end).getTimezoneOffset()): number[] {
  const least = (end - begin) / most / minute;
  const step = ([1, 5, 10, 15, 30, 60, 120, 180, 360, 720].find((each) => each >= least) ?? Math.ceil(least / 1440) * 1440) * minute;
  const zone = behind * minute;
  const first = Math.ceil((begin - zone) / step) * step + zone;
  return Array.from({ length: Math.floor((end - first) / step) + 1 }, (_, i) => first + i * step);
}

// Splits the points where samples are missing, so that the line has a gap where the daemon was down.
function stretchesOf(points: Point[]): Point[][] {
  const stretches: Point[][] = [];
  points.forEach((point, i) => {
    if (i === 0 || point.at - points[i - 1].at > 3 * minute) stretches.push([]);
    stretches.at(-1)!.push(point);
  });
  return stretches;
}

interface ChartProps {
  title: string;
  points: Point[];
  limit?: number; // what the count can reach, if that is known
  isOfRun?: boolean; // the points are samples of a run, and are joined however far apart they are
}

export function Chart({ title, points, limit = 0, isOfRun = false }: ChartProps) {
  const { box, width } = useWidth();
  const [pointed, point] = useState<Point>();
  const end = Math.max(Date.now(), points.at(-1)?.at ?? 0);
  const begin = Math.min(end - (isOfRun ? 1 : 30) * minute, points[0]?.at ?? end);
  const most = Math.max(0, ...points.map((each) => each.value));
  const values = valueTicks(Math.max(most, limit));
  const [right, bottom] = [width - margin.right, height - margin.bottom];
  const x = (at: number) => Math.round(margin.left + ((at - begin) / (end - begin)) * (right - margin.left));
  const y = (value: number) => Math.round(bottom - (value / values.at(-1)!) * (bottom - margin.top));
  const line = (stretch: Point[]) => `${stretch.map((each) => `${x(each.at)} ${y(each.value)}`).join("L")}h1`;
  const area = (stretch: Point[]) => `M${line(stretch)}V${bottom}H${x(stretch[0].at)}z`;
  const nearest = (left: number) =>
    points.reduce((best, each) => (Math.abs(x(each.at) - left) < Math.abs(x(best.at) - left) ? each : best), points[0]);
  const summary = t("chart", amount(points.at(-1)?.value ?? 0), amount(most));
  const spansDays = end - begin > 2 * 1440 * minute;
  const marked = pointed ?? points.at(-1);
  return (
    <figure class="chart">
      <figcaption>
        {title} <small>{pointed ? t("labelled", moment(pointed.at), amount(pointed.value)) : summary}</small>
      </figcaption>
      <div ref={box}>
        <svg
          height={height}
          aria-hidden
          onPointerMove={(event) => point(nearest(event.clientX - box.current!.getBoundingClientRect().left))}
          onPointerLeave={() => point(undefined)}
        >
          {values.map((value) => (
            <g class="value-tick">
              <path d={`M${margin.left} ${y(value) + 0.5}H${right}`} />
              <text x={margin.left - 8} y={y(value) + 4}>
                {amount(value)}
              </text>
            </g>
          ))}
          {timeTicks(begin, end, Math.max(1, (right - margin.left) / (spansDays ? 130 : 60))).map((at) => (
            <g class="time-tick">
              <path d={`M${x(at) + 0.5} ${bottom}v5`} />
              <text x={x(at)} y={bottom + 19}>
                {spansDays ? moment(at) : clock(at)}
              </text>
            </g>
          ))}
          {(isOfRun && points.length > 0 ? [points] : stretchesOf(points)).map((stretch) => (
            <g>
              <path class="area" d={area(stretch)} />
              <path class="line" d={`M${line(stretch)}`} />
            </g>
          ))}
          {marked && <circle cx={x(marked.at)} cy={y(marked.value)} r={3.5} />}
        </svg>
      </div>
    </figure>
  );
}
