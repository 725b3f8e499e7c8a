// What the steps of a test do with Chromium. Its Python file describes the sites in $WORLD.
import { existsSync } from "node:fs";
import { createRequire } from "node:module";

export const world = JSON.parse(process.env.WORLD);
const require = createRequire(`${world.build}/web/`);
// Without a GPU, Chromium would draw through an emulated one, which only costs time.
const browser = await require("playwright-core").chromium.launch({ executablePath: world.chromium, args: ["--disable-gpu"] });
const faults = [];
const sizes = { phone: { width: 360, height: 740 }, desk: { width: 1280, height: 800 } };
export let page;

export async function open(address) {
  await page?.context().close();
  await arrive(address, "desk", "en-GB");
}

// One more person, with a browser of their own. Returns what turns to that person again.
export async function arrive(address, device, locale) {
  const touch = { isMobile: device === "phone", hasTouch: device === "phone" };
  const context = await browser.newContext({ viewport: sizes[device], ...touch, locale, reducedMotion: "reduce" });
  page = await context.newPage();
  page.setDefaultTimeout(world.deadline);
  page.on("pageerror", (error) => faults.push(error.message));
  page.on("console", (line) => line.text().includes("Content Security") && faults.push(line.text()));
  await page.addInitScript(() => {
    window.shift = 0;
    const add = (list) => list.getEntries().forEach((each) => (window.shift += each.hadRecentInput ? 0 : each.value));
    new PerformanceObserver(add).observe({ type: "layout-shift" });
    // A message of success fades by an animation. It is paused here, so that no step depends on how long it took.
    addEventListener("animationstart", ({ target }) => target.matches(".message") && target.getAnimations()[0]?.pause());
    window.Notification = class {
      static permission = "granted";
      constructor(text) {
        window.notice = text;
      }
    };
  });
  await page.goto(address);
  const own = page;
  return () => (page = own);
}

export const press = (name) => page.getByRole("button", { name, exact: true }).click();
export const follow = (name) => clickLink(page, { name, exact: true });
export const fill = (name, text) => page.getByRole("textbox", { name }).fill(text);
export const sees = (text, where = "main") => page.locator(where, { hasText: text }).first().waitFor();

// A link of a long menu may lie in a folded group.
async function clickLink(within, wanted) {
  const link = within.getByRole("link", wanted);
  const has = page.getByRole("link", { ...wanted, includeHidden: true });
  const folded = page.locator("header nav details:not([open])", { has }).locator("summary:visible");
  await link.or(folded).first().waitFor();
  if ((await folded.count()) > 0) await folded.first().click();
  await link.first().click();
}

// On a phone the navigation is behind a button.
export async function navigate(name) {
  await page.locator("header nav").waitFor({ state: "attached" });
  if (await page.locator(".menu").isVisible()) await page.locator(".menu").click();
  await clickLink(page.locator("header nav"), { name });
  await sees(name, "h1");
}

// Presses a button that asks first, fills the fields by their labels, and agrees.
export async function confirm(name, fields = {}, within = page) {
  await within.getByRole("button", { name, exact: true }).click();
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

// A picture needs a new frame, which headless Chromium on rare occasions never delivers. Another window size forces one.
async function photograph(name) {
  const options = { path: `${world.build}/screenshots/${name}.png`, fullPage: true, caret: "initial" };
  try {
    await page.screenshot(options);
  } catch (error) {
    if (error.name !== "TimeoutError") throw error;
    console.log(`${name}: Chromium gave no picture, and is asked once more`);
    const size = page.viewportSize();
    await page.bringToFront();
    await page.setViewportSize({ ...size, height: size.height + 1 });
    await page.setViewportSize(size);
    await page.screenshot(options);
  }
}

// Checks the screen as it is, and keeps a picture of it.
export async function examine(name) {
  await page
    .getByText(/Loading…|加载中/)
    .first()
    .waitFor({ state: "hidden" });
  if (await page.evaluate(() => !window.axe)) await page.evaluate(require("axe-core").source);
  const violations = await page.evaluate(
    async () => (await window.axe.run({ preload: false, resultTypes: ["violations"] })).violations,
  );
  faults.push(...violations.map((each) => `${name}: ${each.id} at ${each.nodes[0].html}`));
  if ((await page.evaluate(() => document.documentElement.scrollWidth)) > page.viewportSize().width)
    faults.push(`${name}: too wide`);
  for (const link of await page.locator(".manual-link").evaluateAll((all) => all.map((each) => each.getAttribute("href"))))
    if (!existsSync(`${world.build}/bin/public/${link.split("#")[0]}`)) faults.push(`${name}: no page ${link}`);
  await page.evaluate(() => scrollTo(0, 0));
  await photograph(name);
}

// Light on a desk, dark on a phone.
export async function inspect(name) {
  for (const [device, size] of Object.entries(sizes)) {
    await page.setViewportSize(size);
    await page.evaluate((dark) => document.documentElement.classList.toggle("dark", dark), device === "phone");
    await examine(`${name}-${device}`);
  }
}

export async function inspectEveryScreen(language) {
  for (const link of await page.locator("header nav a").all()) {
    if (await link.evaluate((each) => each.parentNode.matches("details:not([open])"))) await link.locator("xpath=../summary").click();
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
