// A company starts a service from a template, gives it a key, resizes it and stops it.
import assert from "node:assert/strict";
import { api, confirm, examine, fill, follow, inspect, navigate, open, page, press, run, sees, world } from "../support/browser.mjs";

const row = () => page.getByRole("region", { name: "shop" });
const valueOf = (label) => row().getByRole("textbox", { name: label }).inputValue();
let ask;

await run({
  async "the form shows the cost of a day, and leads to the service"() {
    await open(`http://127.0.0.1:${world.port}/`);
    await page.evaluate((token) => localStorage.setItem("token /", token), world.token);
    await page.goto(`http://127.0.0.1:${world.port}/#/platform/serve-model`);
    await page.reload();
    await fill("Name of the service", "shop");
    await sees(/A day costs about\D*36/);
    await examine("service-form");
    await press("Submit");
    await sees("2 / 2");
  },
  async "a new key opens the address that the page shows"() {
    await confirm("Create a key", { Name: "first customer" });
    const [address, key] = [await valueOf("Address"), await valueOf("New key")];
    ask = async () => (await fetch(address, { headers: { Authorization: `Bearer ${key}` } })).status;
    assert.equal(await ask(), 200);
    assert.ok((await valueOf("Try it")).endsWith(`'${address}/health'`));
    await sees("Time to first byte");
    await inspect("services");
  },
  async "the company's home shows it as a service, and not among the jobs"() {
    await navigate("Home");
    await row().getByText("2 / 2").waitFor();
    await sees(/Running jobs0Waiting jobs0/, ".home");
    await sees("No job matches");
    assert.equal(await page.locator('main a[href^="#/jobs/"]').count(), 0);
    await inspect("service-home-en");
    await press("中文");
    await sees("管理服务");
    await inspect("service-home-zh");
    await press("English");
    await follow("Manage the service");
  },
  async "it is resized, its key is revoked, and it is stopped"() {
    await confirm("Resize", { Replicas: "1" });
    await sees("1 / 1");
    await confirm("Revoke");
    await sees("Nobody can use the service");
    assert.equal(await ask(), 401);
    await confirm("Stop");
    await row().waitFor({ state: "hidden" });
    assert.deepEqual((await api("services")).services, []);
  },
});
