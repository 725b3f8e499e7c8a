// One company at a desk and then another on a phone, each with the platform's operator, all in Chinese.
// The city and the hosts' owners use the command and the API.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { json } from "node:stream/consumers";
import { api, arrive, confirm, downloaded, examine, fill, follow, navigate } from "../support/browser.mjs";
import { page, press, run, sees, world } from "../support/browser.mjs";
import { ownWay } from "./own_way.mjs";

const cents = (text) => Math.round(Number(text.replace(/[^\d.-]/g, "")) * 100);
const figure = async (label) => cents(await page.locator(`dt:text-is("${label}") + dd`).first().innerText());
const rowOf = (name) => page.getByRole("row", { name });

function city(...words) {
  const env = { HANSA_SOCKET: `${world.folder}/no-daemon` };
  return execFileSync(`${world.build}/bin/hansa`, ["voucher", ...words], { env, encoding: "utf8" });
}

async function atHost(site, method, path, body) {
  const asked = request({ socketPath: world.sockets[site], method, path: `/v1/${path}` }).end(JSON.stringify(body));
  const [answer] = await once(asked, "response");
  assert.ok(answer.statusCode < 300, `${method} ${path} at ${site}: ${answer.statusCode}`);
  return json(answer);
}

// At real prices a run of seconds costs less than a cent, and any sums would agree.
async function changePrices(method, body) {
  for (const site of ["huqiu", "sjtu", "kunshan"])
    for (const { pool } of (await atHost(site, "GET", "prices")).pools)
      await atHost(site, method, `prices/${pool}`, body);
}

function joining(company, look) {
  return {
    async "the front page is small, and names only the sites that consent"() {
      company.turn = await arrive(world.url, company.device, "zh-CN");
      await sees(/NVIDIA A100虎丘.*元\/卡时/, "tr");
      await sees("platform@example.org");
      await sees("在线算力中心4");
      assert.doesNotMatch(await page.content(), /sjtu|交大|交通大学/);
      const sizes = await page.evaluate(() => performance.getEntries().map((each) => each.transferSize ?? 0));
      const size = sizes.reduce((all, each) => all + each);
      console.log(`  first view: ${size} bytes`);
      assert.ok(size > 10_000 && size < 135_000);
      await look("front");
    },
    async "the operator signs in, and makes a link of invitation"() {
      company.turnToOperator = await arrive(world.url, company.device, "zh-CN");
      await follow("登录");
      await page.getByLabel("令牌").fill(world.operator_token);
      await look("sign-in");
      await press("登录");
      await navigate("企业管理");
      await confirm("邀请企业");
      company.link = await page.getByLabel("邀请链接").inputValue();
    },
    async "the company registers"() {
      await company.turn().goto(company.link);
      await fill("您的姓名", company.person);
      await look("invitation");
      await press("接受邀请");
      await fill("企业名称", company.name);
      await fill("联系电话或邮箱", "office@example.org");
      await look("register");
      await press("提交申请");
      await sees("正在等待平台运营方审核");
      company.token = await page.evaluate(() => localStorage.getItem("token /"));
      company.id = (await api("me", undefined, company.token)).organisation.id;
    },
    async "the operator is told, approves it, and enters its payment"() {
      company.turnToOperator();
      await navigate("总览");
      await follow("1 家企业等待审核");
      await sees(company.name, "tr");
      await look("approve");
      await confirm("通过");
      await sees(new RegExp(`${company.name}已通过`), "tr");
      await company.turn().goto(world.url);
      await follow("如何充值");
      await sees(company.id);
      company.turnToOperator();
      await navigate("充值管理");
      await confirm("充值", { 金额: "5000", 凭证号: `bank-${company.id}` }, rowOf(company.name));
      await sees(new RegExp(`${company.name}.*5,000.00`), "tr");
      await look("top-up");
    },
    async "the city signs a voucher, and the company adds it"() {
      const file = `${world.folder}/voucher.json`;
      const terms =
        `--city 苏州市 --org ${company.id} --percent ${company.percent} --cap 10000 --until 2099-12 --currency CNY`.split(
          " ",
        );
      writeFileSync(file, city("sign", "--key", world.city_key, "--origin", world.origin_key, ...terms));
      company.turn();
      await press("添加算力券");
      await page.getByLabel("选择文件").setInputFiles(file);
      await page.getByRole("dialog").getByRole("button", { name: "添加算力券" }).click();
      await sees(`${company.percent}%`, "tr");
      await look("balance");
    },
  };
}

function computing(company, look) {
  return {
    async "a folder becomes a data set"() {
      await navigate("数据集");
      await page.getByLabel("选择目录").setInputFiles(world.sample);
      await fill("数据集名称", company.dataset);
      await press("开始上传");
      await sees(company.dataset, "td");
      await look("upload");
    },
    async "the template's form shows price, voucher and balance"() {
      await page.locator(".brand").click();
      await sees("元", ".templates");
      await look("tasks");
      await changePrices("PUT", { price: 7777.7 });
      await page.getByRole("link", { name: "训练分类模型" }).click();
      await page.getByLabel("训练轮数").fill("8");
      await fill("时限", "半小时");
      await sees(/3,888\.85 元.*算力券.*5,000\.00 元/, ".checkout");
      assert.equal((await figure("算力券最多抵扣")) + (await figure("最多自付")), 388_885);
      await look("form");
      await press("提交");
    },
    async "it runs at another owner's site, and the model comes back"() {
      await sees("已完成", "h2");
      await sees("accuracy", ".log");
      assert.match(readFileSync(await downloaded("model.json"), "utf8"), /roughness_um/);
      company.job = await api(`jobs/${await page.locator("h1").innerText()}`, undefined, company.token);
      await look("result");
      await changePrices("DELETE");
    },
  };
}

function paying(company, look) {
  return {
    async "both owners sign the bill, and the operator exports the claim"() {
      const { host } = company.job;
      [company.bill] = (await atHost(host, "POST", "bills", { until_ms: Date.now() })).bills;
      assert.notEqual(company.bill.host_owner.legal_name, company.bill.origin_owner.legal_name);
      await atHost(host, "POST", `bills/${company.bill.id}/sign`);
      company.turnToOperator();
      await navigate("账单");
      await confirm("签署");
      await rowOf(company.bill.id).getByText("、").waitFor();
      await look("bill");
      await navigate("算力券");
      const [claim] = await Promise.all([
        page.waitForEvent("download"),
        confirm("导出兑付申请", {}, rowOf(company.name)),
      ]);
      company.claim = await claim.path();
      await look("claim");
    },
    async "the statement, the host's bill and the claim that the city verifies add up to the cent"() {
      company.turn();
      await navigate("对账单");
      await sees(company.job.id, "tr");
      await look("statement");
      const [total, voucher, own, closing] = await Promise.all(
        ["费用合计", "算力券抵扣", "企业自付", "期末余额"].map(figure),
      );
      const rounding = (await page.getByText("舍入尾差").count()) && (await figure("舍入尾差"));
      assert.ok(Math.abs(rounding) <= 1);
      const [{ key }] = (await api("vouchers", undefined, world.operator_token)).cities;
      const verdict = city("verify", company.claim, "--city", key, "--host", company.bill.host_owner.key);
      const [billed, claimed] = [company.bill.total, verdict.match(/valid: total (\S+) CNY/)[1]].map(cents);
      console.log(`  in cents: bill ${billed} = claim ${claimed} + own part ${own}`);
      assert.deepEqual([total, voucher, own, closing], [billed, claimed, billed - claimed, 500_000 - own + rounding]);
      assert.ok(claimed > 0 && Math.abs(claimed - (billed * company.percent) / 100) <= 1);
    },
  };
}

function wayOf(company) {
  let count = 0;
  const look = (name) => examine(`way-${company.device}-${String(++count).padStart(2, "0")}-${name}`);
  const steps = [joining, computing, paying].flatMap((part) => Object.entries(part(company, look)));
  return Object.fromEntries(steps.map(([sentence, step]) => [`${company.device}: ${sentence}`, step]));
}

// Every GET of the API, with the other company's ids where it takes any. An error may repeat what was asked.
async function readsNothing(company, other) {
  const ids = { jobs: other.job.id, organisations: other.id, bills: other.bill.id, budgets: `${other.id}:main` };
  for (const [pattern, { get }] of Object.entries((await api("openapi.json")).paths)) {
    if (!get || ["/v1/events", "/v1/openapi.json"].includes(pattern)) continue;
    const id = pattern.includes("{") && ids[pattern.split("/")[2]];
    const address = new URL(`${pattern.replace(/\{\w+\}/, id || "1")}?history=all`, world.url);
    const answer = await fetch(address, { headers: { Authorization: `Bearer ${company.token}` } });
    const text = await answer.text();
    if (id) assert.ok(answer.status >= 400, pattern);
    assert.doesNotMatch(id ? text.replaceAll(id, "") : text, tracesOf(other), pattern);
  }
}

const tracesOf = ({ id, name, person, dataset, job }) =>
  new RegExp([id, name, person, dataset, `${job.id}\\b`].join("|"));
const first = { device: "desk", name: "示例精密机械", person: "机械管理员", dataset: "gear-wheels", percent: 30 };
const second = { device: "phone", name: "示例丝绸", person: "丝绸管理员", dataset: "silk-threads", percent: 20 };

await run({
  ...wayOf(first),
  ...wayOf(second),
  async "neither company sees anything of the other"() {
    await readsNothing(first, second);
    await readsNothing(second, first);
    for (const name of await page.locator("header nav a").allTextContents()) {
      await navigate(name);
      await examine(`way-second-${page.url().split("#/")[1]}`);
      assert.doesNotMatch(await page.content(), tracesOf(first));
    }
    await page.goto(`${world.url}#/jobs/${first.job.id}`);
    await sees(first.job.id, "[role=alert]");
  },
  ...ownWay,
});
