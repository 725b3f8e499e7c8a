// All screens. To add one: its file, its line here and in manual_pages.ts, and its texts in texts/.
// The first view has a budget of bytes, so a screen that only operators and readers open goes into operators.ts.
import type { FunctionComponent } from "preact";
import type { IconName } from "../parts/icon";
import { siteName, type Text } from "../text";
import type { Me } from "../types";
import { BalanceScreen, MyBalance } from "./balance";
import { DatasetFiles } from "./dataset_files";
import { Datasets } from "./datasets";
import { Images } from "./images";
import { JobScreen } from "./job";
import { Jobs, MyJobs } from "./jobs";
import { Machines } from "./machines";
import { Services } from "./services";
import { Money } from "./money";
import { MyOrganisation, Registration } from "./my_organisation";
import { NewJob } from "./new_job";
import { fetched, onDemand } from "./on_demand";
import { Apply } from "./passwords";
import { Platform } from "./platform";
import { Rentals } from "./rentals";
import { SiteScreen } from "./site";
import { Join, SignIn } from "./sign_in";
import { Sites } from "./sites";
import { StatementScreen, MyStatement } from "./statement";
import { Account, Tokens } from "./tokens";

// A visitor has not signed in. A newcomer has, but belongs to no approved organisation.
type Role = Me["role"] | "visitor" | "newcomer" | "member" | "administrator";

export interface Screen {
  path: string;
  title: Text;
  icon?: IconName; // a screen without an icon is left out of the navigation
  roles: Role[];
  platform?: boolean; // true: only on a platform; false: only on other sites; unset: on both
  View: FunctionComponent;
  Detail?: FunctionComponent<{ id: string }>; // at #/PATH/ID
  nameOf?: (id: string) => string; // the heading of the Detail view
}

const MachineScreen = fetched(async () => (await import("./one_machine")).MachineScreen);
const MachineForm = fetched(async () => (await import("./one_machine")).MachineForm);

const company: Role[] = ["member", "administrator"];
const locals: Role[] = ["operator", "user", "reader"];
const submitters: Role[] = ["operator", "user", ...company];

const site: Screen[] = [
  { path: "overview", title: "overview", icon: "gauge", roles: ["operator", "reader"], View: onDemand("Overview") },
  {
    path: "sites",
    title: "sites",
    icon: "network",
    roles: ["operator", "reader"],
    View: Sites,
    Detail: SiteScreen,
    nameOf: siteName,
  },
  { path: "capacity", title: "planTitle", icon: "chart", roles: ["operator", "reader"], View: onDemand("Planning") },
  { path: "nodes", title: "nodesTitle", icon: "box", roles: ["operator"], View: onDemand("Nodes") },
  { path: "prices", title: "prices", icon: "tag", roles: ["operator"], View: onDemand("Prices") },
  { path: "trust", title: "trust", icon: "shield", roles: ["operator"], View: onDemand("TrustScreen") },
  { path: "tokens", title: "allTokens", icon: "key", roles: ["operator"], View: Tokens },
  { path: "audit", title: "audit", icon: "page", roles: ["operator"], View: onDemand("Audit") },
];

const work: Screen[] = [
  { path: "mine", title: "myJobs", icon: "person", roles: ["user"], View: MyJobs },
  { path: "platform", title: "platform", icon: "tiles", roles: ["operator", "user"], View: Platform },
  { path: "platform", title: "home", icon: "tiles", roles: company, View: Platform },
  {
    path: "jobs",
    title: "jobs",
    icon: "list",
    roles: [...locals, ...company],
    View: Jobs,
    Detail: JobScreen,
    nameOf: String,
  },
  { path: "new", title: "newJob", icon: "plus", roles: submitters, View: NewJob },
  { path: "machines", title: "machines", icon: "screen", roles: submitters, View: Machines, Detail: MachineScreen, nameOf: String },
  { path: "machine", title: "machineNew", roles: submitters, View: MachineForm },
  { path: "services", title: "services", icon: "network", roles: submitters, View: Services },
  { path: "datasets", title: "datasets", icon: "folder", roles: submitters, View: Datasets, Detail: DatasetFiles, nameOf: String },
  { path: "images", title: "images", icon: "box", roles: submitters, View: Images },
  {
    path: "sites",
    title: "sites",
    icon: "network",
    roles: ["user"],
    View: Sites,
    Detail: SiteScreen,
    nameOf: siteName,
  },
];

const business: Screen[] = [
  {
    path: "organisations",
    title: "orgList",
    icon: "building",
    roles: ["operator"],
    platform: true,
    View: onDemand("Organisations"),
    Detail: onDemand("OrganisationScreen"),
  },
  {
    path: "balance",
    title: "funds",
    icon: "plus",
    roles: ["operator"],
    platform: true,
    View: onDemand("Funds"),
    Detail: BalanceScreen,
  },
  { path: "statement", title: "statement", roles: ["operator"], platform: true, View: onDemand("Funds"), Detail: StatementScreen },
  { path: "selling", title: "selling", icon: "tag", roles: ["operator"], platform: true, View: onDemand("Selling") },
  { path: "vouchers", title: "vouchers", icon: "ticket", roles: ["operator"], platform: true, View: onDemand("Vouchers") },
  { path: "money", title: "money", icon: "wallet", roles: ["operator"], View: Money },
  { path: "bills", title: "bills", icon: "page", roles: ["operator"], View: onDemand("Bills"), Detail: onDemand("BillScreen"), nameOf: String },
  { path: "rentals", title: "rentals", icon: "home", roles: ["operator"], View: Rentals },
  { path: "lending", title: "lentTitle", icon: "gauge", roles: ["operator"], View: onDemand("Lending") },
  { path: "earnings", title: "earnings", icon: "chart", roles: ["operator"], View: onDemand("Earnings") },
];

const account: Screen[] = [
  { path: "balance", title: "balance", icon: "wallet", roles: company, View: MyBalance },
  { path: "statement", title: "statement", icon: "page", roles: ["administrator"], View: MyStatement },
  { path: "money", title: "money", icon: "wallet", roles: ["user"], View: Money },
  { path: "money", title: "usage", icon: "chart", roles: ["member"], View: Money },
  { path: "rentals", title: "rentals", icon: "home", roles: ["user", ...company], View: Rentals },
  { path: "organisation", title: "orgMine", icon: "building", roles: ["newcomer"], View: Registration },
  { path: "organisation", title: "orgMine", icon: "building", roles: company, View: MyOrganisation },
  { path: "account", title: "myAccount", icon: "key", roles: ["newcomer", ...company], View: Account },
  { path: "apply", title: "applyToJoin", roles: ["visitor"], View: Apply },
  { path: "join", title: "welcome", roles: ["visitor", "newcomer", ...company, ...locals], View: SignIn, Detail: Join },
];

export function roleOf(me: Me | null): Role {
  if (!me?.person) return me?.role ?? "visitor";
  const own = me.organisation;
  return own?.state === "approved" || own?.state === "suspended" ? own.role : "newcomer";
}

export interface Group {
  title: Text;
  screens: Screen[];
}

// The screens that this user may open, by group. The first one with an icon is the user's start screen.
export function screensOf(me: Me | null): Group[] {
  const isOpen = ({ roles, platform }: Screen) => roles.includes(roleOf(me)) && (!me || platform !== !me.platform);
  return Object.entries({ groupSite: site, groupBusiness: business, groupWork: work, groupAccount: account }).map(
    ([title, screens]) => ({ title: title as Text, screens: screens.filter(isOpen) }),
  );
}
