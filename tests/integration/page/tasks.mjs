// A company's data sets and templates. test_tasks_page.py describes the sites and the folder in $WORLD.
import assert from "node:assert/strict";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { api, confirm, fill, follow, inspect, open, page, press, run, sees, world } from "../support/browser.mjs";

// The line between the browser and nginx. Beyond `limit` bytes it cuts each request that carries files.
const line = { sent: 0, limit: 0, bodyMax: Infinity };
const server = createServer({ noDelay: true }, (near) => {
  const far = connect({ port: world.proxy, host: "127.0.0.1", noDelay: true });
  const cut = () => [near, far].forEach((end) => end.destroy());
  let length = 0;
  near.on("data", (data) => {
    const head = data.toString("latin1", 0, 2000);
    if (/^[A-Z]+ \/portal/.test(head)) length = Number(head.match(/^PUT.*?content-length: (\d+)/is)?.[1] ?? 0);
    if (length > line.bodyMax || (length > 30_000 && line.sent > line.limit)) cut();
    else if (length > 0) line.sent += data.length;
  });
  near.on("error", cut).pipe(far).on("error", cut).pipe(near);
}).listen(0, "127.0.0.1");
await once(server, "listening");

async function breaksAt(share) {
  line.limit = share * world.bytes;
  await page.waitForFunction((least) => document.querySelector(".upload progress")?.position > least, share - 0.15, { polling: 200 });
  await sees("The connection is broken");
}

const choose = (label, files) => page.getByLabel(label).setInputFiles(files);
const price = (pattern) => sees(pattern, ".checkout");

await run({
  async "a member chooses a folder, and a wrong name is explained"() {
    await open(`http://127.0.0.1:${server.address().port}/portal/#/datasets`);
    await page.getByLabel("Token").fill(world.token);
    await press("Sign in");
    page.on("dialog", (leaving) => leaving.accept());
    await choose("Choose a folder", world.folder);
    assert.equal(await page.getByLabel("Name of the data set").inputValue(), "my-scans");
    await fill("Name of the data set", "扫描");
    await press("Upload");
    await sees("Use up to 63", "[role=alert]");
    await fill("Name of the data set", "scans");
    await press("Upload");
  },
  async "the upload goes on after a broken connection and a killed daemon"() {
    await breaksAt(0.25);
    await inspect("upload-en");
    await breaksAt(0.5);
    process.kill(world.home, "SIGKILL");
    await breaksAt(0.75);
  },
  async "after a reload only the rest is sent"() {
    await page.reload();
    await sees("scans is unfinished");
    await inspect("upload-unfinished-en");
    line.limit = Infinity;
    await choose("Choose it again", world.folder);
    await press("Upload");
    await sees("scans", "td");
    console.log(`sent ${(line.sent / world.bytes).toFixed(3)} times the folder`);
    assert.ok(line.sent < 1.02 * world.bytes + (12 << 20));
  },
  async "a folder beyond the quota is refused before it is sent"() {
    await choose("Choose single files", `${world.folder}/large`);
    await press("Upload");
    await sees("and there is room for", "[role=alert]");
    await press("Back");
  },
  async "the form shows price and balance, warns, and keeps its values through a reload"() {
    await follow("Choose a task");
    await sees("6.80 CNY an hour", ".templates");
    await page.getByRole("link", { name: "Checksum" }).click();
    await price(/at most3.40 CNY.*balance10.00 CNY/);
    await fill("Note", "--all");
    await fill("Time limit", "2小时");
    await price(/13.60 CNY.*does not cover/); // Chromium reloads the old address if the new one is only moments old
    await page.reload();
    await price(/13.60 CNY.*does not cover/);
    await press("Submit");
    await sees("Note: must not begin with", "[role=alert]");
    await inspect("template-en");
  },
  async "the job reads the same bytes at another site, and leads back to its form"() {
    await fill("Note", "$(echo a); b");
    await fill("Time limit", "");
    await price("3.40 CNY");
    await press("Submit");
    await sees(world.checksum, ".log");
    await sees("$(echo a); b", ".log");
    await follow("Again with a change");
    assert.equal(await page.getByLabel("Note").inputValue(), "$(echo a); b");
  },
  async "a file that changes is named as the cause, and a stricter proxy gets smaller parts"() {
    const file = `${world.folder}/../table.csv`;
    writeFileSync(file, "1".repeat(900_000));
    await follow("Data sets");
    await choose("Choose single files", file);
    await sees("Files: 1,");
    writeFileSync(file, "2".repeat(800_000));
    await press("Upload");
    await sees("A file has changed", "[role=alert]");
    await press("Back");
    line.bodyMax = 300_000;
    await choose("Choose single files", file);
    await press("Upload");
    await sees("The data set table is ready");
  },
  async "the form for a script offers data sets too"() {
    await follow("New job");
    await page.getByRole("combobox", { name: "Data sets" }).selectOption("table");
    await sees("$HANSA_DATASET_TABLE");
    await fill("What to run", "wc -c <$HANSA_DATASET_TABLE/table.csv");
    await price(/at most0.10 CNY.*balance/);
    await press("Submit");
    await sees("800000", ".log");
  },
  async "a data set is removed after a question"() {
    await follow("Data sets");
    await page.getByRole("row", { name: "table" }).getByRole("button").click();
    await page.getByRole("dialog").getByRole("button", { name: "Remove" }).click();
    await page.getByRole("row", { name: "table" }).waitFor({ state: "detached" });
    await confirm("Remove");
    await sees("There is no data set yet");
    assert.deepEqual((await api("datasets")).datasets, []);
  },
});
