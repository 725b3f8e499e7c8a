// The steps of a company that uses no template: it applies, pays, and runs its own folder in its own image.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { api, arrive, confirm, downloaded, examine, fill, follow, inspect, navigate } from "../support/browser.mjs";
import { page, press, sees, world } from "../support/browser.mjs";

const name = "Lakeside Vision";
const login = { email: "mei@example.org", password: "seven quiet herons" };
const company = {};
const job = () => api(`jobs/${company.job}`, undefined, company.token);
const type = (field, text) => page.locator(`input[name=${field}]`).fill(text);
const shows = (text) => sees(text, ".order section:not(.stale)");

async function seesPicture() {
  const picture = page.getByRole("dialog").getByRole("img");
  assert.equal(await picture.evaluate((image) => image.decode().then(() => image.naturalWidth)), 480);
  assert.equal(await page.evaluate(() => window.scriptRan), undefined);
}

export const ownWay = {
  async "a newcomer applies from the front page, and the operator approves"() {
    company.turn = await arrive(world.url, "desk", "en-GB");
    await follow("Apply to join");
    const fields = { organisation: name, name: "Mei", ...login, repeated: login.password };
    for (const [field, text] of Object.entries(fields)) await type(field, text);
    await press("Send the registration");
    await sees(name, "header");
    company.token = await page.evaluate(() => localStorage.getItem("token /"));
    company.turnToOperator = await arrive(`${world.url}#/organisations`, "desk", "en-GB");
    await page.getByLabel("Token").fill(world.operator_token);
    await press("Sign in");
    await confirm("Approve");
    await sees(new RegExp(`${name}Approved`), "tr");
  },
  async "it requests a top-up, and its home leads with the balance"() {
    await company.turn().goto(world.url);
    await follow("How to top up");
    await confirm("Request a top-up", { Amount: "12" });
    await sees("Awaiting the money");
    await company.turnToOperator().goto(`${world.url}#/balance`);
    await confirm("Money has arrived");
    await sees("Recorded");
    await company.turn().goto(world.url);
    await sees(/balance12\.00 CNY.*Running jobs0.*Start a job/, ".home");
    assert.doesNotMatch(await page.content(), /PFLOPS/);
    await inspect("own-home");
  },
  async "it uploads two data sets, and reads a file in one"() {
    await navigate("Data sets");
    await page.getByLabel("Choose a folder").setInputFiles(`${world.project}/图表`);
    assert.equal(await page.getByLabel("Name of the data set").inputValue(), "");
    await press("Back");
    await page.getByLabel("Choose a folder").setInputFiles(world.project);
    await sees(/keys or caches: .*\.env/);
    await press("Close");
    await press("Back");
    for (const [dataset, folder] of Object.entries({ "line-2": `${world.sample}/line-2`, parts: world.sample })) {
      await page.getByLabel("Choose a folder").setInputFiles(folder);
      await press("Upload");
      await sees(dataset, "td");
    }
    await press("Close");
    await follow("parts");
    await follow("line-1");
    await press("View measurements.csv");
    await sees("diameter_mm", "dialog pre");
    await examine("own-dataset");
    await press("Close");
  },
  async "it picks a card, whose cores and memory cost nothing more, and a bare time asks for its unit"() {
    await navigate("Home");
    const card = page.getByRole("button", { name: "A100" }).first();
    company.rate = Number(await card.locator("b").innerText());
    company.cores = Number((await card.innerText()).match(/(\d+) vCPU/)[1]);
    await card.click();
    await page.getByLabel("Accelerators").fill("2");
    await fill("Time limit", "2");
    assert.equal(await page.getByLabel("Time limit").evaluate((input) => input.checkValidity()), false);
    await examine("own-unit");
    await press("2 hours");
    await shows(`at most${(4 * company.rate).toFixed(2)} CNY`);
  },
  async "its folder replaces one that it chose by mistake, and a single file stays"() {
    await page.getByLabel("Add a folder").setInputFiles(world.sample);
    await sees("line-1/", "[role=group]");
    await page.getByLabel("Add files").setInputFiles(`${world.sample}/line-1/measurements.csv`);
    await sees("measurements.csv", "[role=group]");
    await page.getByLabel("Add a folder").setInputFiles(world.project);
    await sees(/keys or caches: .*\.git/);
    const listed = await page.getByRole("group", { name: "Files" }).innerText();
    assert.match(listed, /measurements\.csv.*train\.sh/s);
    assert.doesNotMatch(listed, /line-1|\.git|\.env|py311/);
  },
  async "it adds both data sets, its image and a setup line"() {
    await fill("What to run", "./train.sh");
    for (const each of ["parts", "line-2"]) await page.getByRole("combobox", { name: "Data sets" }).selectOption(each);
    await sees("ask the operator to list it");
    await page.getByLabel("Upload an image").setInputFiles(world.image);
    await fill("Name of the image", "视觉");
    await press("Upload");
    await sees("Use a-z", "dialog [role=alert]");
    await examine("own-image-name");
    await fill("Name of the image", "Vision");
    await press("Upload");
    await sees("The image vision is ready");
    await press("Close");
    await fill("Setup line", "echo 'set up'");
    await shows("does not cover");
    await inspect("own-form");
    await press("Submit");
    await sees("Pending", "h2");
    company.job = await page.locator("h1").innerText();
  },
  async "the job waits for money until its time limit is shortened in place"() {
    await navigate("Home");
    await sees("Waiting jobs1", ".home");
    await examine("own-waiting");
    await follow(company.job);
    await confirm("Change time limit", { "Time limit": "30m" });
    await sees("Completed", "h2");
    await sees(/set up.*own image.*1202 rows.*601 rows/s, ".log");
  },
  async "it pays no more than the form showed"() {
    const { request, cost, time_limit_s } = await job();
    assert.deepEqual([time_limit_s, request.cores_per_node], [1800, 2 * company.cores]);
    assert.deepEqual([Number(request.max_run_cost), Number(cost.billed_units)], [company.rate, 2]);
    assert.ok(Number(cost.unit_price) <= company.rate && Number(cost.amount) <= company.rate);
    assert.ok(Number(cost.amount) > 0);
  },
  async "its results are only what it made, and no script in them runs"() {
    await sees("Kept until");
    assert.deepEqual(await page.locator("td .link").allInnerTexts(), ["loss.svg", "report.html"]);
    await inspect("own-results");
    await press("View report.html");
    await sees("<script>", "dialog pre");
    await press("Close");
    await press("Enlarge loss.svg");
    await seesPicture();
    await examine("own-picture");
    await press("Close");
  },
  async "it fetches a file from the host, and keeps the results as a data set"() {
    await page.getByText("Fetch from the host").click();
    assert.deepEqual(readFileSync(await downloaded("train.sh")), readFileSync(`${world.project}/train.sh`));
    await press("Keep as a data set");
    await sees("Open the data set");
  },
  async "it signs out, and finds everything in a new browser, on a phone and in Chinese"() {
    await press("Sign out");
    await page.locator(".outside").waitFor();
    await arrive(world.url, "phone", "zh-CN");
    await follow("登录");
    for (const [field, text] of Object.entries(login)) await type(field, text);
    await press("登录");
    await sees(company.job, "td");
    assert.ok((await page.locator(".brand").boundingBox()).height <= 32, "the header has one line");
    await navigate("数据集");
    await page.getByRole("link", { name: "results-" }).click();
    await press("放大 loss.svg");
    await seesPicture();
    await press("关闭");
    await navigate("镜像");
    await sees("vision", "td");
    await examine("own-images-zh");
    await page.goto(`${world.url}#/new?again=${company.job}`);
    await sees("A100", ".shop [aria-pressed=true]");
    assert.equal(await page.getByRole("combobox", { name: "选择镜像" }).inputValue(), "saved:vision");
    assert.equal(await page.getByLabel("运行命令").inputValue(), "./train.sh");
    await shows(`${company.rate.toFixed(2)} 元`);
    await inspect("own-form-zh");
  },
};
