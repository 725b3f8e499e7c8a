// What the page reads of the API's answers (docs/api/openapi.json).
export interface Reason {
  code: string;
  values: Values;
}
export type Values = Record<string, string | number | Reason[]>;
export interface Reasoned {
  reason_code?: string;
  reason_values?: Values;
}
export interface Me {
  user: string;
  role: "reader" | "user" | "operator";
  site: string;
  title: string;
  sees: "own" | "all";
  person?: { name: string } | null; // of a platform
  organisation?: (Organisation & Pick<OrgMember, "role">) | null;
  platform?: boolean;
}
export interface Organisation {
  id: string;
  name: string;
  contact: string;
  registry_number: string;
  purpose: string;
  state: "pending" | "approved" | "rejected" | "suspended";
  reason: string;
  registered: string;
  members: number;
}
export interface OrgMember {
  id: string;
  user: string;
  name: string;
  role: "member" | "administrator";
  issuer: string;
  since: string;
}
export interface Job extends Reasoned {
  id: string;
  number: number;
  task: number | null;
  epoch: number;
  name: string;
  user: string;
  state: string;
  origin: string;
  host: string | null;
  where: string;
  time_limit_s: number;
  age_s: number;
  submitted: string;
  started: string | null;
  ended: string | null;
  expected_start: string | null;
  next_code: string;
  next_values: Values;
  outputs_home: boolean;
  array_counts: Record<string, number> | null;
  array_tasks_held?: number;
  array_waiting: string;
  request: {
    nodes: number;
    cores_per_node: number;
    accelerators_per_node: number;
    memory_bytes_per_node: number;
    models: string[];
    prefer?: string; // only where offers rank by cost or CO2
    deadline?: string;
    max_cost?: string;
    volumes?: { kind: string; name?: string; model?: string }[];
  };
  submission: { folder?: string; options?: Record<string, string> };
  cost: {
    amount: string;
    currency: string;
    budget: string;
    set_aside: string;
    voucher_part?: string;
    own_part?: string;
  } | null;
  outcome: {
    state: string;
    exit_code: number;
    elapsed_s: number;
    memory_peak_bytes: number;
    conflicts?: number;
    missing: { count: number; files: { path: string; why_code: string; why_values: Values }[] };
  } | null;
}
export interface JobList {
  total: number;
  jobs: Job[];
}
export interface Energy {
  estimated_kwh?: number | null;
  estimated_co2_kg?: number | null;
}
export interface Bid extends Reasoned, Energy {
  site: string;
  pool?: string;
  model?: string;
  start_s?: number;
  price_per_hour?: number;
  cost?: string;
  at_most?: string;
  voucher_part?: string; // of at_most
  own_part?: string;
  left?: string; // in the budget, after at_most
  currency?: string;
  rank?: number;
  speed?: number;
  deferred?: boolean;
  late?: boolean;
  unreliable?: boolean;
  above_max_cost?: boolean;
  time_covered_s?: number;
  offers: boolean;
  chosen: boolean | number;
}
export interface Quote {
  quotes: Bid[];
  ranked_by: "time" | "cost" | "co2";
  budget?: { name: string; available: string; currency: string };
}
export interface Submitted {
  id: string;
  budget_warnings?: Reason[];
  deadline_warnings?: Reason[];
}
export interface Budget {
  name: string;
  currency: string;
  balance: string;
  set_aside: string;
  available: string;
  charged: string;
  monthly: string;
  overdraft: string;
  members: string[];
  low: boolean;
  closed: boolean;
}
export interface Charge extends Energy {
  job: string;
  user: string;
  budget: string;
  host: string;
  booked: string;
  amount: string;
  voucher: string;
  voucher_part: string;
  own_part: string;
  name: string;
  number: number;
  corrects: number | null;
  text: string;
  currency: string;
  ended: string | null;
  billed_s: number;
}
export interface Usage {
  this_month: string;
  usage: (Energy & {
    month: string;
    origin: string;
    host: string;
    budget: string;
    pool: string;
    runs: number;
    billed_unit_hours: number;
    amount: string;
    currency: string;
  })[];
}
export interface Bill {
  id: string;
  host: string;
  origin: string;
  total: string;
  objected: string;
  paid: string;
  currency: string;
  open: string;
  first: number;
  last: number;
  one_sided: boolean;
  host_owner: { signed_at: string | null; legal_name: string };
  origin_owner: Bill["host_owner"];
  objections: BillAct[];
  payments: BillAct[];
}
export interface BillAct {
  at: string;
  charge: number | null;
  amount: string;
  text: string;
}
export interface BillList {
  bills: Bill[];
  lists: { host: string; origin: string; unbilled: string; currency: string }[];
}
export interface Why {
  queue_code?: string;
  queue_values?: Values;
  job: Job;
  note: {
    at: number;
    how_code?: string;
    how_values?: Values;
    sites: (Bid & { start?: number; transfer?: number; total?: number })[];
  } | null;
}
export interface Pool {
  pool: string;
  model: string;
  nodes: number;
  cores_per_node: number;
  memory_bytes_per_node: number;
  units: number;
  units_free: number | null;
  accelerators_per_node: number;
  tflops_per_unit: number;
  price_per_unit_hour: number;
  wait_small_s: number | null;
}
export interface Site {
  site: string;
  title: string;
  region: string;
  state: string;
  self: boolean;
  connected: boolean;
  draining: boolean;
  rtt_s: number | null;
  age_s: number;
  maintenance: Status["maintenance"];
  currency: string;
  labels: string[];
  datasets: string[];
  pools: Pool[];
}
export interface Status {
  region: string;
  well: boolean;
  draining: boolean;
  maintenance: { from: string; until: string | null } | null;
  problems: (Reason & { warning: boolean })[];
  runs_here: number;
  jobs_pending: number;
  disk_free_bytes: number;
}
export interface Sample {
  at: string;
  accelerators_busy: number;
  cores_busy: number;
  waiting: number;
}
export interface Trust {
  federation: string | null;
  sites: {
    site: string;
    standing: string;
    self: boolean;
    banned: boolean;
    sponsor: string | null;
    expires: string | null;
    votes_against: number;
    votes_needed: number;
    promises_kept: number;
    promises_broken: number;
  }[];
  invitations: { invitation: string; site: string | null; region: string; expires: string }[];
}
export interface News {
  id: string;
  kind: string;
  at: string;
  job: string | null;
  site: string | null;
  user: string | null;
  text: string;
}
export interface Entry {
  path: string;
  kind?: string;
  mode?: string;
  size_bytes?: number;
  chunks?: string[];
}
export interface JobForm {
  name: string;
  environment: Record<string, string>;
  resources: { nodes: number; cores_per_node: number; accelerators_per_node?: number; time_limit_s?: number };
}
