// Finds the sections that hold each typed word as a substring: Chinese has no spaces to split a text at.
"use strict";
const root = new URL(".", document.currentScript.src);
const isChinese = document.documentElement.lang === "zh";
const [box, found, article] = ["input", ".found", "article"].map((each) => document.querySelector(each));
const shownMax = 50;
const questionWords = /怎么办|怎么样?|怎样|如何|为什么|是什么|[吗呢了?]$/g;
let loading;

function element(name, properties, ...children) {
  const made = Object.assign(document.createElement(name), properties);
  made.append(...children);
  return made;
}

// A Chinese keyboard may type full-width letters. The text keeps its length.
function folded(text) {
  return text.replace(/[！-～]/g, (sign) => sign.normalize("NFKC")).toLowerCase();
}

// A browser's dictionary lacks many Chinese words, and splits 余额 or 显卡 into single signs. So neighbours also count as one word.
function withPairs(words) {
  return [...words.slice(1).map((word, at) => words[at] + word), ...words];
}

// A heading counts most. Pages for contributors and the API's reference come after the others.
function score({ url, page, heading, text }, words, needsAll = true) {
  const count = (within, word) => Math.min(5, folded(within).split(word).length - 1);
  const points = (word) => 8 * count(heading, word) + 3 * count(page, word) + count(text, word);
  if (needsAll && !words.every(points)) return 0;
  const weight = (/^(contributors|source|api)\//.test(url) ? 1 : 5) * (url.startsWith("zh/") === isChinese ? 3 : 1);
  return weight * withPairs(words).reduce((sum, word) => sum + points(word), 0);
}

function excerpt(text, words) {
  const word = withPairs(words).find((each) => folded(text).includes(each)) ?? "";
  const at = folded(text).indexOf(word);
  const end = at + word.length;
  const before = (at > 60 ? "…" : "") + text.slice(Math.max(0, at - 60), at);
  const after = text.slice(end, end + 120) + (text.length > end + 120 ? "…" : "");
  return element("p", {}, before, element("mark", {}, text.slice(at, end)), after);
}

function hit({ url, page, heading, text }, words) {
  const title = page === heading ? page : `${page} › ${heading}`;
  return element("li", {}, element("a", { href: new URL(url, root), onclick: leave }, title), excerpt(text, words));
}

function show(title, items) {
  found.firstChild.textContent = title;
  found.lastChild.replaceChildren(...items);
}

function loadSections() {
  const onerror = () => {
    loading = undefined;
    show(isChinese ? "无法加载索引：请重试" : "The index did not load: try again", []);
  };
  loading ??= document.head.appendChild(element("script", { src: `${root}sections.js`, onload: search, onerror }));
}

// People type several Chinese words without spaces. Such a phrase is split only if the manual lacks it as a whole.
function wordsOf(phrase) {
  const canSplit = /\p{Script=Han}/u.test(phrase) && Intl.Segmenter;
  if (!canSplit || window.sections.some((section) => score(section, [phrase]) > 0)) return [phrase];
  const parts = [...new Intl.Segmenter("zh", { granularity: "word" }).segment(phrase)];
  return parts.filter((part) => part.isWordLike).map((part) => part.segment);
}

// The sections that hold all words, or else those that hold some.
function scoredSections(words) {
  const having = (needsAll) =>
    window.sections.map((section) => [score(section, words, needsAll), section]).filter(([points]) => points > 0);
  const withAll = having(true);
  return withAll.length > 0 ? withAll : having(false);
}

function search() {
  const phrases = folded(box.value).replace(questionWords, " ").split(/\s+/).filter(Boolean);
  found.hidden = phrases.length === 0;
  article.hidden = !found.hidden;
  if (found.hidden) return;
  if (!window.sections) return loadSections();
  const words = phrases.flatMap(wordsOf);
  const scored = scoredSections(words);
  const best = scored.sort((a, b) => b[0] - a[0]).slice(0, shownMax);
  const items = best.map(([, section]) => hit(section, words));
  show(isChinese ? `找到 ${scored.length} 处` : `${scored.length} found`, items);
  scrollTo(0, 0);
}

function leave() {
  box.value = "";
  search();
}

box.addEventListener("focus", loadSections);
box.addEventListener("input", search);
box.addEventListener("keydown", (event) => {
  if (event.key === "Enter" && !event.isComposing && !found.hidden) found.querySelector("a")?.click();
});
