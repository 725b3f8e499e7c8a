// The regions behind centres, and the work that went through each centre. A federation without centres shows neither.
import { modelName } from "../cards";
import { Panel, Table } from "../parts";
import { state } from "../state";
import { amount, listed, regionName, siteName, t } from "../text";
import type { RegionSum, Site } from "../types";

export function OtherRegions() {
  if (state.otherRegions.length === 0) return null;
  const cells = (row: RegionSum) => [
    regionName(row.region) || "–",
    row.model === "cpu" ? t("cores") : modelName(row.model),
    `${amount(row.units_free)} / ${amount(row.units)}`,
    row.tflops > 0 ? amount(row.tflops / 1000, 1) : "–",
    listed(row.through.map(siteName)),
  ];
  return (
    <Panel title="otherRegions">
      <Table heads={["region", "model", "freeOfAll", "planPflops", "centre"]} rows={state.otherRegions} cells={cells} />
    </Panel>
  );
}

export function PassedRuns() {
  const centres = [...state.sites.values()].filter((site) => site.passed && !site.is_outer);
  if (centres.length === 0) return null;
  const cells = ({ site, passed }: Site) => [
    siteName(site),
    t("withRemark", amount(passed!.outward), amount(passed!.outward_open)),
    t("withRemark", amount(passed!.inward), amount(passed!.inward_open)),
  ];
  return (
    <Panel title="passedRuns">
      <Table whole heads={["centre", "passedOutward", "passedInward"]} rows={centres} cells={cells} />
    </Panel>
  );
}
