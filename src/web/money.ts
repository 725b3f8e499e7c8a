// What the API says about organisations' money and vouchers.
import type { Budget, Charge } from "./types";

export interface Voucher {
  id: string;
  city: string;
  organisation: string;
  percent: string;
  cap: string;
  used: string;
  year: number;
  currency: string;
  models: string[];
  from: string;
  until: string;
  billed_only: boolean;
  state: string;
}
export interface City {
  name: string;
  key: string;
  trusted: boolean;
}
export interface OwnBudget extends Budget {
  member_names: string[];
}
export interface Balance {
  organisation: string;
  name: string;
  currency: string;
  balance: string;
  set_aside: string;
  available: string;
  budgets: OwnBudget[];
  vouchers: Voucher[];
  origin_key: string;
}
export interface Spending {
  name: string;
  runs: number;
  billed_unit_hours: number;
  total: string;
  voucher_total: string;
  own_total: string;
}
export interface Transfer {
  at: string;
  amount: string;
  reference: string;
  from?: string;
  to?: string;
}
export interface Statement extends Spending {
  issuer: string;
  month: string;
  this_month: string;
  currency: string;
  opening: string;
  topped_up: string;
  own_sum: string;
  closing: string;
  entries: Transfer[];
  moves: Transfer[];
  budgets: Spending[];
  members: Spending[];
  hosts: Spending[];
  charges: (Charge & { member: string })[];
  charges_left_out: number;
}
