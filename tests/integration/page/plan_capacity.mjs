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
    await sees("In use at all sites8 / 8");
    await sees("Waiting at all sites40 cards");
    await sees("Used:", ".timeline");
    assert.equal(await page.locator(".chart").count(), 1);
    await examine("hub");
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
  async "a broken card is not busy"() {
    const answer = await api("sites");
    Object.assign(answer.sites.find((site) => !site.self).pools[0], { units_free: 0, units_used: 2, units_unavailable: 6 });
    await page.route("**/v1/sites", (route) => route.fulfill({ json: answer }));
    await navigate("Sites");
    await page.reload();
    await sees("25%", ".ring");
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
    await sees(/In use at all sites\d \/ 8\D/, ".cards");
    await examine("centres-en");
    await navigate("Supply and demand");
    await sees(/qinghai.*1,278 PFLOPS/, "tr");
    await press("中文");
    await sees("经调度中心转交的任务");
    await examine("centres-plan-zh");
  },
});
