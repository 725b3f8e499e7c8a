// An operator and a company at the screens of organisations. test_organisations.py starts the platform.
import assert from "node:assert/strict";
import { api, confirm, fill, follow, inspect, open, page, press, run, sees, world } from "../support/browser.mjs";

const name = "<b>Silk</b> 丝绸";
const shownLink = () => page.locator(".secret input").first().inputValue();
const registered = async () => (await api("organisations")).organisations.find((each) => each.name === name);

async function openAsOperator() {
  await open(`http://127.0.0.1:${world.port}/#/organisations`);
  await page.getByLabel("Token").fill(world.token);
  await page.keyboard.press("Enter");
  await sees("Organisations", "h1");
}

await run({
  async "a newcomer registers with the operator's link"() {
    await openAsOperator();
    await confirm("Invite an organisation", { Name: "Ana" });
    await open(await shownLink());
    await fill("Your name", "Ana");
    await press("Accept the invitation");
    await fill("Name of the organisation", name);
    await fill("Phone or email", " ");
    await press("Send the registration");
    await sees("Phone or email", "[role=alert]");
    await inspect("org-register");
    await fill("Phone or email", "office@example.org");
    await press("Send the registration");
    await sees("waits for the operator");
  },
  async "a rejected registration is sent again, and approved"() {
    await api(`organisations/${(await registered()).id}/reject`, { reason: "the number is missing" });
    await sees("the number is missing");
    await inspect("org-rejected");
    await press("Change");
    await fill("Registry number", "91320509");
    await press("Send the registration");
    await sees("waits for the operator");
    await api(`organisations/${(await registered()).id}/approve`, {});
    await sees("Jobs", "nav");
  },
  async "the administrator invites a member, sees her job by her name, and removes her"() {
    await follow("My organisation");
    await confirm("Invite a member", { Name: "Mei" });
    const secret = (await shownLink()).split("/").pop();
    await inspect("org-mine");
    const { token } = await api("sign-in/link", { secret });
    await api("jobs", { script: "#!/bin/sh\n", held: true }, token);
    await follow("Jobs");
    await sees("Mei", "td");
    await follow("My organisation");
    await confirm("Remove");
    await page.getByRole("cell", { name: "Mei" }).first().waitFor({ state: "hidden" });
    await assert.rejects(api("me", null, token));
    await confirm("Leave");
    await sees("needs an administrator", "dialog");
  },
  async "the operator suspends and resumes, in Chinese"() {
    await openAsOperator();
    await press("中文");
    await sees("企业管理", "h1");
    await inspect("org-list");
    await follow(name);
    await sees(name, "h2");
    await confirm("停用", { 原因: "欠费" });
    await sees("欠费", "dd");
    await sees("登录与令牌", "h2");
    await inspect("org-suspended");
    await confirm("恢复");
    await sees("已通过", "dd");
  },
});
