// The parts of the page that need no browser: logs, typed times, and the sentences of a real daemon's reasons.
import assert from "node:assert/strict";
import { File } from "node:buffer";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname } from "node:path";
import test from "node:test";

const world = JSON.parse(process.env.WORLD);
const resolveDir = `${world.build}/web`;
const contents = ["terminal", "typed", "text", "state", "cards", "file_reading", "price", "upload", "left_out"]
  .map((name) => `export * from "./${name}";`)
  .join("");
const browser = `const sessionStorage = { getItem() {} }, localStorage = sessionStorage, location = { hash: "", pathname: "/" };
  const navigator = { language: "en" }, document = { documentElement: {} };
  const fetch = (path) => globalThis.fetch("http://127.0.0.1:${world.port}/" + path);`;
const { outputFiles } = createRequire(`${resolveDir}/`)("esbuild").buildSync({
  stdin: { contents, resolveDir },
  banner: { js: browser },
  bundle: true,
  format: "esm",
  write: false,
});
const page = await import(`data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`);

function linesOf(...pieces) {
  const terminal = new page.Terminal();
  for (const piece of pieces) terminal.write(piece);
  return terminal.lines;
}

test("a log reads as in a terminal, wherever its pieces are cut", () => {
  for (const [written, shown] of [
    ["a\r\nb\r\n", "a\nb\n"],
    ["  1%|#\r 50%|#####\r100%\r\ndone", "100%\ndone"],
    ["\x1b[1;32mok\x1b[0m \x1b[38;5;31mx\x1b(B\x1b[m", "ok x"],
    ["outer 0\n\rinner 0\x1b[A\n\rinner 1\x1b[A\router 1", "outer 1\ninner 1"],
    ["1/9\b\b\b2/9", "2/9"],
    ["\x1b[?25lworking\x1b[2K\x1b[1Gdone\x07", "done"],
    ["\x1b]0;title\x07\x1b]8;;http://a\x1b\\link\x1b]8;;\x1b\\\t训练", "link\t训练"],
  ]) {
    for (let cut = 0; cut <= written.length; cut++)
      assert.equal(linesOf(written.slice(0, cut), written.slice(cut)).map(page.textOf).join("\n"), shown);
  }
});

test("colours become styles, and the numbers of other colours are not taken for codes", () => {
  const styles = linesOf("\x1b[1;91ma\x1b[22mb\x1b[38;2;31;1;32mc")[0].map((span) => span.style);
  assert.deepEqual(styles, ["colour1 bold", "colour1", ""]);
});

test("any bytes leave no control character and no endless line in a log", () => {
  const signs = "\x1b\x1b[[];19AmKG\r\n\b\x07\\a ";
  let seed = 1;
  const noise = Array.from({ length: 50_000 }, () => signs[(seed = (seed * 48271) % 2147483647) % signs.length]);
  for (const line of linesOf(noise.join(""), "x".repeat(50_000)).map(page.textOf))
    assert.ok(line.length <= 20_000 && !/[\0-\x1f]/.test(line));
});

test("a time is read as people write it, and what is not understood is left to the daemon", () => {
  const times = {
    "2h": ["2小时", "２ 小时", "两个小时", "2 Hours", "120分钟"],
    "90m": ["一个半小时", "1.5小时", "1小时30分", "九十分钟", "1小时半"],
    "30m": ["半小时", "半个小时"],
    "36h": ["1天12小时", "一天半"],
    "45s": ["45秒"],
    "1:30:00": ["1：30：00"],
  };
  for (const [word, typed] of Object.entries(times)) for (const each of typed) assert.equal(page.asTime(each), word);
  for (const text of ["", "90", "1-12", "2小", "明天", "-2小时"]) assert.equal(page.asTime(text), text);
});

test("a deadline is by the reader's clock, and says so to the daemon", () => {
  process.env.TZ = "Asia/Shanghai";
  const now = new Date("2026-12-31T09:00+08:00");
  const deadlines = {
    "8h": ["8小时", "8 hours"],
    "2026-12-31T18:30+08:00": ["18:30", "１８：３０", "下午六点半", "今天18点30分"],
    "2027-01-01T07:00+08:00": ["07:00", "7点", "明天7点", "明早七点", "Tomorrow 7:00", "2027-01-01T07:00", "2027年1月1日 7:00"],
    "2027-01-01T00:00+08:00": ["tomorrow", "晚上12点", "2027/1/1"],
  };
  for (const [word, typed] of Object.entries(deadlines))
    for (const each of typed) assert.equal(page.asDeadline(each, now), word, each);
  for (const text of ["", "90", "25:00", "2027-02-30", "2027-01-01T07:00Z", "noon"])
    assert.equal(page.asDeadline(text, now), text);
});

test("an amount loses its currency sign and its groups, but no decimal comma", () => {
  assert.deepEqual(["１，２００ 元", "￥1,200.50", "12,50"].map(page.asAmount), ["1200", "1200.50", "12,50"]);
});

test("the two payers' parts add up to the whole as it is shown", () => {
  assert.deepEqual(page.payersParts("12.484568", "29.13066"), ["12.48", "29.14"]);
  assert.deepEqual(page.payersParts("1166.655", "2722.195"), ["1,166.66", "2,722.19"]);
  assert.deepEqual(page.payersParts("0.003", "0.007"), ["0.00", "0.01"]);
});

test("an amount has two decimals, and a short run does not look free", () => {
  const shown = ["0.00", "0.0004", "0.125", "-0.001", "-1.005", "1200.5"].map((each) => page.cost(each));
  assert.deepEqual(shown, ["0.00", "< 0.01", "0.13", "0.00", "-1.01", "1,200.50"]);
});

test("a bare number lacks its unit", () => {
  assert.deepEqual(["2", "２", "两", "1.5", "2h", "1:30:00", ""].filter(page.lacksUnit), ["2", "２", "两", "1.5"]);
  assert.deepEqual(["2", "2 小时", "1:30:00"].map(page.secondsIn), [0, 7200, 5400]);
});

test("a card's options never take more of a node than its price includes", () => {
  const card = { model: "a100", perNode: 8, cores: 100 / 8, mib: 1000_001 / 8 };
  assert.deepEqual(page.optionsFor(card, "3"), { gpus: "3", gpu: "a100", "gpu-memory": "", nodes: "", cpus: "37", mem: "375000M" });
  assert.deepEqual(page.optionsFor(card, "16"), { gpus: "16", gpu: "a100", "gpu-memory": "", nodes: "2", cpus: "100", mem: "1000001M" });
  assert.equal(page.optionsFor({ ...card, gigabytes: "80", isMeasured: true }, "1")["gpu-memory"], "80G");
});

test("cards of one model with different memory are told apart, also in the job", () => {
  const node = { model: "nvidia-a100", units: 8, accelerators_per_node: 8, cores_per_node: 64, memory_bytes_per_node: 0 };
  const pools = ["a100-40g", "a100-80g", "gpu"].map((pool, i) => ({ ...node, pool, price_per_unit_hour: i }));
  page.setSites([{ site: "taihu", state: "alive", pools }]);
  const cards = page.cardsOnOffer().map((card) => `${card.gigabytes} ${page.optionsFor(card, "1").gpu}`);
  page.setSites([]);
  assert.deepEqual(cards, ["40 a100-40g", "80 a100-80g", "40/80 nvidia-a100"]);
});

test("a card's memory is known however its model is spelled", () => {
  const models = ["rtx4090", "nvidia-rtx-4090", "huawei-ascend910b", "Ascend-910B"];
  const pools = models.map((model) => ({ model, pool: "gpu", units: 1, accelerators_per_node: 1, price_per_unit_hour: 1 }));
  page.setSites([{ site: "taihu", state: "alive", pools }]);
  const sizes = page.cardsOnOffer().map((card) => card.gigabytes);
  page.setSites([]);
  assert.deepEqual(sizes, ["24", "24", "32/64", "32/64"]);
});

test("a price with a margin has two decimals, and is never shown too low", () => {
  assert.deepEqual([8.9315, 1.1, 0.023].map((price) => page.shopPrice(price)), ["8.94", "1.10", "0.023"]);
});

test("scripts from Windows are uploaded so that they run, and other files as they are", async () => {
  globalThis.File ??= (await import("node:buffer")).File;
  const sent = async (name, bytes) => {
    const file = await page.asUnixScript(new globalThis.File([Buffer.from(bytes, "latin1")], name));
    return Buffer.from(await file.arrayBuffer()).toString("latin1");
  };
  assert.equal(await sent("run", "\xef\xbb\xbf#!/bin/sh\r\necho\r\n"), "#!/bin/sh\necho\n");
  assert.equal(await sent("gbk.sh", "echo \xd1\xb5\r\n"), "echo \xd1\xb5\n");
  const kept = { "table.csv": "a,b\r\n", "unix.sh": "cat <<E\na\r\nE\n", "packed.sh": "#!/bin/sh\r\n\0\r\n", "empty.sh": "" };
  for (const [name, bytes] of Object.entries(kept)) assert.equal(await sent(name, bytes), bytes);
});

test("a preview reads text as people save it, and no other file", () => {
  const saved = ["e8aeade7bb83", "efbbbfe8aeade7bb83e7", "d1b5c1b7", "fffead8bc37e"];
  for (const hex of saved) assert.equal(page.decodedText(Buffer.from(hex, "hex")), "训练");
  assert.equal(page.decodedText(Buffer.from("PK\0\0")), undefined);
});

test("every kind of event has words", async () => {
  const { components } = await (await fetch(`http://127.0.0.1:${world.port}/v1/openapi.json`)).json();
  for (const kind of components.schemas.Event.properties.kind.enum) assert.notEqual(page.word(kind), kind);
});

test("no text hides another of the same key", () => {
  const files = ["english.ts", ...readdirSync(`${resolveDir}/texts`).map((name) => `texts/${name}`)];
  const keys = files.flatMap((file) => readFileSync(`${resolveDir}/${file}`, "utf8").match(/(?<=^ {2})\w+(?=:)/gm) ?? []);
  assert.deepEqual(keys, [...new Set(keys)]);
});

test("no reason is a raw code, and no next step names a command or its options", async () => {
  const codes = Object.keys(await (await fetch(`http://127.0.0.1:${world.port}/v1/reasons`)).json());
  for (const language of ["en", "zh"]) {
    await page.loadSentences();
    await page.speak(language);
    for (const code of codes) {
      assert.doesNotMatch(page.sentence(code), /^[A-Z][a-z]+[A-Z]\w+(\(|$)/, code);
      if (code.startsWith("next_")) assert.doesNotMatch(page.sentence(code), /hansa [a-z]|--[a-z]/, code);
    }
  }
});

test("Chinese has its own order and punctuation, and calls sites by their titles", async () => {
  const titles = { taihu: "太湖", twin: "国科", other: "国科", plain: "" };
  page.setSites(Object.entries(titles).map(([site, title]) => ({ site, title })));
  await page.speak("zh");
  const also = [{ code: "too_busy", values: { said: "x" } }];
  assert.equal(page.sentence("awaiting_host", { site: "taihu", also }), "运行站点太湖无响应；过于繁忙：x");
  assert.equal(page.sentence("awaiting_host", { site: "plain" }), "运行站点 plain 无响应");
  assert.equal(page.sentence("tasks", { RUNNING: 2, FAILED: 1 }), "运行中 2 个，失败 1 个");
  assert.equal(page.siteName("twin"), "国科（twin）");
});

function chosenFolder(files) {
  return Object.entries(files).map(([path, text]) =>
    Object.assign(new File([text], path.split("/").pop()), { webkitRelativePath: `project/${path}` }),
  );
}

const pathsOf = ({ files }) => files.map((file) => file.webkitRelativePath.replace("project/", ""));

test("a folder goes without its keys, which are named", async () => {
  const names = ["code", ".env.example", ".env.production", "kaggle.json", "deep/tls.pem", ".aws/credentials"];
  const sorted = await page.sortOut(chosenFolder(Object.fromEntries(names.map((name) => [name, ""]))), true);
  assert.deepEqual(pathsOf(sorted), ["code", ".env.example"]);
  assert.match(sorted.notes[0], /\.env\.production.*kaggle\.json.*tls\.pem.*\.aws/);
});

test("a data set goes without keys and ignored files, but keeps an environment", async () => {
  const files = { ".env": "", ".hansaignore": "*.tmp", "a.tmp": "", "py/pyvenv.cfg": "", "table.csv": "" };
  const sorted = await page.sortOut(chosenFolder(files), false);
  assert.deepEqual(pathsOf(sorted), [".hansaignore", "py/pyvenv.cfg", "table.csv"]);
  assert.equal(sorted.notes.length, 2);
});

test("a folder's .hansaignore files leave out what git would", async () => {
  const paths = ["a.log", "keep.log", "b c", "#x", "x[1]", "数据/一", "out/a", "src/out", "src/a.log", "src/deep/out/b", "src/b.tmp"];
  const patterns = ["*.log", "!keep.log", "out/", "/out", "src/**", "**/deep/**/b", "b c  ", "\\#x", "x\\[1]", "x[", "[!a-j]*",
    "?.[[:lower:]]og", "数*", "src/*.tmp", "!out/a", "*", "!*/", "# a.log", "a*o*", "src/"];
  const folder = mkdtempSync(`${tmpdir()}/hansa-ignore-`);
  try {
    for (const path of paths) {
      mkdirSync(dirname(`${folder}/${path}`), { recursive: true });
      writeFileSync(`${folder}/${path}`, "");
    }
    execFileSync("git", ["init", "-q", folder]);
    for (const [i, first] of patterns.entries()) {
      for (const step of [1, 7]) {
        const rules = { ".hansaignore": `\ufeff${first}\r\n${patterns[(i + step) % patterns.length]}`, "src/.hansaignore": "!a.log" };
        for (const [path, text] of Object.entries(rules)) writeFileSync(`${folder}/${path}`, text);
        const listed = execFileSync("git", ["ls-files", "-oz", "--exclude-per-directory=.hansaignore"], { cwd: folder });
        const sorted = await page.sortOut(chosenFolder({ ...Object.fromEntries(paths.map((path) => [path, ""])), ...rules }), true);
        assert.deepEqual(pathsOf(sorted).sort(), String(listed).split("\0").filter(Boolean).sort(), rules[".hansaignore"]);
      }
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test("a .hansaignore that is not UTF-8 stops the upload", async () => {
  await assert.rejects(page.sortOut(chosenFolder({ ".hansaignore": Buffer.from("*.log", "utf16le") })), /UTF-8/);
});
