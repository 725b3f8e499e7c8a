// A user and an operator at the web page. test_page.py starts the sites.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import http from "node:http";
import { createRequire } from "node:module";

const world = JSON.parse(process.env.WORLD);
const require = createRequire(`${world.build}/web/`);
const browser = await require("playwright-core").chromium.launch({ executablePath: world.chromium });
const faults = [];
const markup = "<img src=x onerror=alert(1)>";
const desk = { width: 1280, height: 800 };
let page;

// Serves the site below /portal/ only.
const proxy = http.createServer((request, response) => {
  if (!request.url.startsWith("/portal/")) return response.writeHead(404).end();
  const target = {
    host: "127.0.0.1",
    port: world.port,
    path: request.url.slice(7),
    method: request.method,
    headers: request.headers,
  };
  const pass = (answer) => answer.pipe(response.writeHead(answer.statusCode, answer.headers));
  request.pipe(http.request(target, pass).on("error", () => response.destroy()));
});
await new Promise((done) => proxy.listen(0, "127.0.0.1", done));

async function open(address) {
  page = await browser.newPage({ viewport: desk, locale: "en-GB" });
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

const press = (name) => page.getByRole("button", { name, exact: true }).click();
const follow = (name) => page.getByRole("link", { name, exact: true }).first().click();
const fill = (name, text) => page.getByRole("textbox", { name }).fill(text);
const sees = (text, where = "main") => page.locator(where, { hasText: text }).first().waitFor();

// Light on a desk, dark on a phone.
async function inspect(name) {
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

async function inspectEveryScreen(language) {
  for (const link of await page.locator("header nav a").all()) {
    await link.click();
    await sees(await link.textContent(), "h1");
    await inspect(`${(await link.getAttribute("href")).slice(2)}-${language}`);
  }
}

const steps = {
  async "a user signs in with a token, behind a path of a proxy"() {
    await open(`http://127.0.0.1:${proxy.address().port}/portal/`);
    await page.getByLabel("Token").fill("wrong");
    await page.keyboard.press("Enter");
    await sees("this token is not known");
    await inspect("sign-in");
    await page.getByLabel("Token").fill(` ${world.token} `);
    await page.keyboard.press("Enter");
    await sees("My jobs", "h1");
  },
  async "the form shows where, when and at what price"() {
    await follow("New job");
    await fill(
      "What to run",
      `echo '${markup}'\nuntil [ -e ${world.witness}/go ]; do sleep 0.1; done\ntr a-z A-Z < data.txt > result.txt; echo all-done\n`,
    );
    await page
      .getByLabel("Add files")
      .setInputFiles({ name: "data.txt", mimeType: "text/plain", buffer: Buffer.from("silk") });
    await fill("Image", "127.0.0.1:1/app");
    await sees("this site does not fetch 127.0.0.1:1/app");
    await fill("Image", "");
    await page.getByLabel("Accelerators").fill("8");
    await sees(/taihu 太湖.*54\.40/, "tr");
    await inspect("form");
  },
  async "the job moves to another site, and its log is shown as text"() {
    await press("Submit");
    await sees("Running", "h2");
    await sees("taihu", ".phases");
    await sees("Cost so far");
    await sees(markup, "pre");
    await inspect("running");
  },
  async "the same job with a change says why it waits"() {
    await follow("Again with a change");
    await sees("data.txt (4 B)");
    await page.getByText("More", { exact: true }).click();
    await fill("Name", markup);
    await press("Submit");
    await sees(markup, "h2");
    await sees("Expected start");
    await inspect("waiting");
  },
  async "holding is undone, and cancelling asks first"() {
    await press("Hold");
    await sees("Held", ".outlook");
    await press("Undo");
    await sees("Released: 1");
    await press("Cancel");
    await inspect("guard");
    await press("Cancel (1)");
    await sees("Cancelled", "h2");
    await press("Close");
  },
  async "the log grows, a notice comes, and the result is downloaded"() {
    await follow("My jobs");
    await inspect("mine");
    await follow("wujiang-1");
    await sees(markup, "pre");
    writeFileSync(`${world.witness}/go`, "");
    await sees("all-done", "pre");
    const [download] = await Promise.all([page.waitForEvent("download"), press("result.txt")]);
    assert.equal(readFileSync(await download.path(), "utf8"), "SILK");
    assert.match(await page.evaluate(() => window.notice), /wujiang-1 has ended/);
    await press("中文");
    await sees("已完成", "h2");
    await inspect("ended-zh");
  },
  async "a script in GBK is readable, and keeps its bytes through a change"() {
    const api = async (path, body) => {
      const ask = { method: body ? "POST" : "GET", headers: { Authorization: `Bearer ${world.token}` } };
      return (await fetch(`http://127.0.0.1:${world.port}/v1/${path}`, { ...ask, body: JSON.stringify(body) })).json();
    };
    const line = "echo \xd1\xb5\xc1\xb7\n";
    const { id, number } = await api("jobs", { script_base64: btoa(`#!/bin/sh\n${line}`) });
    await page.evaluate((job) => (location.hash = `#/jobs/${job}`), id);
    await press("English");
    await follow("Again with a change");
    await sees("It is shown as GBK");
    assert.equal(await page.getByLabel("What to run").inputValue(), "echo 训练\n");
    await fill("What to run", "echo 训练\necho more\n");
    await press("Submit");
    await sees("more", "pre");
    assert.ok(atob((await api(`jobs/${number + 1}/source`)).script_base64).endsWith(`${line}echo more\n`));
  },
  async "an operator comes from hansa web and reads every screen"() {
    await open(world.operator);
    await sees("This site is well");
    assert.doesNotMatch(page.url(), /code/);
    await inspectEveryScreen("en");
    await follow("Trust and policy");
    await press("Check taihu");
    await sees("OK, round trip");
    await press("Try a guest's job");
    await sees("allowed", "td");
  },
  async "the operator creates a budget, tops it up, and sees what the user's job cost"() {
    await follow("Money");
    await sees(/wujiang-1mei.*taihu/, "tr");
    await fill("Name", "vision");
    await fill("Members", "ana，li");
    await press("Create a budget");
    await fill("Amount", "1200.5");
    await fill("Reference", "PO-7");
    await press("Top up");
    await sees(/vision.*1,200\.50.*ana, li/, "tr");
  },
  async "a thousand sites are shown page by page, and found by name"() {
    await page.route("**/v1/sites", async (route) => {
      const { sites } = await (await route.fetch()).json();
      const more = Array.from({ length: 998 }, (_, n) => ({ ...sites[1], site: `made-up-${n}` }));
      await route.fulfill({ json: { sites: [...sites, ...more] } });
    });
    await follow("Sites");
    await page.reload();
    await sees("of 1,000");
    const begun = Date.now();
    await page.getByLabel("Find a site").fill("made-up-997");
    await sees("made-up-997", "tr");
    console.log(`  found in ${Date.now() - begun} ms; layout shift ${await page.evaluate(() => window.shift)}`);
    await page.unrouteAll({ behavior: "wait" });
    await page.reload();
  },
  async "a lost site is shown, also in Chinese"() {
    process.kill(world.away, "SIGKILL");
    await follow("Overview");
    await sees(/taihu.*Not connected/, "tr");
    await press("中文");
    await sees("本站连不上任何其他站点");
    await inspectEveryScreen("zh");
  },
  async "without its own site the page says how old it is"() {
    await press("English");
    await follow("Sites");
    await sees("taihu", "tr");
    process.kill(world.home, "SIGKILL");
    await sees("You see it as of");
    await sees("taihu", "tr");
    await inspect("lost");
  },
};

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
