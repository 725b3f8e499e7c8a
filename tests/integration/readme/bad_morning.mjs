// What the operator of the tutorial sees on the page, in both languages.
import { readFileSync } from "node:fs";
import { arrive, examine, page, run, sees, world } from "../support/browser.mjs";

const scenes = {
  async failing(language, say) {
    await sees(say("on node 1 of the pool cpu", "资源池 cpu 的节点 1"), ".band.problem");
    await page.locator('.band.problem a[href="#/nodes"]').click();
    await sees(say("Jobs fail", "作业失败"), ".state");
    await sees("taihu-1", "td");
    await examine(`morning-nodes-${language}`);
  },
  async lost(language, say) {
    await page.locator("li", { hasText: "ops@wujiang.example" }).getByRole("link").click();
    await sees(say(/ops@wujiang.example.*Give/s, /ops@wujiang.example.*放弃/s), "ol");
    await examine(`morning-lost-${language}`);
  },
};

async function play(language, locale) {
  await arrive(`http://127.0.0.1:${world.port}/`, "desk", locale);
  await page.locator("input[type=password]").fill(readFileSync("taihu/api.token", "utf8").trim());
  await page.keyboard.press("Enter");
  await scenes[world.scene](language, (english, chinese) => (language === "zh" ? chinese : english));
}

await run({
  "in English": () => play("en", "en-GB"),
  ...(process.env.HANSA_ALL_PICTURES && { "in Chinese": () => play("zh", "zh-CN") }),
});
