// The regions behind centres, and the work that went through each centre. A federation without centres shows neither.
import { modelName } from "../cards";
import { Panel, Table } from "../parts";
import { state } from "../state";
import { amount, listed, siteName, t } from "../text";
import type { RegionSum, Site } from "../types";

export function OtherRegions() {
  if (state.otherRegions.length === 0) return null;
  const cells = (row: RegionSum) => [
    row.region || "–",
    row.model === "cpu" ? t("cores") : modelName(row.model),
    `${amount(row.units_free)} / ${amount(row.units)}`,
    row.tflops > 0 ? amount(row.tflops / 1000, 1) : "–",
    listed(row.through.map(siteName)),
  ];
  return (
    <Panel title="otherRegions" tools={<small>{t("otherRegionsHelp")}</small>}>
      <Table heads={["region", "model", "freeOfAll", "planPflops", "through"]} rows={state.otherRegions} cells={cells} />
    </Panel>
  );
}

export function PassedRuns() {
  const centres = [...state.sites.values()].filter((site) => site.passed);
  if (centres.length === 0) return null;
  const cells = ({ site, is_outer, passed }: Site) => [
    is_outer ? t("withRemark", siteName(site), t("outerCentre")) : siteName(site),
    ...[passed!.outward, passed!.outward_open, passed!.inward, passed!.inward_open].map((count) => amount(count)),
  ];
  return (
    <Panel title="passedRuns" tools={<small>{t("passedRunsHelp")}</small>}>
      <Table
        whole
        heads={["centre", "passedOutward", "passedOutwardOpen", "passedInward", "passedInwardOpen"]}
        rows={centres}
        cells={cells}
      />
    </Panel>
  );
}
