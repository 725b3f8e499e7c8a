// A planner with a reader's token reads a simulated month at a hub without accelerators.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { api, downloaded, examine, inspect, navigate, open, page, press, run, sees, world } from "../support/browser.mjs";

const choose = (name, value) => page.getByRole("combobox", { name }).selectOption(value);
const print = (language) => page.pdf({ path: `${world.build}/screenshots/month-${language}.pdf`, format: "A4" });

// Whether the chart of use has this kind of area at a share of its width, just above its axis.
const isPainted = (kind, share) =>
  page.locator(`.timeline path.${kind}`).first().evaluate((path, share) => {
    const { x, width, height } = path.parentNode.firstChild.getBBox();
    return path.isPointInFill(new DOMPoint(x + share * width, height - 1));
  }, share);

await run({
  async "the hub's overview shows what is used and what waits in the federation"() {
    await open(`http://127.0.0.1:${world.port}/`);
    await page.evaluate((token) => localStorage.setItem("token /", token), world.token);
    await page.reload();
    await sees(/In use at all sitesNVIDIA A1008 \/ 8.*40 waiting/, "section");
    await sees("Waiting at all sites40 cards");
    await sees("Used:", ".timeline");
    assert.equal(await page.locator(".chart").count(), 1);
    await examine("hub");
  },
  async "its chart is in the reader's time zone, as its events are, and names that zone"() {
    const emulation = await page.context().newCDPSession(page);
    await emulation.send("Emulation.setTimezoneOverride", { timezoneId: "Asia/Kolkata" });
    const [from_ms, until_ms] = ["00:00", "03:00"].map((time) => Date.parse(`2026-12-01T${time}Z`));
    const json = { ...(await api("capacity/history?since=24h")), from_ms, until_ms, utc_offset_minutes: 480 };
    await page.route("**/v1/capacity/history*", (route) => route.fulfill({ json }));
    await page.reload();
    await sees("Times in UTC+5:30", "section .heading");
    await sees("05:30", ".time-tick");
    assert.equal(await page.locator(".time-tick").last().textContent(), "08:30");
    await page.unroute("**/v1/capacity/history*");
  },
  async "one screen has the API's figures, and says that they are simulated"() {
    await navigate("Supply and demand");
    const { total } = await api("capacity/history?since=30d");
    await sees("simulated, not measured", ".planning .band");
    await sees(`${Math.round(total.units).toLocaleString("en")} cards`, ".cards");
    await sees(/H800 short for \d/, ".timeline");
    await sees(/CNY\d+% of the work went west/, ".cards");
    assert.equal(await page.locator(".places progress").count(), world.sites);
    await examine("month-en");
  },
  async "it prints in both languages, fits a phone, and exports CSV"() {
    await print("en");
    assert.match(readFileSync(await downloaded("Download CSV"), "utf8"), /^\uFEFF\w.*nvidia-h800/s);
    await press("中文");
    await sees("模拟数据");
    await print("zh");
    await inspect("month-zh");
    await press("English");
  },
  async "the headline, the chart, the shortages and the CSV follow the chosen region and model"() {
    await choose("Region", { label: "Suzhou (cn/east/suzhou)" });
    await choose("Model", { label: "NVIDIA H800" });
    await page.reload();
    const { total, models } = await api("capacity/history?since=30d&region=cn/east/suzhou&model=nvidia-h800");
    await sees("Suzhou (cn/east/suzhou) · NVIDIA H800 · Means", ".planning p");
    await sees(`PFLOPS ${total.units} cards`, ".cards");
    await sees(`Capacity: ${total.pflops.toFixed(total.pflops < 100 ? 1 : 0).replace(/\.0$/, "")}`, ".timeline");
    await sees(`${models[0].peak_missing} cards missing at the peak`, ".timeline");
    assert.equal(await page.locator(".timeline").count(), 2);
    assert.doesNotMatch(await page.locator(".planning").innerText(), /west/);
    assert.deepEqual(await page.locator(".places h3").evaluateAll((all) => all.map((each) => each.firstChild.data)), ["Suzhou"]);
    const table = readFileSync(await downloaded("Download CSV"), "utf8");
    assert.match(table, /cn\/east\/suzhou,nvidia-h800/);
    assert.doesNotMatch(table, /a100|gansu|shanghai/);
    await choose("Region", "cn/west/gansu");
    await sees("Nothing was recorded for this region and model");
    await choose("Model", "");
    await sees("Most often shortNone", ".cards");
    await choose("Region", "cn/east/suzhou");
  },
  async "a last day alone gives the 30 days up to it"() {
    await page.getByLabel("Last day").fill("2026-03-31");
    await sees("Nothing was recorded");
    await choose("Period", "30d");
  },
  async "a week is compared with the week before, but a month's cost not with that of one day"() {
    await sees("Shortages and costs are therefore not compared", ".comparison");
    await sees(/^Cost.*CNY–$/, ".comparison tr");
    await choose("Period", "7d");
    await sees(/^Cost.*CNY[+−][\d,.]+ CNY$/, ".comparison tr");
    await sees(/^Cards in use\d+%\d+%([+−]\d+ points|Unchanged)$/, ".comparison tr");
    await choose("Period", "30d");
    await sees("therefore not compared", ".comparison");
    await inspect("city-en");
    await press("中文");
    await sees("苏州（cn/east/suzhou）", ".planning p");
    await inspect("city-zh");
    await press("English");
    await choose("Region", "");
  },
  async "the address keeps the choice, and the time before the history is a gap"() {
    await choose("Period", "365d");
    await choose("Count in", "cards");
    await page.reload();
    await sees("CardsCapacity", ".timeline");
    assert.deepEqual([await isPainted("seen", 0.5), await isPainted("seen", 0.97)], [false, true]);
    await choose("Period", { index: 9 });
    await sees("Nothing was recorded");
    assert.match(page.url(), /since=(\d{4}-\d\d)&until=\1/);
  },
  async "the cards of older sites look neither used nor idle"() {
    const report = await api("capacity/history?since=7d");
    for (const row of [report.total, ...report.total.points])
      Object.assign(row, { used: null, used_pflops: null, used_unit_hours: null, utilisation: null, unknown: row.units });
    await page.route("**/v1/capacity/history*", (route) => route.fulfill({ json: report }));
    await choose("Period", "7d");
    await sees("Cards in useUnknown", ".cards");
    assert.deepEqual([await isPainted("use", 0.5), await isPainted("supply", 0.5)], [false, false]);
  },
  async "work that waits for a model without cards, or for any model, has a row on the overview"() {
    const answer = await api("sites");
    answer.sites.find((site) => site.self).waiting = [{ model: "any", units: 3 }, { model: "nvidia-v100", units: 5 }];
    await page.route("**/v1/sites", (route) => route.fulfill({ json: answer }));
    await navigate("Overview");
    await page.reload();
    await sees("Any model3 waiting", ".model-bars > div");
    await sees("NVIDIA V1005 waiting", ".model-bars > div");
    await examine("hub-waiting");
  },
  async "a broken card is not busy"() {
    const answer = await api("sites");
    Object.assign(answer.sites.find((site) => !site.self).pools[0], { units_free: 0, units_used: 2, units_unavailable: 6 });
    await page.route("**/v1/sites", (route) => route.fulfill({ json: answer }));
    await navigate("Sites");
    await page.reload();
    await sees("25%", ".ring");
    await sees("Test region", ".legend");
    await sees("2 / 80 free6 unavailable", "td");
  },
  async "other regions are sums beside the federation's figures, with the work that went through each centre"() {
    const [answer, report] = [await api("sites"), await api("capacity/history?since=30d")];
    const member = answer.sites.find((site) => !site.self);
    const [region, model] = ["cn/west/qinghai", "nvidia-a100"];
    const pools = [{ ...member.pools[0], pool: `${region}:${model}x8`, region, units: 4096 }];
    const passed = { outward: 712, outward_open: 3, inward: 45, inward_open: 0 };
    answer.sites.push({ ...member, site: "jiangsu", title: "", is_centre: true, passed, pools });
    answer.other_regions = [{ region, model, through: ["jiangsu"], units: 4096, units_free: 96, tflops: 4096 * 312 }];
    report.other_regions = [{ ...report.regions.find((row) => row.model === model), region, units: 4096, pflops: 1278 }];
    await page.route("**/v1/sites", (route) => route.fulfill({ json: answer }));
    await page.route("**/v1/capacity/history*", (route) => route.fulfill({ json: report }));
    await navigate("Overview");
    await page.reload();
    await sees(/qinghai.*96 \/ 4,096.*jiangsu/, "tr");
    await sees(/jiangsu712 \(3\)45 \(0\)/, "tr");
    await sees(/^NVIDIA A100\d \/ 8\d free/, ".model-bars");
    await examine("centres-en");
    await navigate("Supply and demand");
    await sees(/qinghai.*1,278 PFLOPS/, "tr");
    await press("中文");
    await sees("经调度中心转交的任务");
    await examine("centres-plan-zh");
  },
});
