// Signing in and out in Chromium, for test_sign_in.py, test_passwords.py and test_oidc.py.
import assert from "node:assert/strict";
import { api, confirm, fill, follow, inspect, open, page, press, run, sees, world } from "./browser.mjs";

const portal = `http://127.0.0.1:${world.proxy}/portal/`;
let token, secondTab;

async function makeToken(field, text) {
  await press("Create a token");
  await fill(field, text);
  await page.getByRole("dialog").getByRole("button", { name: "Create a token" }).click();
  return page.getByRole("textbox", { name: "New token" }).inputValue();
}

async function signInWith(secret) {
  await page.getByLabel("Token", { exact: true }).fill(secret);
  await press("Sign in");
}

const link = {
  async "a link of invitation signs in"() {
    await open(world.link);
    await sees("Silk <b>Works invites you");
    await fill("Your name", "Bo Chen");
    await inspect("join");
    await press("Accept the invitation");
    await follow("My account");
  },
  async "a second tab is signed in, asks before it takes a code, and outlasts a used one"() {
    secondTab = await page.context().newPage();
    let question;
    secondTab.on("dialog", (dialog) => (question = dialog.message()) && dialog.accept());
    await secondTab.goto(`http://127.0.0.1:${world.port}/#code=code_used`);
    await secondTab.getByRole("button", { name: "Sign out" }).waitFor();
    assert.match(question, /replaces your present sign-in/);
  },
  async "a person makes a token, and a link for another device"() {
    token = await makeToken("Name", "nightly");
    await press("Add a device");
    const code = (await page.getByLabel("Open this link there").inputValue()).split("=")[1];
    await api("sessions", { device: "Safari, iPhone" }, code);
    await press("中文");
    await sees("iPhone");
    await inspect("own-tokens-zh");
    await press("English");
  },
  async "signing out reaches the other tab, and the token signs in again"() {
    await confirm("Sign out");
    await secondTab.getByRole("button", { name: "Sign in" }).waitFor();
    await secondTab.close();
    await signInWith(token);
    await sees("nightly");
    await confirm("Sign out");
  },
  async "an operator makes a token, and revokes it after a question"() {
    await signInWith(world.token);
    await follow("Tokens");
    token = await makeToken("User", "screen");
    await page.getByRole("row", { name: "screen" }).getByRole("button").click();
    assert.equal((await api("me", undefined, token)).user, "screen");
    await page.getByRole("dialog").getByRole("button", { name: "Revoke" }).click();
    await sees("Revoked.");
    await assert.rejects(api("me", undefined, token));
  },
};

const provider = {
  async "a return with another state signs nobody in"() {
    await open(portal);
    await press("Sign in with City Account");
    await page.getByPlaceholder("Enter any login").waitFor();
    await page.goto(`${portal}?code=1&state=2`);
    await sees("did not begin in this tab");
    await inspect("sign-in-provider");
  },
  async "a link of invitation leads through the provider and back"() {
    await page.goto(`${portal}#/join/${world.secret}`);
    await sees("Browsers invites you");
    await press("Sign in with City Account");
    await page.getByPlaceholder("Enter any login").fill("dai");
    await page.getByPlaceholder("and password").fill("any");
    await press("Sign-in");
    await press("Continue");
    await sees("signed in as dai 王");
    await press("Accept the invitation");
    await follow("Jobs");
    assert.equal(page.url(), `${portal}#/jobs`);
  },
  async "after signing out the provider asks again, and the person may cancel"() {
    await press("Sign out");
    await press("Sign in with City Account");
    await page.getByPlaceholder("Enter any login").waitFor();
    await follow("[ Cancel ]");
    await sees("cancelled or declined");
  },
};

async function type(fields) {
  for (const [name, text] of Object.entries(fields)) await page.locator(`input[name=${name}]`).fill(text);
}

const twice = (text) => ({ password: text, repeated: text });
const email = "lan@example.org";

const password = {
  async "a visitor applies from the front page"() {
    await open(`http://127.0.0.1:${world.port}/`);
    await sees("Apply to join");
    await inspect("front-apply");
    await follow("Apply to join");
    await type({ organisation: "Tea Works", name: "Lan", email, password: "green tea leaves", repeated: "green tea loaves" });
    await press("Send the registration");
    await sees("passwords differ");
    await inspect("apply");
    await type(twice("green tea leaves"));
    await press("Send the registration");
    await sees("Tea Works");
  },
  async "she returns in a new browser, and changes her password"() {
    await open(`http://127.0.0.1:${world.port}/#/sign-in`);
    await type({ email, password: "green tea" });
    await press("Sign in");
    await sees("password is wrong");
    await inspect("sign-in-password");
    await type({ password: "green tea leaves" });
    await press("Sign in");
    await follow("My account");
    const next = "black tea leaves";
    await confirm("Change the password", { Current: "green tea leaves", "New password": next, Repeat: next });
    await sees("The password is set");
    await inspect("own-password");
    await api("sign-in/password", { email, password: next });
  },
  async "a password that is refused with a link can be set afterwards"() {
    await open(world.link);
    await type({ email, ...twice("white tea leaves") });
    await press("Accept the invitation");
    await sees("has an account");
    const next = "white tea leaves";
    await confirm("Set a password", { Email: "wen@example.org", "New password": next, Repeat: next });
    await sees("You sign in as wen@example.org");
  },
};

await run({ link, provider, password }[process.argv[2]]);
