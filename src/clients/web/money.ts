import type { Budget, Charge, Schemas, With } from "./types";

export type Voucher = Required<Omit<Schemas["Voucher"], "signed">>;
export type City = Required<Schemas["City"]>;
export type OwnBudget = With<Budget, "member_names">;
export type Balance = Omit<Schemas["Balance"], "budgets" | "vouchers"> & { budgets: OwnBudget[]; vouchers: Voucher[] };
export type Spending = Schemas["Spending"];
export type Transfer = Schemas["Transfer"];
export type Statement = Omit<Schemas["Statement"], "charges"> & { charges: With<Charge, "member">[] };
