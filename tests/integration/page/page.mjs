// A user and an operator at the web page. test_page.py starts the sites, and nginx before one of them.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { api, confirm, downloaded, fill, follow, inspect, inspectEveryScreen } from "../support/browser.mjs";
import { open, page, press, run, sees, show, world } from "../support/browser.mjs";

const markup = "<img src=x onerror=alert(1)>";
const until = (mark) => `until [ -e ${world.witness}/${mark} ]; do sleep 0.1; done`;
const release = (mark) => writeFileSync(`${world.witness}/${mark}`, "");
const textsOf = (selector) => page.locator(selector).allInnerTexts();
let stranded; // a job whose host is lost

await run({
  async "a user signs in with a token, behind a path of nginx"() {
    await open(`http://127.0.0.1:${world.proxy}/portal/`);
    await page.getByLabel("Token").fill("wrong");
    await page.keyboard.press("Enter");
    await sees("this token is not known");
    await page.locator('a[href="manual/companies/sign-in.html"]').waitFor();
    await inspect("sign-in");
    await page.getByLabel("Token").fill(` ${world.token} `);
    await page.keyboard.press("Enter");
    await sees("My jobs", "h1");
  },
  async "the form shows where, when and at what price"() {
    await follow("New job");
    await fill(
      "What to run",
      `echo '${markup}' unbuffered=$PYTHONUNBUFFERED\n${until("go")}\ntr a-z A-Z < data.txt > result.txt; echo all-done\n`,
    );
    await page
      .getByLabel("Add files")
      .setInputFiles({ name: "data.txt", mimeType: "text/plain", buffer: Buffer.from("silk") });
    await fill("Image", "127.0.0.1:1/app");
    await sees("this site does not fetch 127.0.0.1:1/app");
    await fill("Image", "");
    await page.getByLabel("Accelerators").fill("8");
    await sees(/taihu.*54\.40 CNY.* CNY/, "tr");
    await inspect("form");
  },
  async "the job moves to another site, and its log is shown as text"() {
    await press("Submit");
    await sees("Running", "h2");
    await sees("taihu", ".phases");
    await sees("Running", ".phases .current");
    await sees("Cost so far");
    await sees(markup, ".log");
    await sees("unbuffered=1", ".log");
    await inspect("running");
  },
  async "log and results come before the bids"() {
    const panels = (await textsOf("h2")).slice(1); // "Use" joins them when the job has been sampled
    assert.deepEqual(panels.slice(0, 2), ["Log", "Results"]);
    assert.equal(panels.at(-1), "How its site was chosen");
  },
  async "the picture of the federation shows a busy site as a full ring, and the job that moved"() {
    await follow("Sites");
    await page.getByRole("img", { name: "jobs sent to taihu: 1" }).waitFor();
    await sees(/100%taihu8\/8 GPUs/, ".node");
    assert.equal(await page.locator("tr", { hasText: "nvidia-a100" }).locator("progress").evaluate((bar) => bar.position), 1);
    await sees("cn/east/test", ".legend");
    await page.goBack();
  },
  async "the same job with a change says why it waits"() {
    await follow("Again with a change");
    await sees("data.txt (4 B)");
    await fill("Name", markup);
    await press("Submit");
    await sees(markup, "h2");
    await sees("Expected start");
    await sees("In the queue", ".phases .current");
    await sees("Why jobs wait", 'a[href="manual/users/job-waits.html"]');
    await inspect("waiting");
  },
  async "a job in another site's queue gets a longer time limit, and a cost limit that covers it"() {
    await confirm("Change time limit", { "Time limit": "3" });
    await sees("Which unit", "dialog");
    await inspect("time-limit");
    await press("3 hours");
    await page.getByRole("dialog").getByRole("button", { name: "Change time limit" }).click();
    await sees(/3 hr.*163\.20/, ".facts");
    await sees("In the queue", ".phases .current");
  },
  async "holding is undone, and cancelling asks first"() {
    await press("Hold");
    await sees("Held", ".outlook");
    await press("Undo");
    await sees("Released: 1");
    await press("Cancel job");
    await inspect("guard");
    await press("Back");
    await confirm("Cancel job");
    await sees("Cancelled", "h2");
    await press("Close");
  },
  async "the log grows, a notice comes, and the result is downloaded"() {
    await follow("My jobs");
    await inspect("mine");
    await follow("wujiang-1");
    await sees(markup, ".log");
    release("go");
    await sees("all-done", ".log");
    assert.equal(readFileSync(await downloaded("result.txt"), "utf8"), "SILK");
    assert.match(await page.evaluate(() => window.notice), /wujiang-1 has ended/);
    await press("中文");
    await sees("已完成", "h2");
    assert.doesNotMatch((await textsOf(".phases"))[0], /taihu/);
    await sees("太湖 智算", ".phases");
    await inspect("ended-zh");
  },
  async "a time and a site are typed in Chinese, and a large file passes nginx and outlasts a reload"() {
    const large = Buffer.alloc(5_000_001, "abcdefg");
    await follow("新建作业");
    await fill("运行命令", "sha256sum large.bin");
    await page.getByLabel("时限").fill("");
    await page.getByLabel("时限").pressSequentially("2小时");
    await page.getByText("更多选项").click();
    await fill("仅限这些站点", "吴江，太湖 智算");
    assert.equal(await page.getByLabel("时限").inputValue(), "2小时");
    await page.getByLabel("添加文件").setInputFiles({ name: "large.bin", mimeType: "text/plain", buffer: large });
    await sees("large.bin", ".chip");
    await page.reload();
    await sees("large.bin（4.8 MiB）");
    assert.match(await page.getByRole("textbox", { name: "脚本" }).inputValue(), /--time 2h\n#HANSA --sites wujiang,taihu/);
    await inspect("form-zh");
    await press("提交");
    await sees(createHash("sha256").update(large).digest("hex"), ".log");
    await sees("时限2小时", ".facts");
    await press("English");
  },
  async "a proxy that refuses even small parts is named, and the site is not called lost"() {
    await follow("New job");
    await page.route("**/v1/files?*", (route) => route.fulfill({ status: 413, body: "<html>" }));
    await page.getByLabel("Add files").setInputFiles({ name: "a.bin", mimeType: "text/plain", buffer: Buffer.from("a") });
    await sees("a.bin was not uploaded. A proxy");
    assert.doesNotMatch((await textsOf("main"))[0], /does not answer/);
    await page.unrouteAll();
    await press("Close");
  },
  async "a failed job shows where it stopped, and leaving no file is no fault"() {
    await show("echo no such model >&2; exit 3", { outputs: ["*"] });
    await sees("No files came back");
    assert.deepEqual(await textsOf(".lead"), ["Exit code 3"]);
    await sees("Failed", ".phases.broken .stopped");
    await sees("no such model", ".log");
    await inspect("failed");
  },
  async "a log has colours and one progress line, and all of it is searched and downloaded while the job runs"() {
    const end = String.raw`printf '\033[31mloss\033[0m fell\n 10%%\r 50%%\r100%%\n'`;
    await show(`echo early needle; seq 100000; ${end}; ${until("read")}`);
    await sees("loss", ".log .colour1");
    assert.match((await textsOf(".log"))[0], /\n100000\nloss fell\n100%\s*$/);
    await page.getByLabel("Search the log").fill("NEEDLE");
    await sees(/^ +1 +early needle$/, ".log div");
    await inspect("search");
    const whole = readFileSync(await downloaded("Download log"), "utf8");
    assert.deepEqual([whole.slice(0, 15), whole.split("\n").length], ["early needle\n1\n", 100_004]);
    await sees("Running", "h2");
  },
  async "a running job's use is plotted, and its means and peaks stay after the end"() {
    await sees("CPU load (%)", ".chart");
    await inspect("use");
    release("read");
    await sees("Peak", "th");
  },
  async "an array is held, released and downloaded as a whole"() {
    const fields = { array: "1-9:2%2", placement: { sites: ["wujiang"], prefer: "cheapest" }, requeue: true };
    const commands = `${until("tasks")}; echo $SLURM_ARRAY_TASK_ID > out`;
    const { id } = await show(commands, { ...fields, outputs: ["out"] });
    await sees(/Tasks: 5.*3 pending.*2 running/, ".tasks");
    await press("Hold");
    await sees("Held: 3");
    await sees("when you release it", ".outlook");
    assert.deepEqual(await textsOf("td a"), [`${id}_1`, `${id}_3`]);
    assert.equal(await page.getByRole("button", { name: "Hold", exact: true }).count(), 0);
    await inspect("array");
    await press("Release");
    await sees("Released: 3");
    await press("Close");
    release("tasks");
    await sees("5 completed", ".tasks");
    const archive = await downloaded("Download all (.tar)");
    assert.equal(String(execFileSync("tar", ["-xOf", archive, "--wildcards", "*/out"])), "1\n3\n5\n7\n9\n");
  },
  async "the same array with a change keeps its tasks and its wishes, also through a reload"() {
    await follow("Again with a change");
    await fill("Name", "second");
    await page.reload();
    assert.equal(await page.getByLabel("Only these sites").inputValue(), "wujiang");
    await sees("Sites without an offer: 1", "details:not([open])");
    await press("Submit");
    await sees("second", "h2");
    await sees("5 completed", ".tasks");
    const [id] = await textsOf("h1");
    assert.equal((await api(`jobs/${id}`)).submission.options.array, "1-9:2%2");
    const words = (await api(`jobs/${id}/source?options=true`)).options.map(({ name, value }) => `${name} ${value}`);
    assert.deepEqual(words, ["prefer cheapest", "sites wujiang", "requeue "]);
  },
  async "the offers have the order and the cost by which the site places, with estimates of energy"() {
    await follow("New job");
    await fill("What to run", "true");
    await fill("Time limit", "2h");
    await page.getByLabel(/^Prefer(?!red)/).selectOption("cheapest");
    await sees("Ordered by cost");
    await sees(/wujiang.*0\.20 CNY0\.020\.012chosen/, "tbody tr:first-child");
    await page.getByLabel(/^Prefer(?!red)/).selectOption("greenest");
    await sees(/taihu.*0\.50 CNY0\.020\.002chosen/, "tbody tr:first-child");
    await sees("Estimated kg CO₂", "th");
    await fill("Cost limit", "0.3");
    await sees(/wujiang.*chosen/, "tr");
    await sees(/taihu.*cost limit/, "tr");
    await sees(/0\.20 CNY.*at wujiang/, ".checkout");
    await inspect("wishes");
  },
  async "an impossible deadline is told before the job is sent, and a job waits for its cost limit in words"() {
    await fill("Deadline", "1h");
    await sees("give a later deadline or a shorter time limit");
    await fill("Deadline", "2099-01-02 07:00");
    await fill("Cost limit", "0.05");
    await press("Submit");
    await sees("Its cost limit does not cover it", ".lead");
    await sees(/Least CO₂DeadlineJan 2.*07:00Cost limit0\.05/, ".facts");
    await inspect("limited");
    await confirm("Cancel job");
    await press("Close");
  },
  async "the same job with a change keeps its deadline, its cost limit and its speeds"() {
    const placement = { prefer: "greenest", deadline_ms: Date.UTC(2099, 0, 2), speeds: { "nvidia-a100": 2.5 } };
    await show("true", { placement, max_cost: "50", held: true });
    await confirm("Cancel job");
    await press("Close");
    await follow("Again with a change");
    const lines = ["prefer greenest", "speed nvidia-a100=2.5", "deadline 2099-01-02T00:00:00Z", "max-cost 50.00"];
    const script = await page.getByRole("textbox", { name: "Script" }).inputValue();
    for (const line of lines) assert.ok(script.includes(`#HANSA --${line}\n`), script);
    await press("Submit");
    await sees("taihu is the greenest");
  },
  async "a script in GBK is readable, and keeps its bytes through a change"() {
    const line = "echo \xd1\xb5\xc1\xb7\n";
    const { id, number } = await api("jobs", { script_base64: btoa(`#!/bin/sh\n${line}`) });
    await page.evaluate((job) => (location.hash = `#/jobs/${job}`), id);
    await sees(id, "h1");
    await follow("Again with a change");
    await sees("It is shown as GBK");
    assert.equal(await page.getByLabel("What to run").inputValue(), "echo 训练\n");
    await fill("What to run", "echo 训练\necho more\n");
    await press("Submit");
    await sees("more", ".log");
    assert.ok(atob((await api(`jobs/${number + 1}/source`)).script_base64).endsWith(`${line}echo more\n`));
  },
  async "an operator comes from hansa web and reads every screen"() {
    await open(world.operator);
    await sees("This site is well");
    assert.doesNotMatch(page.url(), /code/);
    await sees("Job ended", "td");
    assert.equal(await page.evaluate(() => window.notice), undefined);
    const samples = [{ at: new Date().toISOString(), accelerators_busy: 0, cores_busy: 1, waiting: 0 }];
    await page.route("**/v1/history", (route) => route.fulfill({ json: { samples } })); // a hub hides a day without use
    await page.reload();
    await sees("Cores in use", ".chart");
    assert.deepEqual(await page.locator(".chart", { hasText: "Cores in use" }).locator(".value-tick").allTextContents(), [..."01234"]);
    await sees(/\d\d:\d\d/, ".time-tick");
    await inspectEveryScreen("en");
    await follow("Trust and policy");
    await press("Check taihu");
    await sees("OK, round trip");
    await press("Try a guest's job");
    await sees("allowed", "td");
  },
  async "a draining site is not called well, and a button resumes it"() {
    await follow("Overview");
    await confirm("Drain", { From: "2099-01-02T03:00", Reason: "new switches" });
    await sees(/Maintenance is planned from Jan 2, 2099.*Reason: new switches/);
    await confirm("Drain", { Reason: "smoke" });
    await sees(/This site is draining.*Reason: smoke/);
    assert.equal(await page.getByText("This site is well").count(), 0);
    await confirm("Resume");
    await confirm("Cancel this window");
    await sees("The maintenance from Jan 2, 2099");
    await sees("This site is well");
    await press("Close");
  },
  async "the operator creates a budget, tops it up, and sees what the user's job cost"() {
    await follow("Money");
    await sees(/wujiang-1mei.*taihu/, "tr");
    await sees("Estimated kWh", "th");
    await confirm("Create a budget", { Name: "vision", Members: "ana，li" });
    await confirm("Top up", { Amount: "1200.5", Reference: "PO-7" });
    await sees(/vision.*1,200\.50.*ana, li/, "tr");
  },
  async "a price is changed and reset, and a wrong one is refused in its dialog"() {
    await follow("Prices");
    await confirm("Change price", { "List price": "0,3" });
    await sees("“0,3” is not a price", "dialog");
    await inspect("price");
    await press("Back");
    await confirm("Change price", { "List price": "０.３元" });
    await sees("0.30 CNYconfigured: 0.10 CNY", "td");
    await confirm("Reset");
    await sees(/^0.10 CNY$/, "td");
  },
  async "a site is banned on its own page, and let in again"() {
    await follow("Sites");
    await follow("taihu");
    await sees(/nvidia-a100.*6\.80 CNY/, "tr");
    await inspect("site");
    await confirm("Ban");
    await sees("Banned", "h2");
    await confirm("Lift the ban");
    await sees("Alive", "h2");
  },
  async "a federation is founded, a site invited, and the invitation withdrawn"() {
    await follow("Trust and policy");
    await confirm("Found a federation", { Name: "suzhou" });
    await confirm("Invite a site", { "Name of the site": "changshu" });
    assert.match(await page.getByLabel("runs this command").inputValue(), /^hansa join \S{50,}$/);
    await inspect("invited");
    await confirm("Withdraw");
    await page.locator(".secret").waitFor({ state: "hidden" });
  },
  async "each of these acts is found in the audit log"() {
    await follow("Audit log");
    for (const act of ["drain", "resume", "price-set", "price-reset", "lift_ban", "invite", "withdraw"]) {
      await page.getByLabel("Act", { exact: true }).fill(act);
      await sees(`${act}operator`, "tbody tr:last-child");
    }
    await page.getByLabel("Decision").selectOption("false");
    await page.reload();
    await sees("No line matches");
    await sees("See the manual", '.empty a[href="manual/operators/audit.html"]');
  },
  async "the picture has a tint and a sum for each region"() {
    const regions = ["cn/east/suzhou", "cn/west/guizhou", "cn/west/sichuan"];
    await page.route("**/v1/sites", async (route) => {
      const { sites } = await (await route.fetch()).json();
      const away = sites.find((site) => !site.self);
      const more = Array.from({ length: 7 }, (_, n) => ({ ...away, site: `made-up-${n}`, region: regions[n % 3] }));
      await route.fulfill({ json: { sites: [...sites, ...more] } });
    });
    await follow("Sites");
    await page.reload();
    await sees(/suzhouSites: 3 · busy: 0\/24 GPUs/, ".legend li");
    await inspect("regions");
    // The next two steps put their own routes before this one. Playwright can lose a route that follows unrouteAll().
  },
  async "each of a city's 35 sites has a ring, and a site without figures looks neither idle nor busy"() {
    await page.route("**/v1/sites", async (route) => {
      const { sites } = await (await route.fetch()).json();
      const away = sites.find((site) => !site.self);
      const gpus = away.pools.find((pool) => pool.accelerators_per_node > 0);
      const made = (site, units_free, state = "alive") => ({ ...away, site, state, region: "cn/east/suzhou", pools: [{ ...gpus, units_free, units_used: units_free === null ? null : 8 - units_free }] });
      const more = Array.from({ length: 31 }, (_, n) => made(`made-up-${n}`, n % 9));
      await route.fulfill({ json: { sites: [...sites, ...more, made("new", null), made("silent", 0, "failed")] } });
    });
    await page.reload();
    await sees("100%made-up-08/8 GPUs", ".site-tiles a");
    await sees("–newLoad unknown", ".site-tiles a");
    await sees("–silent", ".site-tiles h3 + a");
    await sees("Sites: 33 · busy: 134/248 GPUs", ".site-tiles h3");
    assert.equal(await page.locator(".site-tiles .ring").count(), 35);
    await inspect("city");
  },
  async "a thousand sites are shown page by page, and found by name"() {
    await page.route("**/v1/sites", async (route) => {
      const { sites } = await (await route.fetch()).json();
      const more = Array.from({ length: 998 }, (_, n) => ({ ...sites[1], site: `made-up-${n}` }));
      await route.fulfill({ json: { sites: [...sites, ...more] } });
    });
    await follow("Sites");
    await page.reload();
    await sees("of 1,000");
    await sees("999 sites", ".node");
    const begun = Date.now();
    await page.getByLabel("Find a site").fill("made-up-997");
    await sees("made-up-997", "tr");
    console.log(`  found in ${Date.now() - begun} ms; layout shift ${await page.evaluate(() => window.shift)}`);
    await page.unrouteAll({ behavior: "wait" });
    await page.reload();
  },
  async "a lost site is shown, also in Chinese"() {
    stranded = await show(until("never"), { resources: { accelerators_per_node: 1 } });
    await sees("Running", "h2");
    process.kill(world.away, "SIGKILL");
    await follow("Overview");
    await sees(/taihu.*Not connected/, "tr");
    await press("中文");
    await sees("本站连不上任何其他站点");
    await inspectEveryScreen("zh");
  },
  async "a job at the lost site says so in words, and a button takes its next step"() {
    await press("English");
    await page.evaluate((id) => (location.hash = `#/jobs/${id}`), stranded.id);
    await sees("taihu, where it runs, does not answer");
    assert.doesNotMatch((await textsOf(".outlook"))[0], /hansa|AwaitingHost/);
    await sees("The log can't be read now");
    assert.deepEqual(await textsOf(".log"), [""]);
    await inspect("stranded");
    await confirm("Place it again");
    await sees("Pending", "h2");
    await press("Close");
  },
  async "the lost site's page says what to try, and then lets the operator give it up"() {
    await follow("Sites");
    await follow("taihu");
    await press("Check taihu");
    await sees("Failed:", "ol output");
    await inspect("what-to-try");
    await confirm("Give up taihu", {}, page.locator("ol li").last());
    await sees("taihu is declared lost");
    await press("Close");
    await follow("Audit log");
    await sees(/forgetoperator.*taihu/, "tr");
  },
  async "without its own site the page says how old it is"() {
    await follow("Sites");
    await sees("taihu", "tr");
    process.kill(world.home, "SIGKILL");
    await sees("You see it as of");
    await sees("taihu", "tr");
    await inspect("lost");
  },
});
