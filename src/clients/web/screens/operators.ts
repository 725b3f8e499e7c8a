// The screens that only operators and readers open. The page fetches them as one script, when the first is opened.
export { Audit } from "./audit";
export { Bills, BillScreen } from "./bills";
export { Earnings } from "./earnings";
export { Funds } from "./funds";
export { Lending } from "./lending";
export { Nodes } from "./nodes";
export { Organisations, OrganisationScreen } from "./organisations";
export { Overview } from "./overview";
export { Planning } from "./planning";
export { Prices } from "./prices";
export { Selling } from "./selling";
export { TrustScreen } from "./trust";
export { Vouchers } from "./vouchers";
