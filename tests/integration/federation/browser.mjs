// What the steps in page.mjs do with Chromium. test_page.py describes the sites in $WORLD.
import { createRequire } from "node:module";

export const world = JSON.parse(process.env.WORLD);
const require = createRequire(`${world.build}/web/`);
const browser = await require("playwright-core").chromium.launch({ executablePath: world.chromium });
const faults = [];
const desk = { width: 1280, height: 800 };
export let page;

export async function open(address) {
  await page?.context().close();
  const context = await browser.newContext({ viewport: desk, locale: "en-GB", reducedMotion: "reduce" });
  page = await context.newPage();
  page.setDefaultTimeout(world.deadline);
  page.on("pageerror", (error) => faults.push(error.message));
  page.on("console", (line) => line.text().includes("Content Security") && faults.push(line.text()));
  await page.addInitScript(() => {
    window.shift = 0;
    const add = (list) => list.getEntries().forEach((each) => (window.shift += each.hadRecentInput ? 0 : each.value));
    new PerformanceObserver(add).observe({ type: "layout-shift" });
    window.Notification = class {
      static permission = "granted";
      constructor(text) {
        window.notice = text;
      }
    };
  });
  await page.goto(address);
}

export const press = (name) => page.getByRole("button", { name, exact: true }).click();
export const follow = (name) => page.getByRole("link", { name, exact: true }).first().click();
export const fill = (name, text) => page.getByRole("textbox", { name }).fill(text);
export const sees = (text, where = "main") => page.locator(where, { hasText: text }).first().waitFor();

// Presses a button that asks first, fills the fields by their labels, and agrees.
export async function confirm(name, fields = {}) {
  await press(name);
  const dialog = page.getByRole("dialog");
  for (const [label, text] of Object.entries(fields)) await dialog.getByLabel(label).first().fill(text);
  await dialog.getByRole("button", { name, exact: true }).click();
}

export async function downloaded(name) {
  const [download] = await Promise.all([page.waitForEvent("download"), press(name)]);
  return download.path();
}

export async function api(path, body, token = world.token) {
  const ask = { method: body ? "POST" : "GET", headers: { Authorization: `Bearer ${token}` } };
  const answer = await fetch(`http://127.0.0.1:${world.port}/v1/${path}`, { ...ask, body: JSON.stringify(body) });
  if (!answer.ok) throw new Error(`${path}: ${await answer.text()}`);
  return answer.json();
}

// Submits a job through the API, and shows it.
export async function show(commands, fields = {}) {
  const job = await api("jobs", { script: `#!/bin/sh\n${commands}\n`, ...fields });
  await page.evaluate((id) => (location.hash = `#/jobs/${id}`), job.id);
  await sees(job.id, "h1");
  return job;
}

// Light on a desk, dark on a phone.
export async function inspect(name) {
  await page
    .getByText(/Loading…|加载中/)
    .first()
    .waitFor({ state: "hidden" });
  await page.evaluate(require("axe-core").source);
  for (const [device, size] of [
    ["phone", { width: 360, height: 740 }],
    ["desk", desk],
  ]) {
    await page.setViewportSize(size);
    await page.evaluate((dark) => document.documentElement.classList.toggle("dark", dark), device === "phone");
    const { violations } = await page.evaluate(() => window.axe.run({ preload: false }));
    faults.push(...violations.map((each) => `${name}, ${device}: ${each.id} at ${each.nodes[0].html}`));
    if (await page.evaluate(() => document.documentElement.scrollWidth > innerWidth))
      faults.push(`${name}, ${device}: too wide`);
    await page.screenshot({
      path: `${world.build}/screenshots/${name}-${device}.png`,
      fullPage: true,
      caret: "initial",
    });
  }
}

export async function inspectEveryScreen(language) {
  for (const link of await page.locator("header nav a").all()) {
    await link.click();
    await sees(await link.textContent(), "h1");
    await inspect(`${(await link.getAttribute("href")).slice(2)}-${language}`);
  }
}

// Each step goes on from the one before. Ends the process.
export async function run(steps) {
  try {
    for (const [sentence, step] of Object.entries(steps)) {
      console.log(sentence);
      await step();
    }
  } catch (error) {
    faults.push(error.stack, await page.locator("body").innerText());
  }
  await browser.close();
  console.log(faults.join("\n"));
  process.exit(faults.length > 0 ? 1 : 0);
}
