// Names for the API's types, which the build makes of docs/api/openapi.json.
import type { components, operations } from "./generated/openapi";

export type Schemas = components["schemas"];

type Bodies<Responses> = {
  [Status in keyof Responses]: Responses[Status] extends { content: { "application/json": infer Body } } ? Body : never;
}[keyof Responses];
// What an operation answers when it succeeds.
export type Reply<Id extends keyof operations> = Bodies<operations[Id]["responses"]>;
// Makes `Fields` required, for fields that the API includes only in the answers to some requests.
export type With<T, Fields extends keyof T> = T & Required<Pick<T, Fields>>;

export type Bill = Schemas["Bill"];
export type BillAct = Schemas["BillAct"];
export type Budget = Schemas["Budget"];
export type Job = Schemas["Job"];
export type JobForm = Schemas["JobForm"] & { resources: Resources };
export type JobList = Schemas["JobList"];
export type Organisation = Schemas["Organisation"];
export type OrgMember = Schemas["OrgMember"];
export type Status = Schemas["Status"];
export type Submitted = Schemas["Submitted"];
export type Trust = Schemas["Trust"];
export type BillList = Schemas["Bills"];
export type Charge = With<Schemas["Charge"], "booked" | "voucher" | "voucher_part" | "own_part">;
export type Energy = Pick<Charge, "estimated_kwh" | "estimated_co2_kg">;
export type Entry = Schemas["ManifestForm"]["entries"][number];
export type Front = Reply<"get_front">;
export type Me = Reply<"get_me"> & { organisation?: Pick<OrgMember, "role"> | null };
export type News = Omit<Schemas["Event"], "kind"> & { id: string; kind: string; at: string };
export type Quote = With<Schemas["Quotes"], "ranked_by">;
export type Reason = { code: string; values: Values };
export type Resources = With<Schemas["Resources"], "nodes" | "cores_per_node">;
export type Sample = Reply<"get_history">["samples"][number];
type ListedSite = Schemas["Sites"]["sites"][number];
export type Pool = ListedSite["pools"][number];
// The page adds the state "unreached", and moves a centre's pools to `summed`.
export type Site = Omit<ListedSite, "state"> & { state: string; summed?: Pool[] };
export type RegionSum = Schemas["RegionSum"];
export type Usage = Omit<Schemas["Usage"], "usage"> & { usage: Required<Schemas["UsageSum"]>[] };
export type Values = Schemas["ReasonValues"];

// A quote, or a site in the note of a placement. The API leaves the form of that note open.
export interface Bid extends With<Partial<Omit<Quote["quotes"][number], "chosen">>, "site" | "offers"> {
  chosen: boolean | number;
}
export interface Why extends Omit<Schemas["Why"], "note"> {
  note: {
    at: number;
    how_code?: string;
    how_values?: Values;
    sites: (Bid & { start?: number; transfer?: number; total?: number })[];
  } | null;
}
