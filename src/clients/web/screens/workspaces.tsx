// The homes that a person's jobs keep, each by its newest version. An administrator also sees those of other members.
import { change, useAnswer } from "../api";
import { Panel, Table } from "../parts";
import { Guarded } from "../parts/guarded";
import { state } from "../state";
import { bytes, moment, t } from "../text";
import type { Reply, Schemas } from "../types";

type Workspace = Schemas["Workspace"];

const isOwn = (workspace: Workspace) => workspace.owner === state.me!.user;

// Tells the user that a restore of the site has reset the workspace to this version, or has lost its files.
export function restoredText({ added, files }: { added: string; files: number }): string {
  return files ? t("workspaceWentBack", moment(added)) : t("workspaceNotInBackup");
}

function Saved({ workspace }: { workspace: Workspace }) {
  const { problem, restored, added } = workspace;
  if (problem) return <span class="problem">{t("workspaceUnsaved", problem)}</span>;
  return restored ? <span class="problem">{restoredText(workspace)}</span> : <>{moment(added)}</>;
}

function cells(workspace: Workspace) {
  const { name, owner, job } = workspace;
  const title = isOwn(workspace) ? name : `${name} (${workspace.owner_name ?? owner})`;
  const query = isOwn(workspace) ? "" : `?user=${encodeURIComponent(owner)}`;
  return [
    title,
    bytes(workspace.bytes),
    <Saved workspace={workspace} />,
    job ? (
      <a href={`#/jobs/${job}`}>{job}</a>
    ) : (
      <Guarded
        label={t("datasetRemove")}
        question={t("confirmWorkspaceRemove", title)}
        class="danger"
        run={() => change("DELETE", `workspaces/${name}${query}`)}
      />
    ),
  ];
}

function List({ title, rows }: { title: "workspaces" | "workspacesOfMembers"; rows: Workspace[] }) {
  if (!rows.length) return null;
  return (
    <Panel title={title}>
      <Table heads={["name", "size", "workspaceSaved", "rowActions"]} rows={rows} cells={cells} empty="noDatasets" />
    </Panel>
  );
}

export function Workspaces() {
  const administers = state.me!.organisation?.role === "administrator";
  const path = administers ? "workspaces?all=true" : "workspaces";
  const all = useAnswer<Reply<"list_workspaces">>(path).value?.workspaces ?? [];
  const newest = all.filter((each, i) => each.name !== all[i + 1]?.name || each.owner !== all[i + 1]?.owner);
  return (
    <>
      <List title="workspaces" rows={newest.filter(isOwn)} />
      {administers && <List title="workspacesOfMembers" rows={newest.filter((each) => !isOwn(each))} />}
    </>
  );
}
