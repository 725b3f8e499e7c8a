// What people type into a field, as the daemon reads it.

// A Chinese keyboard writes digits, letters and punctuation in full width.
export function plain(text: string): string {
  return text.normalize("NFKC").trim();
}

export function asList(text: string): string {
  return plain(text)
    .split(/[\s,、]+/)
    .filter(Boolean)
    .join(",");
}

const units: [RegExp, number][] = [
  [/^(天|日|d|days?)$/, 86400],
  [/^(小时|小時|钟头|时|h|hrs?|hours?)$/, 3600],
  [/^(分钟|分鐘|分|m|mins?|minutes?)$/, 60],
  [/^(秒钟|秒|s|secs?|seconds?)$/, 1],
];

// Up to 999: "一百二十".
function chineseNumber(text: string): number {
  let sum = 0;
  let digit = 0;
  for (const sign of text.replaceAll("两", "二")) {
    const factor = { 十: 10, 百: 100 }[sign];
    sum += factor ? (digit || 1) * factor : 0;
    digit = factor ? 0 : "零一二三四五六七八九".indexOf(sign);
  }
  return sum + digit;
}

// "2h", "90m", "45s"
export function timeWord(seconds: number): string {
  return seconds % 3600 === 0 ? `${seconds / 3600}h` : seconds % 60 === 0 ? `${seconds / 60}m` : `${seconds}s`;
}

// "2小时", "一个半小时" and "2 hours" become "2h", "90m" and "2h". Anything else is left to the daemon.
export function asTime(typed: string): string {
  const text = plain(typed);
  const words = text
    .toLowerCase()
    .replace(/[零一二两三四五六七八九十百]+/g, (number) => String(chineseNumber(number)))
    .replace(/(\d+)\s*个半/g, "$1.5")
    .replace(/(\d+)\s*(天|小时|分钟?)半/g, "$1.5$2")
    .replaceAll("半", " 0.5")
    .replaceAll("个", "");
  let seconds = 0;
  const rest = words.replace(/(\d+(?:\.\d+)?)\s*([^\d\s]+)/g, (all, number, unit) => {
    const size = units.find(([names]) => names.test(unit))?.[1];
    seconds += Number(number) * (size ?? 0);
    return size ? "" : all;
  });
  return rest.trim() || seconds === 0 ? text : timeWord(Math.ceil(Number(seconds.toFixed(3))));
}
