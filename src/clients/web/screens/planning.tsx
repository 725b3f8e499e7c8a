// For a city's planner: what the federation has, how much was used, what was short, and what it cost.
import { download, report as reportError } from "../api";
import { grouped, sum } from "../capacity";
import { costsOf, endsOf, figure, mainRow, type Measure, modelOf, percent, type Report, type Row, shortageText, unitsOf, useReport, zoneName } from "../capacity_report";
import { Choice, Empty, Field, Figure, Panel, Pending, Table } from "../parts";
import { filter, queryOf } from "../parts/filters";
import { monthsUpTo } from "../parts/money";
import { ShortageStrip, SupplyChart } from "../parts/timeline";
import { state } from "../state";
import { cost, listed, regionName, siteName, span, t } from "../text";
import { PassedRuns } from "./centres";
import { Comparison } from "./planning_comparison";

function sizeOf(row: Row, measure: Measure): string {
  return measure === "pflops" && row.pflops && row.model !== "cpu" ? `${figure(row.pflops)} PFLOPS` : unitsOf(row.model, row.units);
}

// The total spending, as one sum for each currency.
function costOf(spending: Report["spending"]): string {
  return listed(Object.entries(costsOf({ spending })).map(([currency, all]) => cost(String(all), currency))) || "–";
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

function Summary({ report, showsWest }: { report: Report; showsWest: boolean }) {
  const total = mainRow(report);
  const isOfCores = total.model === "cpu";
  const [shortest] = shortModels(report);
  const withoutSpeed = sum(report.sites, (row) => (row.model === "cpu" || row.pflops ? 0 : row.units));
  return (
    <dl class="cards">
      <Figure label="planCapacity">
        {isOfCores ? sizeOf(total, "cards") : `${figure(total.pflops)} PFLOPS`} {!isOfCores && <small>{sizeOf(total, "cards")}</small>}
        {withoutSpeed > 0 && <small>{t("planWithoutSpeed", figure(withoutSpeed))}</small>}
      </Figure>
      <Figure label={isOfCores ? "busyCores" : "planCardsUsed"}>
        {percent(total.utilisation)} <small>{t(isOfCores ? "planCoreHours" : "planCardHours", figure(total.used_unit_hours))}</small>
        {total.unknown > 0 && <small>{t("labelled", t("loadUnknown"), unitsOf(total.model, total.unknown))}</small>}
      </Figure>
      <Figure label="planShortest">
        {shortest ? modelOf(shortest) : noShortage(report)}
        <small>{shortest && shortageText(shortest.model, shortest)}</small>
      </Figure>
      <Figure label="cost">
        {costOf(report.spending)}
        <small>{showsWest && report.west_share !== null && t("planWestShare", percent(report.west_share))}</small>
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
            {regionName(region) || t("anyRegion")}
            <small>{listed(owned(report.regions).filter((row) => row.region === region).map(size))}</small>
          </h3>
          {rows.map((row) => (
            <div>
              <strong>{siteName(row.site)}</strong>
              <small>{modelOf(row)}</small>
              <small>{sizeOf(row, measure)}</small>
              <Use {...row} />
              {row.seen < mainRow(report).seen - 0.01 && <small>{t("planSeen", percent(row.seen))}</small>}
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
        cells={(row) => [regionName(row.region) || "–", modelOf(row), sizeOf(row, measure), listPrice(row), <Use {...row} />]}
      />
    </Panel>
  );
}

function Spending({ spending, showsWest }: { spending: Report["spending"]; showsWest: boolean }) {
  const hours = (rows: typeof spending) => sum(rows, (row) => row.unit_hours);
  return (
    <Panel title={showsWest ? "planCost" : "planCostOfRegion"} tools={<small>{t("planCostHelp")}</small>}>
      <Table
        whole
        heads={["model", "unitHours", ...(showsWest ? ["planWest" as const] : []), "cost"]}
        rows={grouped(spending, modelOf)}
        cells={([model, rows]) => [
          model,
          figure(hours(rows)),
          ...(showsWest ? [percent(hours(rows.filter((row) => row.is_west)) / (hours(rows) || 1))] : []),
          costOf(rows),
        ]}
      />
    </Panel>
  );
}

function regionWithPath(region: string): string {
  return regionName(region) === region ? region : t("withRemark", regionName(region), region);
}

// Names the site, the choice and the period of the report, so that a printed copy can be identified.
function Period({ report, asked }: { report: Report; asked: URLSearchParams }) {
  const [region, model] = [asked.get("region"), asked.get("model")];
  const parts = [
    state.front?.name ?? siteName(state.me!.site),
    region && regionWithPath(region),
    model && modelOf({ model }),
    t("planMeans", ...endsOf(report, report.from_ms, report.until_ms), zoneName(report.utc_offset_minutes)),
    t("planSeen", percent(mainRow(report).seen)),
  ];
  return <p class="faint">{parts.filter(Boolean).join(" · ")}</p>;
}

export function Simulated({ simulated }: Report) {
  return simulated ? <p class="band warning">{t("planSimulated")}</p> : null;
}

function Answers({ report, measure, asked }: { report: Report; measure: Measure; asked: URLSearchParams }) {
  if (report.models.length + report.spending.length === 0 && !report.other_regions)
    return <Empty text={report.model_choices.length > 0 ? "planNothingChosen" : "planNothing"} />;
  const zone = report.utc_offset_minutes;
  const showsWest = !asked.has("region"); // "0% went west" would be true of any city in the east
  const short = shortModels(report);
  return (
    <div class="planning">
      <Simulated {...report} />
      <Period report={report} asked={asked} />
      <Summary report={report} showsWest={showsWest} />
      <Panel title="planHowMuch" tools={<small>{t("timesIn", zoneName(zone))}</small>}>
        <SupplyChart report={report} zone={zone} measure={measure} />
      </Panel>
      <Panel title="planShort" tools={<small>{t(asked.has("region") ? "planShortInRegion" : "planShortHelp")}</small>}>
        {short.map((row) => (
          <ShortageStrip report={report} row={row} />
        ))}
        {short.length === 0 && noShortage(report)}
      </Panel>
      <Comparison report={report} measure={measure} />
      <Models {...report} />
      <Spending spending={report.spending} showsWest={showsWest} />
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

// The first and the last day of a month or of a day. An age such as "30d" has neither.
function daysOf(end: string): string[] {
  const [year, month, day] = end.split("-").map(Number);
  if (!month) return ["", ""];
  return day ? [end, end] : [`${end}-01`, `${end}-${new Date(year, month, 0).getDate()}`];
}

// A choice from the address stays in the list, even if this period has nothing of it.
function optionsOf(all: string, known: string[] = [], chosen: string, nameOf: (key: string) => string): string[][] {
  return [["", all], ...[...new Set([...known, chosen])].filter(Boolean).map((key) => [key, nameOf(key)])];
}

export function Planning() {
  const [since, until, measure] = [filter("since", "30d"), filter("until"), filter("in", "pflops")];
  const [region, model] = [filter("region"), filter("model")];
  const query = queryOf({ since: since.value || (until.value ? "" : "30d"), until: until.value, region: region.value, model: model.value });
  const answer = useReport(query);
  const regions = optionsOf(t("planAllRegions"), answer.value?.region_choices, region.value, regionWithPath);
  const models = optionsOf(t("planAllModels"), answer.value?.model_choices, model.value, (key) => modelOf({ model: key }));
  const fileName = ["capacity", since.value, ...region.value.split("/"), model.value].filter(Boolean).join("-");
  const endOf = (period: string) => (period.endsWith("d") ? "" : period);
  const choose = (period: string) => {
    since.set(period);
    filter("until").set(endOf(period));
  };
  // Without a first day, the period is the 30 days that end with the last day.
  const chooseLastDay = (day: string) => {
    if (since.value.endsWith("d")) since.set("");
    filter("until").set(day);
  };
  const saveCsv = () => download(`capacity/history?${query}&format=csv`, `${fileName}.csv`).catch(reportError);
  return (
    <>
      <div class="row filters many unprinted">
        <Choice label="region" {...region} options={regions} />
        <Choice label="model" {...model} options={models} />
        <Choice label="planPeriod" value={until.value === endOf(since.value) ? since.value : ""} set={choose} options={periods()} />
        <Choice label="planMeasure" {...measure} options={[["pflops", "PFLOPS"], ["cards", t("planCards")]]} />
        <Field label="planFrom" type="date" {...since} value={daysOf(since.value)[0]} />
        <Field label="planUntil" type="date" set={chooseLastDay} value={daysOf(until.value)[1]} />
        <button onClick={saveCsv} disabled={Boolean(answer.error)}>{t("statementCsv")}</button>
        <button onClick={() => print()}>{t("statementPrint")}</button>
      </div>
      {answer.value ? (
        <Answers
          report={answer.value}
          measure={measure.value === "cards" ? "cards" : "pflops"}
          asked={new URLSearchParams(answer.key!.split("?")[1])}
        />
      ) : (
        <Pending answer={answer} />
      )}
    </>
  );
}
