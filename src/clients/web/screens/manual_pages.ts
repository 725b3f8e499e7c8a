// The page of the manual that explains each screen. The screen's errors and empty tables link to it.
import type { ManualPage } from "../parts/manual_link";
import type { Me } from "../types";

type Pages = Record<string, ManualPage>;

const pages: Pages = {
  account: "docs/companies/sign-in.md",
  audit: "docs/operators/audit.md",
  balance: "docs/companies/balance.md",
  bills: "docs/accountants/quickstart.md",
  capacity: "docs/operators/plan-capacity.md",
  datasets: "docs/users/datasets.md",
  earnings: "docs/accountants/bills.md",
  images: "docs/companies/own-code.md",
  jobs: "docs/companies/own-code.md",
  join: "docs/companies/sign-in.md",
  lending: "docs/operators/lending.md",
  machine: "docs/companies/machines.md",
  machines: "docs/companies/machines.md",
  mine: "docs/companies/own-code.md",
  money: "docs/users/money.md",
  new: "docs/companies/own-code.md",
  nodes: "docs/operators/bad-morning.md",
  organisation: "docs/companies/organisation.md",
  organisations: "docs/operators/platform.md",
  overview: "docs/operators/monitoring.md",
  platform: "docs/companies/quickstart.md",
  prices: "docs/operators/billing.md",
  rentals: "docs/operators/rentals.md",
  selling: "docs/operators/selling.md",
  services: "docs/users/serve-a-model.md",
  sites: "docs/concepts.md",
  statement: "docs/companies/balance.md",
  tokens: "docs/operators/access.md",
  trust: "docs/operators/federation.md",
  vouchers: "docs/accountants/claims.md",
};

const operatorPages: Pages = {
  ...pages,
  balance: "docs/operators/platform.md",
  money: "docs/operators/billing.md",
  platform: "docs/operators/templates.md",
  sites: "docs/operators/federation.md",
};

export function manualPageOf(me: Me | null, path = ""): ManualPage {
  if (!me) return "docs/companies/sign-in.md";
  return (me.role === "operator" ? operatorPages : pages)[path] ?? "docs/companies/web.md";
}
