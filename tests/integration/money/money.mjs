// Money on the page. test_vouchers.py describes the sites and people in $WORLD.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { api, confirm, downloaded, follow, inspect, open, page, press, run, sees, world } from "../support/browser.mjs";

async function visit(token, screen, port = world.port) {
  const ask = { method: "POST", headers: { Authorization: `Bearer ${token}` } };
  const { code } = await (await fetch(`http://127.0.0.1:${port}/v1/sessions/codes`, ask)).json();
  await open(`http://127.0.0.1:${port}/#code=${code}`);
  await follow(screen);
}

const agree = (name) => page.getByRole("dialog").getByRole("button", { name, exact: true }).click();
const openBill = () =>
  page
    .getByRole("link", { name: /^taihu-wujiang/ })
    .last()
    .click();

async function closeAndSign() {
  await press("Close bills");
  await page.getByLabel("Up to").selectOption("now");
  await agree("Close bills");
  await confirm("Sign");
  await page.getByRole("button", { name: "Sign", exact: true }).first().waitFor({ state: "detached" });
}

await run({
  async "the operator enters a payment, which counts once, and trusts a city"() {
    await visit(world.chief, "Top-ups");
    for (const answer of ["Recorded.", "recorded before"]) {
      await confirm("Top up", { Amount: "１，２００ 元", Reference: "bank 7" });
      await sees(answer, "body");
    }
    await sees(/湖畔机器人.*1,200\.00/, "tr");
    await inspect("money-funds");
    await follow("Vouchers");
    await confirm("Add a city", { Name: "苏州市", "Public key": world.key });
    await sees(/苏州市.*Valid/, "tr");
  },
  async "the administrator adds the voucher, and gives a member a budget"() {
    await visit(world.boss, "Balance");
    await press("中文");
    await press("添加算力券");
    await page.getByLabel("选择文件").setInputFiles(world.voucher);
    await agree("添加算力券");
    await sees("33.33%", "tr");
    await press("创建预算");
    await page.getByLabel("名称").fill("视觉");
    await page.getByLabel("李梅").check();
    await inspect("money-new-budget");
    await agree("创建预算");
    await confirm("划拨", { 金额: "1300" });
    await sees("只有 1200.00 元", "dialog");
    await page.getByLabel("金额").fill("900");
    await agree("划拨");
    await sees(/视觉.*900\.00.*李梅/, "tr");
    await inspect("money-balance");
  },
  async "the statement shows both parts of the member's job, also on paper and as CSV"() {
    await follow("对账单");
    const where = { placement: { sites: ["taihu"] }, resources: { time_limit_s: 60 } };
    await api("jobs", { script: "#!/bin/sh\nsleep 0.3\n", name: "训练", ...where });
    await sees(/wujiang-1.*李梅视觉taihu/, "tr");
    const [charge] = (await api("charges")).charges;
    const [whole, voucher] = [charge.booked, charge.voucher_part].map((sum) => Math.round(Math.round(sum * 1e6) / 1e4));
    await sees([voucher, whole - voucher].map((cents) => `${(cents / 100).toFixed(2)} 元`).join(""), "tr");
    await inspect("money-statement");
    assert.ok(readFileSync(await downloaded("下载 CSV"), "utf8").includes(charge.own_part));
    await page.pdf({ path: `${world.build}/screenshots/money-statement.pdf`, format: "A4" });
    await page.emulateMedia({ media: "print" });
    assert.equal(await page.getByRole("button").count(), 0);
  },
  async "the host closes, signs and corrects its bill, records a payment, and sees what it earned"() {
    await visit(world.host, "Bills", world.hostPort);
    await closeAndSign();
    await openBill();
    await confirm("Correct", { Amount: "-0.5", Reason: "slow node" });
    await confirm("Record a payment", { Reference: "transfer 9" });
    await sees("Unpaid0.00");
    await follow("Bills");
    await closeAndSign();
    await inspect("money-bills");
    await follow("Earnings and usage");
    await sees(/wujiang1.*CNY/, "tr");
    await inspect("money-earnings");
  },
  async "the platform objects and signs, and the city accepts the files from its page"() {
    await visit(world.chief, "Bills");
    await openBill();
    await confirm("Object", { Reason: "too slow" });
    await sees("Charge 1: too slow");
    await inspect("money-bill");
    await confirm("Sign");
    await sees("taihu, wujiang");
    const bill = await downloaded("Export with signatures");
    await follow("Bills");
    await confirm("Sign");
    await sees(/-0\.50.*taihu, wujiang/, "tr");
    await follow("Vouchers");
    const [claim] = await Promise.all([page.waitForEvent("download"), confirm("Export the claim")]);
    const words = ["voucher", "verify", await claim.path(), "--city", world.key, "--bill", bill];
    assert.match(String(execFileSync(`${world.build}/bin/hansa`, words)), /claimed lines in it: 1/);
    await inspect("money-vouchers");
  },
  async "the operator stops trusting the city, and withdraws its voucher"() {
    await confirm("Stop trusting");
    await sees(/33\.33%.*City not trusted/, "tr");
    await confirm("Withdraw");
    await sees("Withdrawn", "tr");
  },
});
