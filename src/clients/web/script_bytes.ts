// A script that is not UTF-8, while it is edited as text. Its encoding is guessed only to show it: each line that is
// left as it was goes back with the bytes that it came with.

// Bytes are held as atob() gives them, one in each character.
export interface Original {
  text: string;
  encoding: "GBK" | "Latin-1";
  bytesOfLine: Map<string, string>;
}

function decoded(bytes: string, encoding: string): string | undefined {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0)));
  } catch {
    return undefined;
  }
}

export function originalOf(base64: string): Original {
  const lines = atob(base64).split("\n");
  const foreign = lines.filter((line) => decoded(line, "utf-8") === undefined).join("\n");
  // Four high bytes in a row suggest two Chinese characters: western words don't have four accented letters in a row.
  const isGbk = /[\x81-\xfe]{4}/.test(foreign) && decoded(foreign, "gbk") !== undefined;
  const shown = lines.map((line) => decoded(line, "utf-8") ?? decoded(line, isGbk ? "gbk" : "latin1") ?? line);
  return {
    text: shown.join("\n"),
    encoding: isGbk ? "GBK" : "Latin-1",
    bytesOfLine: new Map(shown.map((line, index) => [line, lines[index]])),
  };
}

// The field of the API that holds the script.
export function scriptField(script: string, original?: Original): { script: string } | { script_base64: string } {
  if (!original) return { script };
  const utf8 = (line: string) => Array.from(new TextEncoder().encode(line), (byte) => String.fromCharCode(byte));
  const lines = script.split("\n").map((line) => original.bytesOfLine.get(line) ?? utf8(line).join(""));
  return { script_base64: btoa(lines.join("\n")) };
}
