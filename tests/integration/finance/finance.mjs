// Top-ups, papers and lending on the page. test_finance.py describes the sites and people in $WORLD.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { arrive, confirm, downloaded, examine, open, page, press, run, sees, world } from "../support/browser.mjs";

async function visit(token, port, device, locale) {
  const ask = { method: "POST", headers: { Authorization: `Bearer ${token}` } };
  const { code } = await (await fetch(`http://127.0.0.1:${port}/v1/sessions/codes`, ask)).json();
  await page?.context().close();
  await arrive(`http://127.0.0.1:${port}/#code=${code}`, device, locale);
  await page.locator("header nav a").first().waitFor({ state: "attached" });
}

const go = (screen) => page.evaluate((path) => (location.hash = `#/${path}`), screen);
const attendTo = (text) => page.locator("li", { hasText: text }).getByRole("link").click();
const pdf = (name) => page.pdf({ path: `${world.build}/screenshots/finance-${name}.pdf`, format: "A4" });

await run({
  async "a company sees the bank account on its phone, and requests a top-up"() {
    await visit(world.token, world.port, "phone", "zh-CN");
    await go("balance");
    await sees(world.owners.wujiang.bank_account);
    await confirm("申请充值", { 金额: "5000" });
    await sees(/待确认到账.*T1.*5,000.00/, "tr");
    await examine("finance-top-up");
  },
  async "its statement shows all sums without scrolling"() {
    await go("statement");
    await sees("不是税务发票");
    const { y, height } = await page.locator(".sums").last().boundingBox();
    assert(y + height < page.viewportSize().height);
    assert(y < (await page.getByRole("button", { name: "打印" }).boundingBox()).y);
    await examine("finance-statement");
    await pdf("page-statement");
  },
  async "the operator finds the request among the things to do, and books it"() {
    await visit(world.chief, world.port, "desk", "en-GB");
    await attendTo("announced top-ups");
    await sees("Requested top-ups");
    await examine("finance-requests");
    await confirm("Money has arrived");
    await page.getByText("Requested top-ups").waitFor({ state: "detached" });
  },
  async "the host finds its unsigned bill there, and prints it"() {
    await visit(world.host, world.hostPort, "desk", "en-GB");
    await attendTo("is unsigned");
    await sees(world.owners.taihu.bank_account);
    await page.evaluate(() => void (window.print = () => (document.body.dataset.printed = "yes")));
    await press("Print");
    await page.locator("[data-printed]").waitFor();
    await examine("finance-bill");
    await pdf("page-bill");
  },
  async "it sees whether lending pays, also in Excel"() {
    await go("lending");
    await sees(/^wujiang2/, "tr");
    await examine("finance-lending");
    assert.match(readFileSync(await downloaded("Download CSV"), "utf8"), /^\ufeffmonth,pool,.*\n.*,cpu,/);
  },
  async "the command's papers have their sums on the first sheet"() {
    await open("about:blank");
    for (const [name, html] of Object.entries(world.papers)) {
      await page.setContent(html);
      const { y, height } = await page.locator(".pools").boundingBox();
      assert(y + height < ((297 - 2 * 16) / 25.4) * 96, name);
      await pdf(name);
    }
  },
});
