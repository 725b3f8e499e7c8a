// A list's filters are in the address: it can be passed on, and the way back finds them again.
import { place, redraw } from "../state";

// For a Field or a Choice.
export function filter(name: string, usual = "") {
  const { path, query } = place();
  const set = (value: string) => {
    query.set(name, value);
    history.replaceState(null, "", `#/${path.join("/")}?${query}`);
    redraw();
  };
  return { value: query.get(name) ?? usual, set };
}

// As the API takes them. The days "from" and "until" are by the reader's clock.
export function filtersInAddress(): Record<string, string | number> {
  const { from, until, ...others } = Object.fromEntries(place().query);
  const time = (text: string) => Math.max(0, Date.parse(text));
  return { ...others, from_ms: time(`${from}T00:00`), until_ms: time(`${until}T23:59:59.999`) };
}

// Without the empty ones.
export function queryOf(filters: Record<string, string | number>): string {
  const given = Object.entries(filters).filter(([, value]) => value);
  return String(new URLSearchParams(given.map(([name, value]) => [name, String(value)])));
}
