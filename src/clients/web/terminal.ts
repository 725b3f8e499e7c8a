// A log as a terminal shows it: colours are styles, and a progress line replaces itself.
export interface Span {
  text: string;
  style: string; // classes of styles/job.css
}
export type Line = Span[];

// A control sequence, a title or link, another escape, or a control character other than the tab.
const control = /\x1b\[([0-?]*)[ -/]*([@-~])|\x1b\][^\x07\x1b\n]*(?:\x07|\x1b\\)?|\x1b[ -/]*[0-~]|[\0-\b\n-\x1f\x7f]/g;
const unfinished = /\x1b(?:\[[0-?]{0,64}[ -/]?|\][^\x07\x1b\n]{0,2048}\x1b?|[ -/])?$/;
const lineLengthMax = 10_000; // a longer line goes on in the next

export function textOf(line: Line): string {
  return line.map((span) => span.text).join("");
}

export class Terminal {
  lines: Line[] = [[]];
  private row = 0;
  private column = 0;
  private returned = false; // after a carriage return: the next text replaces the current line
  private colour = "";
  private bold = false;
  private rest = ""; // the beginning of a sequence whose end has not come

  write(piece: string): void {
    const whole = this.rest + piece;
    this.rest = whole.slice(-4096).match(unfinished)?.[0] ?? "";
    const text = whole.slice(0, whole.length - this.rest.length);
    let at = 0;
    for (const found of text.matchAll(control)) {
      this.print(text.slice(at, found.index));
      this.obey(found[2] ?? found[0], found[1] ?? "");
      at = found.index + found[0].length;
    }
    this.print(text.slice(at));
  }

  // Removes and returns all lines but the last `kept`.
  trim(kept: number): Line[] {
    const gone = this.lines.splice(0, Math.max(0, this.lines.length - kept));
    this.row = Math.max(0, this.row - gone.length);
    return gone;
  }

  private print(text: string): void {
    if (!text) return;
    if (this.returned) this.clear();
    const style = `${this.colour}${this.bold ? " bold" : ""}`.trim();
    for (let at = 0; at < text.length; ) {
      if (this.column >= lineLengthMax) this.goTo(this.row + 1);
      const part = text.slice(at, at + lineLengthMax - this.column);
      const line = this.lines[this.row];
      if (line.at(-1)?.style === style) line.at(-1)!.text += part;
      else line.push({ text: part, style });
      this.column += part.length;
      at += part.length;
    }
    this.returned = false;
  }

  private obey(command: string, numbers: string): void {
    if (command === "\n") this.goTo(this.row + 1);
    else if (command === "\r" || command === "G") this.returned = true;
    else if (command === "A" || command === "F") this.goTo(Math.max(0, this.row - (Number(numbers) || 1)));
    else if (command === "K" && (this.returned || numbers === "2")) this.clear();
    else if (command === "\b") this.backspace();
    else if (command === "m") this.setStyle(numbers.split(";").map((each) => parseInt(each) || 0), numbers);
  }

  private goTo(row: number): void {
    this.lines[(this.row = row)] ??= [];
    this.column = 0;
    this.returned = true;
  }

  private clear(): void {
    this.lines[this.row] = [];
    this.column = 0;
  }

  private backspace(): void {
    const line = this.lines[this.row];
    const last = line.at(-1);
    if (!last || this.column === 0) return;
    last.text = last.text.slice(0, -1);
    if (!last.text) line.pop();
    this.column--;
  }

  // Eight colours, bright or not. Backgrounds and other colours are left out: they could make a text unreadable.
  private setStyle(codes: number[], written: string): void {
    for (let i = 0; i < codes.length; i++) {
      const code = codes[i];
      if (code === 0 || code === 22 || code === 1) this.bold = code === 1;
      if (code === 0 || code === 38 || code === 39) this.colour = "";
      if ((code >= 30 && code <= 37) || (code >= 90 && code <= 97)) this.colour = `colour${code % 10}`;
      if ((code === 38 || code === 48) && !written.includes(":")) i += codes[i + 1] === 5 ? 2 : 4;
    }
  }
}
