// For a city's planner: what the federation has, how much was used, what was short, and what it cost.
import { download, report as reportError } from "../api";
import { grouped, sum } from "../capacity";
import { day, figure, hour, type Measure, percent, type Report, type Row, siteTime, useReport } from "../capacity_report";
import { modelName } from "../cards";
import { Choice, Empty, Field, Figure, Panel, Pending, Table } from "../parts";
import { filter, queryOf } from "../parts/filters";
import { monthsUpTo } from "../parts/money";
import { ShortageStrip, SupplyChart } from "../parts/timeline";
import { state } from "../state";
import { amount, cost, listed, siteName, span, t } from "../text";
import { PassedRuns } from "./centres";

const otherModels = new Map([["cpu", "cores"], ["any", "planAnyModel"], ["other", "planOtherModels"]] as const);

function modelOf({ model }: { model: string }): string {
  const text = otherModels.get(model as "cpu");
  return text ? t(text) : modelName(model);
}

function sizeOf(row: Row, measure: Measure): string {
  if (row.model === "cpu") return t("planCoreCount", figure(row.units));
  return measure === "pflops" && row.pflops ? `${figure(row.pflops)} PFLOPS` : t("planCardCount", figure(row.units));
}

// The total spending, as one sum for each currency.
function costOf(spending: Report["spending"]): string {
  const sums = grouped(spending, (each) => each.currency);
  return listed(sums.map(([currency, all]) => cost(String(sum(all, (each) => each.cost)), currency))) || "–";
}

function listPrice({ list_price, currency }: Row): string {
  return list_price === null ? "–" : cost(String(list_price), currency);
}

function shortModels({ models }: Report): Row[] {
  return models.filter((row) => row.short_hours).sort((a, b) => b.short_hours! - a.short_hours!);
}

function noShortage({ models }: Report): string {
  return t(models.some((row) => row.short_hours === 0) ? "planNone" : "planUnknown");
}

function Use({ utilisation }: Row) {
  return (
    <span class="use-bar">
      {utilisation !== null && <progress aria-hidden value={utilisation} />}
      {percent(utilisation)}
    </span>
  );
}

function Summary(report: Report) {
  const { total } = report;
  const [shortest] = shortModels(report);
  const withoutSpeed = sum(report.sites, (row) => (row.model === "cpu" || row.pflops ? 0 : row.units));
  return (
    <dl class="cards">
      <Figure label="planCapacity">
        {figure(total.pflops)} PFLOPS <small>{sizeOf(total, "cards")}</small>
        {withoutSpeed > 0 && <small>{t("planWithoutSpeed", figure(withoutSpeed))}</small>}
      </Figure>
      <Figure label="planCardsUsed">
        {percent(total.utilisation)} <small>{t("planCardHours", figure(total.used_unit_hours))}</small>
        {total.unknown > 0 && <small>{t("labelled", t("loadUnknown"), t("planCardCount", figure(total.unknown)))}</small>}
      </Figure>
      <Figure label="planShortest">
        {shortest ? modelOf(shortest) : noShortage(report)}
        <small>{shortest && t("planShortFor", figure(shortest.short_hours))}</small>
      </Figure>
      <Figure label="cost">
        {costOf(report.spending)}
        <small>{report.west_share !== null && t("planWestShare", percent(report.west_share))}</small>
      </Figure>
    </dl>
  );
}

function Models({ models }: Report) {
  const cells = (row: Row) => [
    modelOf(row),
    ...[row.units, row.pflops, row.unavailable].map((value) => (row.units ? figure(value) : "–")),
    figure(row.waiting),
    listPrice(row),
    row.units ? <Use {...row} /> : "–",
  ];
  return (
    <Panel title="planWhat">
      <Table
        whole
        heads={["model", "planUnits", "planPflops", "planUnavailable", "planWaiting", "planListPrice", "planUsed"]}
        rows={models}
        cells={cells}
      />
    </Panel>
  );
}

function Places({ report, measure }: { report: Report; measure: Measure }) {
  const owned = (rows: Row[]) => rows.filter((row) => row.units);
  const size = (row: Row) => t("labelled", modelOf(row), sizeOf(row, measure));
  return (
    <Panel title="planWhere" class="places">
      {grouped(owned(report.sites), (row) => row.region).map(([region, rows]) => (
        <div class="site-tiles">
          <h3>
            {region || t("anyRegion")}
            <small>{listed(owned(report.regions).filter((row) => row.region === region).map(size))}</small>
          </h3>
          {rows.map((row) => (
            <div>
              <strong>{siteName(row.site)}</strong>
              <small>{modelOf(row)}</small>
              <small>{sizeOf(row, measure)}</small>
              <Use {...row} />
              {row.seen < report.total.seen - 0.01 && <small>{t("planSeen", percent(row.seen))}</small>}
            </div>
          ))}
        </div>
      ))}
    </Panel>
  );
}

function OtherRegions({ rows, measure }: { rows: Row[]; measure: Measure }) {
  return (
    <Panel title="otherRegions">
      <Table
        whole
        heads={["region", "model", "planCapacity", "planListPrice", "planUsed"]}
        rows={rows}
        cells={(row) => [row.region || "–", modelOf(row), sizeOf(row, measure), listPrice(row), <Use {...row} />]}
      />
    </Panel>
  );
}

function Spending({ spending }: Report) {
  const hours = (rows: typeof spending) => sum(rows, (row) => row.unit_hours);
  return (
    <Panel title="planCost" tools={<small>{t("planCostHelp")}</small>}>
      <Table
        whole
        heads={["model", "unitHours", "planWest", "cost"]}
        rows={grouped(spending, modelOf)}
        cells={([model, rows]) => [
          model,
          figure(hours(rows)),
          percent(hours(rows.filter((row) => row.is_west)) / (hours(rows) || 1)),
          costOf(rows),
        ]}
      />
    </Panel>
  );
}

// Names the site and the period of the report, so that a printed copy can be identified.
function Period(report: Report) {
  const time = (at: number) => siteTime(report, at, { year: "numeric", ...day, ...hour });
  const zone = (report.utc_offset_minutes < 0 ? "" : "+") + amount(report.utc_offset_minutes / 60, 2);
  return (
    <p class="faint">
      {state.front?.name ?? siteName(state.me!.site)} · {t("planMeans", time(report.from_ms), time(report.until_ms - 1), zone)} ·{" "}
      {t("planSeen", percent(report.total.seen))}
    </p>
  );
}

// A federation without accelerators shows its cores. Where no peak speed is known, the chart counts cards, not PFLOPS.
export function UseOverTime({ report, measure }: { report: Report; measure: Measure }) {
  const row = (!report.total.units && report.models.find((each) => each.model === "cpu")) || report.total;
  return <SupplyChart report={report} row={row} measure={row.pflops ? measure : "cards"} />;
}

export function Simulated({ simulated }: Report) {
  return simulated ? <p class="band warning">{t("planSimulated")}</p> : null;
}

function Answers({ report, measure }: { report: Report; measure: Measure }) {
  if (report.models.length + report.spending.length === 0 && !report.other_regions) return <Empty text="planNothing" />;
  const short = shortModels(report);
  return (
    <div class="planning">
      <Simulated {...report} />
      <Period {...report} />
      <Summary {...report} />
      <Panel title="planHowMuch">
        <UseOverTime report={report} measure={measure} />
      </Panel>
      <Panel title="planShort" tools={<small>{t("planShortHelp")}</small>}>
        {short.map((row) => (
          <ShortageStrip report={report} row={row} name={modelOf(row)} />
        ))}
        {short.length === 0 && noShortage(report)}
      </Panel>
      <Models {...report} />
      <Spending {...report} />
      <Places report={report} measure={measure} />
      {report.other_regions && <OtherRegions rows={report.other_regions} measure={measure} />}
      <PassedRuns />
    </div>
  );
}

function periods(): string[][] {
  const latest = [1, 7, 30, 365].map((days) => [`${days}d`, t("planLast", span(days * 86_400))]);
  const thisMonth = new Date().toLocaleDateString("sv"); // Swedish dates are those of ISO 8601
  return [...latest, ...monthsUpTo(thisMonth).slice(0, 37)];
}

export function Planning() {
  const [since, until, measure] = [filter("since", "30d"), filter("until"), filter("in", "pflops")];
  const query = queryOf({ since: since.value || "30d", until: until.value });
  const answer = useReport(query);
  const endOf = (period: string) => (period.endsWith("d") ? "" : period);
  const choose = (period: string) => {
    since.set(period);
    filter("until").set(endOf(period));
  };
  const dayOf = ({ value, set }: typeof since) => ({ value: value.length === 10 ? value : "", set });
  const saveCsv = () => download(`capacity/history?${query}&format=csv`, `capacity-${since.value}.csv`).catch(reportError);
  return (
    <>
      <div class="row filters unprinted">
        <Choice label="planPeriod" value={until.value === endOf(since.value) ? since.value : ""} set={choose} options={periods()} />
        <Field label="planFrom" type="date" {...dayOf(since)} />
        <Field label="planUntil" type="date" {...dayOf(until)} />
        <Choice label="planMeasure" {...measure} options={[["pflops", "PFLOPS"], ["cards", t("planCards")]]} />
        <button onClick={saveCsv}>{t("statementCsv")}</button>
        <button onClick={() => print()}>{t("statementPrint")}</button>
      </div>
      {answer.value ? (
        <Answers report={answer.value} measure={measure.value === "cards" ? "cards" : "pflops"} />
      ) : (
        <Pending answer={answer} />
      )}
    </>
  );
}
