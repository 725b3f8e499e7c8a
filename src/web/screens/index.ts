// All screens. To add one: its file, its line here, and its texts in english.ts and chinese.ts.
import type { FunctionComponent } from "preact";
import type { IconName } from "../parts/icon";
import type { Text } from "../text";
import type { Me } from "../types";
import { Audit } from "./audit";
import { JobScreen } from "./job";
import { Jobs, MyJobs } from "./jobs";
import { Money } from "./money";
import { NewJob } from "./new_job";
import { Overview } from "./overview";
import { Platform } from "./platform";
import { Sites } from "./sites";
import { TrustScreen } from "./trust";

export interface Screen {
  path: string;
  title: Text;
  icon: IconName;
  roles: Me["role"][];
  View: FunctionComponent;
  Detail?: FunctionComponent<{ id: string }>; // at #/PATH/ID
}

const everybody: Me["role"][] = ["operator", "user", "reader"];
const submitters: Me["role"][] = ["operator", "user"];

// The first one of a role is where it begins.
export const screens: Screen[] = [
  { path: "overview", title: "overview", icon: "gauge", roles: ["operator", "reader"], View: Overview },
  { path: "mine", title: "myJobs", icon: "person", roles: ["user"], View: MyJobs },
  { path: "jobs", title: "jobs", icon: "list", roles: everybody, View: Jobs, Detail: JobScreen },
  { path: "new", title: "newJob", icon: "plus", roles: submitters, View: NewJob },
  { path: "sites", title: "sites", icon: "network", roles: everybody, View: Sites },
  { path: "platform", title: "platform", icon: "tiles", roles: submitters, View: Platform },
  { path: "money", title: "money", icon: "wallet", roles: submitters, View: Money },
  { path: "trust", title: "trust", icon: "shield", roles: ["operator"], View: TrustScreen },
  { path: "audit", title: "audit", icon: "page", roles: ["operator"], View: Audit },
];
