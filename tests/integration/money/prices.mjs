// The price beside the button, and "Again with a change". test_prices.py describes the sites in $WORLD.
import assert from "node:assert/strict";
import { api, fill, follow, inspect, open, page, press, run, sees, world } from "../support/browser.mjs";

const shows = (text) => sees(text, "section:not(.stale) .checkout");
const go = (address) => page.evaluate((hash) => (location.hash = hash), address);
const stateOf = async (job) => (await api(`jobs/${job.id}`)).state;

async function submit(limit) {
  await press("Submit");
  await page.waitForURL(/#.jobs./);
  const job = await api(page.url().split("#/")[1]);
  assert.equal(job.request.max_run_cost, limit);
  return job;
}

async function setPrice(price) {
  const ask = { method: "PUT", headers: { Authorization: `Bearer ${world.operator}` }, body: JSON.stringify({ price }) };
  assert.ok((await fetch(`http://127.0.0.1:${world.port}/v1/prices/cpu`, ask)).ok);
}

let first;

await run({
  async "a script's price is rounded up, and limits each run"() {
    await open(`http://127.0.0.1:${world.port}/#/new`);
    await page.getByLabel("Token").fill(world.token);
    await press("Sign in");
    await fill("What to run", "true");
    await shows(/at most5\.01 CNY.*limited to 5\.01 CNY/);
    first = await submit("5.01");
  },
  async "a changed job has its own price, and replaces its waiting original"() {
    await follow("Again with a change");
    await fill("Time limit", "2h");
    const second = await submit("10.01");
    assert.equal(await stateOf(first), "CANCELLED");
    first = second;
  },
  async "the user keeps the original, and each task of an array may go to the dearest site"() {
    await follow("Again with a change");
    await page.getByLabel("still waits").uncheck();
    await fill("Script", "#!/bin/sh\n#HANSA --time 1h\n#HANSA --array 1-3\ntrue\n");
    await shows(/at most27\.00 CNY.*task is limited to 9\.00 CNY/);
    await submit("9.00");
    assert.equal(await stateOf(first), "PENDING");
  },
  async "an image from an archive stays the same"() {
    await go(`#/new?again=${world.withArchive}`);
    await sees("Image of the first job: Tools.tar");
    await shows("5.01");
    await inspect("again");
    assert.deepEqual((await submit("5.01")).request.volumes, (await api(`jobs/${world.withArchive}`)).request.volumes);
  },
  async "a template's price that has risen is shown before the job is sent"() {
    await go("#/platform/nothing");
    await shows("5.01");
    const held = [];
    await page.route(/test_only/, (question) => held.push(question));
    await setPrice(6);
    await press("Submit");
    await page.unrouteAll();
    await Promise.allSettled(held.map((question) => question.continue()));
    await sees("The price has risen");
    await shows("limited to 6.12 CNY");
    first = await submit("6.12");
  },
  async "a template's job replaces its original too, and a price of zero is a limit"() {
    await api(`jobs/${first.id}/hold`, {});
    await setPrice(0);
    await follow("Again with a change");
    await fill("Name", "second");
    await shows("limited to 0.00 CNY");
    await submit("0.00");
    assert.equal(await stateOf(first), "CANCELLED");
  },
  async "a template's job keeps the preference and the price, and is tied to no site"() {
    for (const [wish, prefer] of Object.entries({ Cheapest: "cheapest", Nearest: "local" })) {
      await go("#/platform/nothing");
      await page.getByRole("button", { name: wish }).click();
      await shows("limited to 0.00 CNY");
      const [sent] = await Promise.all([page.waitForRequest(/nothing.jobs$/), submit("0.00")]);
      assert.deepEqual(sent.postDataJSON().options, { prefer, name: "Nothing", account: "", time: "" });
    }
  },
});
