// The texts of budgets, vouchers and bills.
import type { Texts } from ".";

export default {} satisfies Texts;
