// Translates into Chinese the texts that the daemon has only in English, by patterns, as the command's retold() does.
import { remarkSentences } from "./generated/remarks";

function valuesIn(text: string, pattern: string): string[] | undefined {
  const [first, ...literals] = pattern.split("{}");
  if (!text.startsWith(first)) return undefined;
  const values = [];
  let rest = text.slice(first.length);
  for (const [i, literal] of literals.entries()) {
    const end = i === literals.length - 1 ? rest.lastIndexOf(literal) : rest.indexOf(literal);
    if (end < 0) return undefined;
    values.push(rest.slice(0, end));
    rest = rest.slice(end + literal.length);
  }
  return rest ? undefined : values;
}

const known = (text: string) => remarkSentences.find(([pattern]) => valuesIn(text, pattern));

export function inChinese(text: string, depth = 8): string {
  if (depth === 0) return text;
  const part = (words: string) => inChinese(words, depth - 1);
  const whole = known(text);
  for (const { 0: mark, index = 0 } of text.matchAll(/(?!^)[,;] /g)) {
    const [head, tail] = [text.slice(0, index), text.slice(index + 2)];
    if (known(mark + tail)?.[0].startsWith(mark)) return part(head) + part(mark + tail);
    if (!whole || (known(head) && known(tail) && !whole[0].startsWith("{}"))) return part(head) + mark + part(tail);
  }
  if (!whole) return text;
  const values = valuesIn(text, whole[0])!;
  return whole[1].replace(/\{\d\}/g, (slot) => part(values[Number(slot[1]) - 1]));
}
