// A reclaimable job on the page. test_lending.py describes the sites in $WORLD.
import assert from "node:assert/strict";
import { confirm, fill, follow, open, page, press, run, sees, world } from "../support/browser.mjs";

await run({
  async "the form has the lower price and its terms"() {
    await open(`http://127.0.0.1:${world.port}/#/new`);
    await page.getByLabel("Token").fill(world.token);
    await press("Sign in");
    await fill("What to run", "sleep 600");
    await page.getByLabel("Reclaimable").selectOption("2m", { force: true });
    await sees(/at most2\.00 CNY.*notice 2/, "section:not(.stale) .checkout");
  },
  async "the job shows them, and keeps its wish when it is changed"() {
    await press("Submit");
    await page.waitForURL(/#.jobs./);
    await sees(/notice 2.*least run/);
    await follow("Again with a change");
    assert.equal(await page.getByLabel("Reclaimable").inputValue(), "120s");
  },
  async "the operator takes the pool back"() {
    await page.evaluate(() => (location.hash = "#/sites/wujiang"));
    await confirm("Take back");
    await sees("Jobs that leave: 1", "body");
  },
});
