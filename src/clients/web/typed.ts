// Converts what people type into a field to the form that the daemon reads.

// Converts the full-width digits, letters and punctuation of a Chinese keyboard to ordinary ones.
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

// Reads a Chinese numeral up to 999, such as "一百二十".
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

function withDigits(text: string): string {
  return text.toLowerCase().replace(/[零一二两三四五六七八九十百]+/g, (number) => String(chineseNumber(number)));
}

export function timeWord(seconds: number): string {
  return seconds % 3600 === 0 ? `${seconds / 3600}h` : seconds % 60 === 0 ? `${seconds / 60}m` : `${seconds}s`;
}

// "2小时", "一个半小时" and "2 hours" become "2h", "90m" and "2h". Anything else is left to the daemon.
export function asTime(typed: string): string {
  const text = plain(typed);
  const words = withDigits(text)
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

// Whether the text is a bare number, such as "2" or "两".
export function lacksUnit(typed: string): boolean {
  return /^\d+(\.\d+)?$/.test(withDigits(plain(typed)));
}

// Returns 0 unless the text is a duration with a unit, or has the form "H:MM:SS".
export function secondsIn(typed: string): number {
  const [, count = 0, unit] = asTime(plain(typed).replace(/^(\d+):(\d\d):(\d\d)$/, "$1h$2m$3s")).match(/^(\d+)([hms])$/) ?? [];
  return Number(count) * (unit === "h" ? 3600 : unit === "m" ? 60 : 1);
}

const dayWords: Record<string, number> = { 今天: 0, today: 0, 明天: 1, 明早: 1, tomorrow: 1, 后天: 2 };
const momentWords = new RegExp(
  `^(?:(${Object.keys(dayWords).join("|")})|(\\d{4})[-/年](\\d\\d?)[-/月](\\d\\d?)[日号]?)?[\\st]*` +
    "(早上|上午|下午|晚上)?\\s*(?:(\\d\\d?)(?::(\\d\\d)|点(?:(半)|(\\d\\d?)分?)?))?$",
);

// Writes a time with the reader's zone, as in "2026-12-24T18:00+08:00".
function momentWord(time: Date): string {
  const east = -time.getTimezoneOffset();
  const clockOf = (minutes: number) => new Date(minutes * 60_000).toISOString();
  const zone = `${east < 0 ? "-" : "+"}${clockOf(Math.abs(east)).slice(11, 16)}`;
  return clockOf(time.getTime() / 60_000 + east).slice(0, 16) + zone;
}

// Accepts a duration, or a time such as "07:00", "明天7点" or "2026-12-24 18:00". A time gets the reader's zone, since
// the daemon's may differ. An hour without a day means the next such hour.
export function asDeadline(typed: string, now = new Date()): string {
  const found = withDigits(plain(typed)).match(momentWords);
  if (!found || !(found[1] || found[2] || found[6])) return asTime(typed);
  const [, dayWord, year, month, day, partOfDay, hour = 0, minute, half, minuteInWords] = found;
  const hours = Number(hour) + (["下午", "晚上"].includes(partOfDay) && Number(hour) < 12 ? 12 : 0);
  const minutes = half ? 30 : Number(minute ?? minuteInWords ?? 0);
  const time = year ? new Date(Number(year), Number(month) - 1, Number(day)) : new Date(now);
  if (hours > 24 || minutes > 59 || (year && time.getMonth() !== Number(month) - 1)) return plain(typed);
  time.setDate(time.getDate() + (dayWords[dayWord] ?? 0));
  time.setHours(partOfDay === "晚上" && hours === 12 ? 24 : hours, minutes, 0, 0);
  if (!year && !dayWord && time <= now) time.setDate(time.getDate() + 1);
  return momentWord(time);
}

// "１，２００ 元" becomes "1200". A comma that does not stand before three digits is left to the daemon, which refuses it.
export function asAmount(typed: string): string {
  return plain(typed).replace(/^¥\s*|\s*元$|,(?=\d{3}(?!\d))/g, "");
}
