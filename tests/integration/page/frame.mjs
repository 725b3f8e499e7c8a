// The steps of test_frame.py in Chromium.
import assert from "node:assert/strict";
import { confirm, examine, inspect, navigate, open, page, press, run, sees, show, world } from "../support/browser.mjs";

const laptop = { width: 1366, height: 768 - 130 }; // less the browser's bars and the task bar
const message = () => page.locator(".message");
const timersOfMessage = () => message().evaluate((each) => each.getAnimations().map((one) => one.effect.getTiming().duration));

async function assertMenuFits() {
  const summaries = await page.locator("nav summary").all();
  assert.equal(summaries.length, 3);
  for (const summary of summaries.toReversed()) {
    await summary.click();
    assert.equal(await page.locator("nav details[open]").count(), 1);
    assert.equal(await page.locator("nav").evaluate((nav) => nav.scrollHeight - nav.clientHeight), 0);
  }
}

await run({
  async "the overview has a bar for each model, the busiest first"() {
    await open(`http://127.0.0.1:${world.port}/`);
    await page.evaluate((token) => localStorage.setItem("token /", token), world.token);
    await page.reload();
    await sees(/^NVIDIA V1008 \/ 8.*Huawei Ascend 910B0 \/ 8/, ".model-bars");
    await sees(/Last 24 hoursTimes in UTC[+-]\d/, "section .heading");
    await inspect("overview-models-en");
  },
  async "each group of the menu fits a laptop's screen, in both languages"() {
    await page.setViewportSize(laptop);
    assert.ok((await page.locator("nav a").count()) >= 24);
    await assertMenuFits();
    await press("中文");
    await sees("站点管理", "nav");
    await assertMenuFits();
    await examine("menu-laptop-zh");
    await inspect("overview-models-zh");
    await press("English");
  },
  async "on a phone, unfolding a group leaves the menu open, and choosing a screen closes it"() {
    await page.setViewportSize({ width: 360, height: 740 });
    await page.locator(".menu").click();
    await page.locator("nav summary", { hasText: "Business" }).click();
    await examine("menu-phone-en");
    await page.locator("nav").getByRole("link", { name: "Money" }).click();
    await page.locator("nav").waitFor({ state: "hidden" });
    await page.setViewportSize(laptop);
  },
  async "a screen that is reached by its address unfolds its group"() {
    await page.evaluate(() => (location.hash = "#/datasets"));
    await page.locator("nav").getByRole("link", { name: "Data sets" }).waitFor();
    await examine("menu-laptop-en");
  },
  async "a message of success goes away by itself, but not while the pointer is on it"() {
    await navigate("Money");
    await confirm("Create a budget", { Name: "vision", Members: "ana" });
    await confirm("Top up", { Amount: "10", Reference: "PO-7" });
    await sees("Recorded", ".message");
    await message().hover();
    assert.deepEqual(await timersOfMessage(), []);
    await page.mouse.move(0, 0);
    assert.deepEqual(await timersOfMessage(), [6000]);
    await message().evaluate((each) => each.getAnimations()[0].finish());
    await message().waitFor({ state: "detached" });
  },
  async "a message with Undo stays, and so does an error"() {
    await show("true", { resources: { accelerators_per_node: 8, cores_per_node: 1, models: ["v100"] } });
    await press("Hold");
    await sees("Undo", ".message");
    assert.deepEqual(await timersOfMessage(), []);
    await page.route("**/v1/jobs/actions", (route) => route.fulfill({ status: 413, body: "" }));
    await press("Undo");
    await page.mouse.move(0, 0);
    await page.locator(".message.error .manual-link").waitFor();
    await page.evaluate(() => document.activeElement.blur());
    assert.deepEqual(await timersOfMessage(), []);
  },
  async "Undo does not follow the reader to another screen"() {
    await page.unroute("**/v1/jobs/actions");
    await press("Release");
    await sees("Undo", ".message");
    await page.goBack();
    await message().waitFor({ state: "detached" });
  },
});
