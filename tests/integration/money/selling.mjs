// The operator sets selling prices on the page. test_selling.py describes the sites in $WORLD.
import assert from "node:assert/strict";
import { api, confirm, examine, inspect, navigate, open, page, press, run, sees, world } from "../support/browser.mjs";

await run({
  async "the operator sets a margin, a price and a discount"() {
    await open(`http://127.0.0.1:${world.port}/#/selling`);
    await page.getByLabel("Token").fill(world.token);
    await press("Sign in");
    await navigate("Selling prices");
    await confirm("Change", { "Margin on": "12.5", "Storage, a": "0.004", "Free storage": "100" });
    await sees("0.004 CNY");
    await confirm("Set a price", { Model: "A100", "Price of": "9.8" });
    await sees("9.80 CNY");
    await confirm("Give a discount", { Discount: "3.75" });
    await sees("3.75");
    const { margin, prices, free_gib } = await api("selling");
    assert.deepEqual([margin, prices, free_gib], ["12.50", { a100: "9.80" }, "100.00"]);
  },
  async "a list without a margin says that other models are not sold"() {
    await confirm("Change", { "Margin on": "" });
    await sees("other models are not sold");
    await examine("selling-prices");
    await confirm("Remove", {}, page.getByRole("row", { name: "a100" }));
    await page.getByText("other models are not sold").waitFor({ state: "hidden" });
  },
  async "earnings show sales, purchases and margin"() {
    await navigate("Earnings");
    await sees(/Sales.*Purchases.*Margin.*Buyer/);
    await inspect("selling-earnings");
  },
  async "the operator corrects a customer's tax number"() {
    await navigate("Organisations");
    await page.getByRole("link", { name: "Buyer" }).click();
    await confirm("Correct the tax number", { "Registry number": "91320594MA00000H3Z" });
    await sees("91320594MA00000H3Z");
  },
});
