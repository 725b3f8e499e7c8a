// A list's filters are kept in the URL, so that a link to the list and the Back button both restore them.
import { place, redraw } from "../state";

// Returns the props that bind a Field or a Choice to one parameter of the URL.
export function filter(name: string, usual = "") {
  const { path, query } = place();
  const set = (value: string) => {
    query.set(name, value);
    history.replaceState(null, "", `#/${path.join("/")}?${query}`);
    redraw();
  };
  return { value: query.get(name) ?? usual, set };
}

// The URL's filters as the API takes them. The days "from" and "until" are in the reader's time zone.
export function filtersInAddress(): Record<string, string | number> {
  const { from, until, ...others } = Object.fromEntries(place().query);
  const time = (text: string) => Math.max(0, Date.parse(text));
  return { ...others, from_ms: time(`${from}T00:00`), until_ms: time(`${until}T23:59:59.999`) };
}

// Makes a query string of the filters that are not empty.
export function queryOf(filters: Record<string, string | number>): string {
  const given = Object.entries(filters).filter(([, value]) => value);
  return String(new URLSearchParams(given.map(([name, value]) => [name, String(value)])));
}
