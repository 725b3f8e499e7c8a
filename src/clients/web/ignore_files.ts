// The .hansaignore files of a chosen folder, in the syntax of .gitignore. src/files/inputs has the command's version.
import { t } from "./text";

const ignoreFileName = ".hansaignore";
const ignoreBytesMax = 1 << 20;
const anyFolders = "**";

interface Rule {
  takes: boolean;
  foldersOnly: boolean;
  parts: (typeof anyFolders | RegExp[])[]; // a name's pattern is cut at its stars
}

const characterClasses: Record<string, string> = {
  alnum: "a-zA-Z0-9",
  alpha: "a-zA-Z",
  digit: "0-9",
  lower: "a-z",
  space: "\\s",
  upper: "A-Z",
  xdigit: "0-9a-fA-F",
};

const literal = (sign: string) => `\\u{${sign.codePointAt(0)!.toString(16)}}`;

function setSource(set: string): string {
  const [, negated, members] = set.match(/^\[([!^]?)(.*)\]$/su)!;
  const source = members.replace(/\[:(\w+):\]|\\(.)|[^-]/gsu, (sign, name, escaped) =>
    name ? characterClasses[name] : literal(escaped ?? sign),
  );
  return `[${negated && "^"}${source}]`;
}

// One expression with all stars could take exponential time, so the pieces between them are found one after another.
function piecesOf(pattern: string): RegExp[] {
  const pieces = [""];
  for (const sign of pattern.match(/\[[!^]?\]?(?:\[:\w+:\]|\\.|[^\]\\])*\]|\\.|./gsu) ?? []) {
    if (sign === "[") throw new SyntaxError("a set is not closed");
    if (sign === "*") pieces.push("");
    else if (sign === "?") pieces[pieces.length - 1] += ".";
    else pieces[pieces.length - 1] += sign.startsWith("[") ? setSource(sign) : literal(sign.replace(/^\\(?=.)/su, ""));
  }
  const last = pieces.length - 1;
  return pieces.map((piece, i) => new RegExp(`${i === 0 ? "^" : ""}${piece}${i === last ? "$" : ""}`, "su"));
}

function nameMatches(pieces: RegExp[], name: string): boolean {
  return pieces.every((piece) => {
    const found = piece.exec(name);
    if (found) name = name.slice(found.index + found[0].length);
    return found;
  });
}

// As in git, a pattern that can't be read matches nothing.
function parseLine(line: string): Rule[] {
  const text = line.match(/^(?:[ \t]*(?:\\.?|[^ \t\\]))*/su)![0];
  const pattern = text.replace(/^!|\/$/g, "");
  if (!pattern || text.startsWith("#")) return [];
  const names = pattern.includes("/") ? pattern.replace(/^\//, "").split("/") : [anyFolders, pattern];
  try {
    const parts = names.map((name) => (/^\*\*+$/.test(name) ? anyFolders : piecesOf(name)));
    if (parts.at(-1) === anyFolders) parts.push(piecesOf("*"));
    return [{ takes: text.startsWith("!"), foldersOnly: text.endsWith("/"), parts }];
  } catch {
    return [];
  }
}

// `reached[n]` says whether the parts so far can match the first n names.
function ruleMatches({ parts }: Rule, names: string[]): boolean {
  let reached = [true, ...names.map(() => false)];
  for (const part of parts) {
    const [before, first] = [reached, reached.indexOf(true)];
    if (first < 0) return false;
    reached = before.map((_, n) => (part === anyFolders ? n >= first : n > 0 && before[n - 1] && nameMatches(part, names[n - 1])));
  }
  return reached[names.length];
}

async function readRules(file: File): Promise<Rule[]> {
  const text = file.size > ignoreBytesMax ? "\0" : await file.text();
  if (text.includes("\0") || text.includes("\ufffd")) throw new Error(t("ignoreFileUnusable", file.webkitRelativePath));
  return text.split(/[\r\n]/).flatMap(parseLine);
}

// As in git, the last matching rule wins, inner folders' rules come last, and "!" can't reach into an ignored folder.
export async function ignoredBy(files: File[]): Promise<(file: File) => boolean> {
  const rules = new Map<string, Rule[]>();
  for (const file of files.filter((each) => each.webkitRelativePath && each.name === ignoreFileName))
    rules.set(file.webkitRelativePath.slice(0, -ignoreFileName.length - 1), await readRules(file));
  const folders = new Map<string, boolean>();
  const isIgnored = (names: string[], isFolder: boolean): boolean => {
    if (names.length < 2) return false;
    const parent = names.slice(0, -1);
    if (!folders.has(parent.join("/"))) folders.set(parent.join("/"), isIgnored(parent, true));
    if (folders.get(parent.join("/"))) return true;
    const matching = parent.flatMap((_, depth) =>
      (rules.get(names.slice(0, depth + 1).join("/")) ?? []).filter(
        (rule) => (isFolder || !rule.foldersOnly) && ruleMatches(rule, names.slice(depth + 1)),
      ),
    );
    return matching.at(-1)?.takes === false;
  };
  return (file) => rules.size > 0 && isIgnored(file.webkitRelativePath.split("/"), false);
}
