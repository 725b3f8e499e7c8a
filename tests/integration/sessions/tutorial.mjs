// A new company starts a machine, writes a training, stops, goes on at another owner, and runs it as a job.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { api, arrive, confirm, downloaded, examine, fill, follow, inspect, navigate } from "../support/browser.mjs";
import { page, press, run, sees, world } from "../support/browser.mjs";

const say = (english, chinese) => (world.language === "zh" ? chinese : english);
const picture = (name) => examine(`machine-${name}-${world.language}`);
const row = () => page.getByRole("region", { name: "dev" });
const isShown = (state) => row().locator(".state", { hasText: state }).waitFor();
const machine = async () => (await api("machines", undefined, token)).machines[0];
const shownAmounts = [];
let token, tab;

async function noteShownAmount() {
  await page.locator("form button.primary:enabled").waitFor();
  shownAmounts.push(Number((await page.locator(".checkout dd").first().innerText()).replace(/[^\d.]/g, "")));
}

async function openTab(click) {
  [tab] = await Promise.all([page.context().waitForEvent("page"), click()]);
  tab.setDefaultTimeout(world.deadline);
  tab.on("console", (line) => assert.doesNotMatch(line.text(), /Content Security.*style/));
}

async function terminalShows(text) {
  const rows = tab.locator(".xterm-rows");
  await rows.filter({ hasText: text }).waitFor().catch(async () => assert.fail(`no ${text} in: ${await rows.innerText()}`));
}

function paste(text) {
  return tab.locator(".xterm textarea").evaluate((field, text) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", text);
    field.dispatchEvent(new ClipboardEvent("paste", { clipboardData }));
  }, text);
}

async function type(line, answer) {
  await terminalShows(/[$#]\s*$/);
  await (line.includes("\n") ? paste(line) : tab.keyboard.insertText(line));
  await tab.keyboard.press("Enter");
  await terminalShows(answer);
}

async function runCell(code, answer) {
  await tab.locator(".jp-Notebook .cm-content").last().click();
  await tab.keyboard.insertText(code);
  await tab.keyboard.press("Shift+Enter");
  await tab.locator(".jp-OutputArea", { hasText: answer }).waitFor();
}

async function workInNotebook() {
  await tab.locator(".jp-LauncherCard[data-category=Notebook]").first().click();
  await tab.getByText("| Idle").waitFor();
  await runCell(world.install, "Successfully installed");
  await runCell(world.cell, "Writing train.py");
  await runCell("!python3 train.py", "trained on 600 rows");
  await tab.addStyleTag({ content: ".Toastify { display: none }" });
  await tab.screenshot({ path: `${world.build}/screenshots/machine-notebook-${world.language}.png` });
}

async function workInTerminal() {
  await sees("has no Jupyter");
  await type(world.install.slice(1), "Successfully installed");
  await type(`cat >train.py <<'END'\n${world.cell.replace(/.*\n/, "")}END\npython3 train.py`, "trained on 600 rows");
}

await run({
  async "the company applies, is approved, pays, and uploads its data"() {
    await arrive(`http://127.0.0.1:${world.port}/#/apply`, "desk", say("en-GB", "zh-CN"));
    await fill(say("Name of the organisation", "企业名称"), say("Parts Ltd", "精密零件有限公司"));
    await fill(say("Your name", "您的姓名"), say("Engineer", "工程师"));
    await page.locator("input[inputmode=email]").fill(`${world.language}@example.org`);
    for (const field of await page.locator("input[type=password]").all()) await field.fill("green tea leaves 7");
    await press(say("Send the registration", "提交申请"));
    token = await (await page.waitForFunction(() => localStorage.getItem("token /"))).jsonValue();
    const { id } = (await api("me", undefined, token)).organisation;
    await api(`organisations/${id}/approve`, {});
    await api(`organisations/${id}/top-ups`, { amount: "500", reference: id });
    await page.reload();
    await navigate(say("Data sets", "数据集"));
    await page.getByLabel(say("Choose a folder", "选择目录")).setInputFiles(world.parts);
    await press(say("Upload", "开始上传"));
    await sees("parts", "td");
  },
  async "the form offers only images that suit the card and that the site takes, and shows both amounts"() {
    await navigate(say("Home", "首页"));
    await follow(say("Start a development machine", "启动开发机"));
    const images = page.getByLabel(say("Pick an image", "选择镜像"));
    await page.getByRole("combobox", { name: say("Data sets", "数据集") }).selectOption("parts");
    assert.equal(await images.inputValue(), "listed:python");
    assert.doesNotMatch(await page.content(), /python:3.12/);
    await sees(/1\.60.*19\.20/, ".checkout");
    await noteShownAmount();
    await sees(say("apt-get install works", "可以使用 apt-get install"));
    await picture("form");
    await page.getByText(say("More", "更多选项"), { exact: true }).click();
    await fill(say("Disk space", "磁盘空间"), "300M");
    await fill(say("Setup line", "初始化命令"), "echo 'set up' >/etc/note");
    await inspect(`machine-new-${world.language}`);
    await press(say("Start", "启动"));
    await isShown(say("Running", "运行中"));
  },
  async "the company's home shows the machine once, and not among the jobs"() {
    await navigate(say("Home", "首页"));
    await isShown(say("Running", "运行中"));
    await sees(say("Running jobs0", "运行中的作业0"), ".home");
    await picture("home");
    assert.equal(await page.locator("main tbody tr").count(), 0);
    await navigate(say("Development machines", "开发机"));
  },
  async "Open leads to the machine, where a package is installed and the data set is read"() {
    await openTab(() => press(say("Open", "打开")));
    await (world.hasJupyter ? workInNotebook() : workInTerminal());
    assert.equal(await tab.getByText("as the 'root' user").count(), 0);
    await tab.close();
  },
  async "a port opens by its number, and the balance says what the machine holds"() {
    const port = String(world.freePort);
    await openTab(() => follow(say("Terminal", "终端")));
    const server = world.hasJupyter ? `tensorboard --logdir . --port ${port}` : `python3 -m http.server ${port} --bind 127.0.0.1`;
    await type(`nohup ${server} >/dev/null 2>&1 & echo started-$((6 * 7))`, "started-42");
    await tab.close();
    await press(say("Show a port", "访问端口"));
    await page.getByRole("spinbutton").fill(port);
    await picture("port");
    await openTab(() => page.keyboard.press("Enter"));
    await tab.getByText(world.hasJupyter ? "No dashboards are active" : "train.py").first().waitFor();
    await tab.close();
    await navigate(say("Balance", "余额"));
    await sees(say("Money is set aside for these jobs", "已为这些作业预留金额"));
    await picture("balance");
    await navigate(say("Development machines", "开发机"));
  },
  async "a training goes on while its terminal is reloaded or closed"() {
    await openTab(() => follow(say("Terminal", "终端")));
    await tab.getByRole("link", { name: "2" }).click();
    await type("ln -s $HANSA_DATASET_PARTS mine; echo epoch-$((0 + 1)); until [ -e go-on ]; do sleep 1; done; echo epoch-$((1 + 1))", "epoch-1");
    await tab.reload();
    await terminalShows("epoch-1");
    await tab.getByRole("link", { name: "3" }).click();
    await type("seq 150000; printf '\\033[6n'; read -rsd R; echo asked-$((1 + 1))", "asked-2");
    await tab.reload();
    await terminalShows("asked-2");
    await type("echo clean-$((1 + 1))", /[$#] echo clean.*clean-2/); // the old question was not answered again
    await tab.getByRole("link", { name: "1" }).click();
    await type("touch go-on; echo touched-$((1 + 1))", "touched-2");
    await tab.getByRole("link", { name: "2" }).click();
    await terminalShows("epoch-2");
    await tab.screenshot({ path: `${world.build}/screenshots/machine-terminal-${world.language}.png` });
    await type("head -c 1G /dev/zero >model.bin; echo written-$?", "written-1");
    await terminalShows("disk is full");
    await tab.keyboard.press("Enter"); // for a prompt below the warning
    await type("rm model.bin; echo removed-$?", "removed-0");
    await tab.close();
  },
  async "its own screen shows its limits and events, and takes, gives, shares and deletes files"() {
    await follow("dev");
    await sees(say("The disk has room again", "磁盘已恢复可用空间"));
    await sees(say(/Price an hour[^]*0\.80[^]*Memory[^]*Disk/, /每小时费用[^]*0\.80[^]*内存[^]*磁盘/), ".machine");
    await page.locator("input[webkitdirectory]").setInputFiles(world.parts);
    await page.getByRole("row").getByRole("link", { name: "parts" }).waitFor();
    await page.locator("input[webkitdirectory]:enabled").setInputFiles(world.parts);
    await page.getByRole("dialog").getByRole("button", { name: say("Replace", "替换") }).click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
    await inspect(`machine-screen-${world.language}`);
    await page.getByRole("row").getByRole("link", { name: "parts" }).click();
    assert.match(readFileSync(await downloaded(say("Download this folder", "下载此目录")), "latin1"), /^line-1\.csv\0[^]*scrap/);
    await confirm(say("Share as a data set", "共享为数据集"), { [say("Name", "名称")]: "shared" });
    await sees(say("The data set shared is ready", "数据集 shared 已就绪"));
    await confirm(say("Delete", "删除"));
    await page.getByRole("button", { name: "line-1.csv", exact: true }).waitFor({ state: "detached" });
    await navigate(say("Development machines", "开发机"));
  },
  async "a port on which nothing listens shows the machine's name and time"() {
    await press(say("Show a port", "访问端口"));
    await page.getByRole("spinbutton").fill("9");
    await openTab(() => page.keyboard.press("Enter"));
    await tab.getByText(/has 1\d\d minutes left/).waitFor();
    await tab.screenshot({ path: `${world.build}/screenshots/machine-waiting-${world.language}.png` });
    await tab.close();
  },
  async "it gets more time, is stopped, and shows its files"() {
    await confirm(say("More time", "延长时间"));
    await sees(say(/Time left3 hr/, /剩余时间3小时/), ".machine");
    shownAmounts[0] += 0.8;
    await picture("row");
    await inspect(`machines-running-${world.language}`);
    assert.equal((await machine()).job.host, "kunshan");
    await confirm(say("Stop", "停止"));
    await isShown(say("Stopped", "已停止"));
    await follow(say("Files", "文件"));
    await press(say("View train.py", "预览 train.py"));
    await sees("from tabulate import", "dialog");
    await page.keyboard.press("Escape");
  },
  async "it starts with a card at another owner, where its terminal has the package"() {
    await navigate(say("Development machines", "开发机"));
    await follow(say("Start", "启动"));
    await page.getByRole("button", { name: "A100" }).click();
    await sees(/13\.60/, ".checkout");
    assert.doesNotMatch(await page.content(), /CANN/);
    await noteShownAmount();
    await press(say("Start", "启动"));
    await isShown(say("Running", "运行中"));
    await openTab(() => follow(say("Terminal", "终端")));
    await type("grep -c good mine/line-1.csv", "200");
    await type("python3 train.py; rm model.json; echo $HANSA_SITE 训练$((6 * 7))", /trained on 600 rows.*taihu 训\s*练\s*42/);
  },
  async "the terminal follows its window, takes a long paste, shows the end of a flood, and opens again after its end"() {
    await tab.setViewportSize({ width: 700, height: 400 });
    await tab.waitForFunction(() => document.querySelectorAll(".xterm-rows > div").length < 30);
    await type("stty size", new RegExp(`${await tab.locator(".xterm-rows > div").count()} \\d\\d\\D`));
    await type("stty -echo; echo ready$((1 + 1)); wc -c; stty echo", "ready2");
    await paste(`${"x".repeat(999)}\n`.repeat(300));
    await tab.keyboard.press("Control+d");
    await terminalShows("300000");
    await type("seq 1500000; echo end$((2 + 2))", /1500000\s*end4/);
    await type("exit", say("Press Enter", /按\s*回\s*车/));
    await tab.keyboard.press("Enter");
    await type("echo again$((1 + 2))", "again3");
  },
  async "its code runs as a job while it goes on, and the result is opened and fetched into it"() {
    await follow(say("Run as a job", "作为作业运行"));
    await fill(say("What to run", "运行命令"), "grep 'set up' /etc/note && python3 train.py");
    await sees(/6\.80/, ".checkout");
    await noteShownAmount();
    await press(say("Submit", "提交"));
    await sees("trained on 600 rows", ".log");
    await press(say("View model.json", "预览 model.json"));
    await sees('"rework": 25.0', "dialog");
    await page.keyboard.press("Escape");
    await picture("result");
    await press(say("Fetch into the machine", "取回到开发机"));
    await sees("~/results/wujiang-");
    await type("cat results/*/model.json", '"scrap": 24.9');
    await tab.close();
  },
  async "beyond its limit, more time starts it again, also when prices come late and a minute passes"() {
    const before = (await machine()).job.id;
    await navigate(say("Development machines", "开发机"));
    await press(say("More time", "延长时间"));
    const held = []; // each question for a price goes on only when the page asks the next one
    await page.route(/test_only/, (question) => held.splice(0, 1, question)[0]?.continue());
    await fill(say("Time to add", "延长多久"), "23h");
    await sees(/1[67]\d\.\d\d/, "dialog");
    await page.evaluate(() => {
      const { now } = Date;
      Date.now = () => now() + 60_000;
    });
    await fill(say("Time to add", "延长多久"), "1380m"); // the same time, which only draws the dialog again
    shownAmounts.push(170);
    await page.getByRole("dialog").getByRole("button", { name: say("More time", "延长时间") }).click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
    assert.notEqual((await machine()).job.id, before);
    await page.unroute(/test_only/);
    await isShown(say("Running", "运行中"));
    assert.equal(Math.ceil((await machine()).time_s / 3600), 25); // what was left of two hours, and 23 more
  },
  async "files that can't be saved prevent a restart, and after a stop the page says that they are missing"() {
    await openTab(() => row().getByRole("link", { name: say("Terminal", "终端") }).click());
    await type("python3 -c \"print(open('huge', 'w').truncate(300 << 30))\"", String(300 * 2 ** 30));
    await tab.close();
    await press(say("More time", "延长时间"));
    await sees(/1[67]\d\.\d\d/, "dialog");
    await page.getByRole("dialog").getByRole("button", { name: say("More time", "延长时间") }).click();
    await sees(say("goes on as it is", "将保持原样"));
    await page.keyboard.press("Escape");
    await sees(say("The latest save failed", "最近一次保存失败"));
    await picture("failed-save");
    await confirm(say("Stop", "停止"));
    await isShown(say("Stopped", "已停止"));
    await follow(say("Run as a job", "作为作业运行"));
    await sees(say("could not be saved when it stopped", "停止时有改动未能保存"), "form");
    await picture("older-copy");
    await navigate(say("Development machines", "开发机"));
  },
  async "it is deleted, and no job has cost more than was shown"() {
    await confirm(say("Delete", "删除"));
    await row().waitFor({ state: "detached" });
    const { jobs } = await api("jobs?history=all", undefined, token);
    assert.deepEqual(jobs.map((job, i) => Number(job.cost.amount) <= shownAmounts[i]), [true, true, true, true]);
  },
  async "only the terminal's document allows inline styles"() {
    const policyOf = async (path) => (await fetch(`http://127.0.0.1:${world.port}/${path}`)).headers.get("Content-Security-Policy");
    const policies = await Promise.all(["", "terminal", "manual/"].map(policyOf));
    assert.deepEqual(policies.map((each) => each.includes("unsafe")), [false, true, false]);
    assert.match(policies[1], /script-src 'self'; style-src 'self' 'unsafe-inline';/);
  },
});
