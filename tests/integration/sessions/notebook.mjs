// A person of a company works in a notebook, stops it, and goes on at another owner's site.
import assert from "node:assert/strict";
import { api, confirm, examine, navigate, open, page, press, run, sees, show, world } from "../support/browser.mjs";

let job, tab;

async function openTab(port) {
  const [opened] = await Promise.all([page.context().waitForEvent("page"), press(`Open ${port}`)]);
  opened.setDefaultTimeout(world.deadline);
  return opened;
}

// In a new notebook. Returns what the cell printed.
async function runCell(code) {
  const files = await openTab("notebook");
  await files.locator("#new-dropdown-button").click();
  [tab] = await Promise.all([files.waitForEvent("popup"), files.locator("#kernel-python3 a").click()]);
  tab.setDefaultTimeout(world.deadline);
  await tab.locator(".kernel_idle_icon").waitFor();
  await tab.locator(".CodeMirror").click();
  await tab.keyboard.insertText(code);
  await tab.keyboard.press("Shift+Enter");
  return (await tab.locator(".output_subarea").innerText()).trim();
}

// Runs in the page of one job. Returns what it could read.
async function whatItReads({ notebook, kernel, site }) {
  const fetched = (url) => fetch(url, { credentials: "include" }).then((answer) => answer.text(), () => "");
  const socket = new WebSocket(`${notebook.replace("http", "ws")}/api/kernels/${kernel}/channels`);
  const script = Object.assign(document.createElement("script"), { src: `${notebook}/custom/custom.js` });
  const worked = (thing, event) =>
    new Promise((done) => Object.assign(thing, { [event]: () => done(event), onerror: () => done("") }));
  const all = [worked(socket, "onopen"), worked(document.body.appendChild(script), "onload")];
  all.push(fetched(`${notebook}/api/contents`), fetched(`${site}v1/me`));
  return [...(await Promise.all(all)), ...Object.keys(localStorage), document.cookie, opener ? "opener" : ""].join("");
}

await run({
  async "the template's job has a button that opens Jupyter, and a cell runs"() {
    await open(world.url);
    await page.evaluate((token) => localStorage.setItem("token /", token), world.token);
    await page.reload();
    await page.getByRole("link", { name: "Jupyter notebook" }).click();
    await sees("You pay only", ".checkout");
    await press("Submit");
    await sees(/Stops after 30/);
    await examine("notebook-job");
    job = await api(`jobs/${await page.locator("h1").innerText()}`);
    assert.equal(await runCell("open('result', 'w').write(str(6 * 7))"), "2");
  },
  async "the page of another job reads neither the sign-in nor the notebook"() {
    await show("exec python3 -m http.server -b 127.0.0.1 $HANSA_PORT_WEB", { passed_through: { port: "web" } });
    const other = await openTab("web");
    await other.getByRole("heading", { name: "Directory listing" }).waitFor();
    const kernel = await tab.evaluate(() => window.Jupyter.notebook.kernel.id);
    const addresses = { notebook: new URL(tab.url()).origin, kernel, site: world.url };
    assert.equal(await other.evaluate(whatItReads, addresses), "");
    assert.match(await tab.evaluate(whatItReads, addresses), /onopenonload.*"result"/);
  },
  async "without a wildcard name, the page shows the line of hansa forward"() {
    const json = { ports: ["notebook"], in_browser: false, idle_s: 0 };
    await page.route(`**/jobs/${job.id}/ports`, (route) => route.fulfill({ json }));
    await page.goto(`${world.url}#/jobs/${job.id}`);
    await sees(`hansa forward ${job.id} notebook`);
  },
  async "after a stop, a session at another owner's site finds the file"() {
    await confirm("Cancel job");
    const sites = job.host === "kunshan" ? "wujiang" : "kunshan";
    const next = await api("templates/notebook/jobs", { options: { sites } });
    await page.goto(`${world.url}#/jobs/${next.id}`);
    await sees(next.id, "h1");
    assert.equal(await runCell("import os; print(os.environ['HANSA_SITE'] + open('result').read())"), `${sites}42`);
    await navigate("Data sets");
    await sees(next.id, "tr");
    await examine("notebook-workspaces");
  },
});
