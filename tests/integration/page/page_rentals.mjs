// An operator's rentals at the web page. test_page.py has made the other site's offer.
import { confirm, examine, follow, open, page, run, sees, world } from "../support/browser.mjs";

await run({
  async "an offer is accepted, and shows its price and its use"() {
    await open(world.operator);
    await follow("Rentals");
    await confirm("Accept");
    await sees(/taihu-r1.*(Confirmed|Active).*34,560.*0%/, "tr");
  },
  async "an own offer is made and withdrawn"() {
    await confirm("Offer nodes", { Price: "0.5" });
    await sees(/wujiang-r1.*Offered/, "tr");
    await examine("rentals");
    await confirm("End", {}, page.locator("tr", { hasText: "wujiang-r1" }));
    await sees(/wujiang-r1.*Withdrawn/, "tr");
  },
});
