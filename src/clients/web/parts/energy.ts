import { estimate, type Text } from "../text";
import type { Energy } from "../types";

// Two more columns for a table, if one of its rows has an estimate.
export function energyColumns(rows: Energy[]): { heads: Text[]; cells: (row: Energy) => string[] } {
  if (!rows.some((row) => row.estimated_kwh)) return { heads: [], cells: () => [] };
  return { heads: ["kwh", "co2"], cells: (row) => [row.estimated_kwh, row.estimated_co2_kg].map(estimate) };
}
