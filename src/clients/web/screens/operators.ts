// The screens that only operators open. The page fetches them as a script of their own, when the first is opened.
export { Audit } from "./audit";
export { Bills, BillScreen } from "./bills";
export { Earnings } from "./earnings";
export { Funds } from "./funds";
export { Lending } from "./lending";
export { Nodes } from "./nodes";
export { Organisations, OrganisationScreen } from "./organisations";
export { Prices } from "./prices";
export { Selling } from "./selling";
