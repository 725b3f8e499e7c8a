// The homes that a person's jobs keep, each by its newest version.
import { change, useAnswer } from "../api";
import { Panel, Table } from "../parts";
import { Guarded } from "../parts/guarded";
import { state } from "../state";
import { bytes, moment, t } from "../text";
import type { Reply, Schemas } from "../types";

function cells(workspace: Schemas["Workspace"]) {
  const { name, job, problem } = workspace;
  return [
    name,
    bytes(workspace.bytes),
    problem ? <span class="problem">{t("workspaceUnsaved", problem)}</span> : moment(workspace.added),
    job ? (
      <a href={`#/jobs/${job}`}>{job}</a>
    ) : (
      <Guarded
        label={t("datasetRemove")}
        question={t("confirmWorkspaceRemove", name)}
        class="danger"
        run={() => change("DELETE", `workspaces/${name}`)}
      />
    ),
  ];
}

export function Workspaces() {
  const all = useAnswer<Reply<"list_workspaces">>("workspaces").value?.workspaces ?? [];
  const own = all.filter((each) => each.owner === state.me!.user);
  const newest = own.filter((each, i) => each.name !== own[i + 1]?.name);
  if (!newest.length) return null;
  return (
    <Panel title="workspaces">
      <Table heads={["name", "size", "workspaceSaved", "rowActions"]} rows={newest} cells={cells} empty="noDatasets" />
    </Panel>
  );
}
