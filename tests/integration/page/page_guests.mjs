// An operator and a guest at the web page. test_page.py starts the sites and the job.
import assert from "node:assert/strict";
import { confirm, examine, follow, open, page, press, run, sees, world } from "../support/browser.mjs";

await run({
  async "a ban names the guests that would go on, and leads to their list"() {
    await open(world.operator);
    await follow("Jobs");
    await sees(/Running.*accelerators: 8/, "tr");
    await examine("jobs-with-guest");
    await follow("Sites");
    await follow("taihu");
    await press("Ban");
    await page.getByRole("link", { name: "Guests still here: 1" }).click();
    await sees(/Running.*accelerators: 8/, "tr");
  },
  async "a guest shows its size, is cancelled with a reason, and stays in the list"() {
    await follow(world.job);
    await sees("Accelerators8", ".facts");
    await press("Cancel job");
    await sees("You forfeit the charge", "dialog");
    const box = await page.getByRole("dialog").boundingBox();
    assert.ok(Math.abs(2 * box.x + box.width - page.viewportSize().width) < 20, "the dialog is in the middle");
    await examine("cancel-guest");
    await page.keyboard.press("Escape");
    await confirm("Cancel job", { Reason: "a fan fails" });
    await sees("Cancelled", "h2");
    await page.goBack();
    await sees(/Cancelled.*a fan fails/, "tr");
    await examine("guests");
  },
});
