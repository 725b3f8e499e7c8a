// The steps of test_downloads.py in Chromium.
import assert from "node:assert/strict";
import { arrive, examine, follow, open, page, run, sees, world } from "../support/browser.mjs";

const site = `http://127.0.0.1:${world.proxy}/portal`;

// The page opens these links in another tab.
async function visit(name) {
  const address = await page.getByRole("link", { name, exact: true }).evaluate((link) => link.href);
  assert.equal((await page.goto(address)).status(), 200);
}

async function find(typed, marked = typed) {
  await page.getByRole("searchbox").fill(typed);
  await sees(marked, ".found mark");
}

await run({
  "the page links to the downloads, which name the site's address": async () => {
    await open(`${site}/`);
    await visit("Command and Python client");
    await sees(`${site}/downloads/hansa.tar.gz`, "pre");
    await examine("downloads");
  },
  "a part of a word leads to its page": async () => {
    await page.goto(`${site}/manual`);
    await find("ＣＬＯＮＥ_config", "CLONE_CONFIG");
    await page.keyboard.press("Enter");
    await sees("Object stores", "article h1");
    await examine("manual-en");
  },
  "a Chinese reader comes from the page on a phone, and finds two signs within a sentence": async () => {
    await arrive(`${site}/`, "phone", "zh-CN");
    await visit("使用手册");
    await examine("manual-zh");
    await find("余额");
    await examine("manual-search-zh");
    await page.keyboard.press("Enter");
    await page.waitForURL(/manual\/zh\/.*#/);
    await sees("余额", "article");
    await follow("English");
    await sees("Hansa manual", "header");
  },
  "two Chinese words are found without a space between them": async () => {
    await page.goto(`${site}/manual/zh/`);
    await find("GPU价格", "GPU");
    await find("余额发票", "余额");
    await find("显卡价格", "显卡");
  },
  "the words that readers search for lead to the page about them": async () => {
    const pages = {
      显卡: "zh/companies/gpus",
      笔记本: "zh/companies/machines",
      工作区: "zh/users/workspaces",
      失败: "zh/users/job-failed",
      credentials: "users/credentials",
      spot: "users/reclaimable",
      timeout: "users/job-failed",
    };
    for (const [word, name] of Object.entries(pages)) {
      await page.goto(`${site}/manual/${name.startsWith("zh/") ? "zh/" : ""}`);
      await find(word);
      assert.equal((await page.locator(".found a").first().getAttribute("href")).split("#")[0], `${site}/manual/${name}.html`);
    }
  },
  "a Chinese question finds its page, also if the manual lacks some of its words": async () => {
    const questions = [
      ["如何登录", "登录", "sign-in"],
      ["怎么充值？", "充值", "balance"],
      ["笔记本打不开", "笔记本", "machines"],
    ];
    for (const [question, marked, name] of questions) {
      await page.goto(`${site}/manual/zh/`);
      await find(question, marked);
      assert.match(await page.locator(".found a").first().getAttribute("href"), new RegExp(`/zh/companies/${name}.html`));
    }
  },
  "the search also works from a disk": async () => {
    await open(`file://${world.programs}/public/manual/index.html`);
    await find("rclone");
  },
});
