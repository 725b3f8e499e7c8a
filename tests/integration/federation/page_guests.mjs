// An operator and a guest at the web page. test_page.py starts the sites and the job.
import { confirm, examine, follow, open, page, press, run, sees, world } from "./browser.mjs";

await run({
  async "a ban names the guests that would go on, and leads to their list"() {
    await open(world.operator);
    await follow("Sites");
    await follow("taihu");
    await press("Ban");
    await page.getByRole("link", { name: "Guests still here: 1" }).click();
    await sees(/Running.*cores: 2/, "tr");
  },
  async "a guest shows its size, is cancelled with a reason, and stays in the list"() {
    await follow(world.job);
    await sees("CPU cores2", ".facts");
    await confirm("Cancel job", { Reason: "a fan fails" });
    await sees("Cancelled", "h2");
    await page.goBack();
    await sees(/Cancelled.*a fan fails/, "tr");
    await examine("guests");
  },
});
