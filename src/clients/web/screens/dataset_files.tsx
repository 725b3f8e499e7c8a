// The files of one data set or machine, folder by folder.
import type { ComponentChildren } from "preact";
import { useAnswer } from "../api";
import { shownPath, storedFile } from "../file_reading";
import { Pending, Table } from "../parts";
import { fileCells, Pictures } from "../parts/files";
import { Icon } from "../parts/icon";
import { place } from "../state";
import { t } from "../text";
import type { Schemas } from "../types";

type Listing = Schemas["DatasetFiles"];
const listedMax = 200;

interface Props {
  id: string;
  screen: "datasets" | "machines"; // a machine's files are those of its workspace
  children: ComponentChildren; // the buttons for the open folder
  actionsOn?: (path: string) => ComponentChildren;
  note?: string;
}

export function Files({ id, screen, children, actionsOn, note }: Props) {
  const route = `${screen === "datasets" ? screen : "workspaces"}/${encodeURIComponent(id)}`;
  const { query } = place();
  const [folder, offset] = [query.get("folder") ?? "", Number(query.get("offset"))];
  const queryOf = (path: string, skipped = 0) => `?folder=${encodeURIComponent(path)}&offset=${skipped}`;
  const address = (path: string, skipped = 0) => `#/${screen}/${id}${queryOf(path, skipped)}`;
  const answer = useAnswer<Listing>(`${route}/files${queryOf(folder, offset)}`);
  if (!answer.value) return <Pending answer={answer} />;
  const { files, more } = answer.value;
  const fileOf = ({ path, size_bytes }: Listing["files"][0]) => storedFile(route, path, size_bytes);
  const cells = (entry: Listing["files"][0]) => {
    if (entry.kind !== "folder") return entry.kind === "file" ? fileCells(fileOf(entry)) : [fileOf(entry).name, ""];
    return [
      <a class="row" href={address(entry.path)}>
        <Icon of="folder" /> {fileOf(entry).name}
      </a>,
      "",
    ];
  };
  const cellsWithActions = (entry: Listing["files"][0]) => {
    const [name, size] = cells(entry);
    if (!actionsOn) return [name, size];
    return [
      name,
      <div class="row end">
        {size} {actionsOn(entry.path)}
      </div>,
    ];
  };
  const names = folder.split("/").filter(Boolean);
  return (
    <section key={answer.key}>
      <div class="heading">
        <p class="row">
          {screen === "datasets" ? <a href="#/datasets">{t(screen)}</a> : <strong>{t("machineFiles")}</strong>}
          {[id, ...names].map((name, i) => [" / ", <a href={address(names.slice(0, i).join("/"))}>{shownPath(name)}</a>])}
        </p>
        <div class="row">{children}</div>
      </div>
      <Pictures files={files.filter((entry) => entry.kind === "file").map(fileOf)} />
      <Table heads={["file", "size"]} rows={files} id={(entry) => entry.path} cells={cellsWithActions} whole />
      {note && <small>{note}</small>}
      <div class="row">
        {offset > 0 && <a href={address(folder, Math.max(0, offset - listedMax))}>{t("previous")}</a>}
        {more && <a href={address(folder, offset + listedMax)}>{t("next")}</a>}
      </div>
    </section>
  );
}

export function DatasetFiles({ id }: { id: string }) {
  return (
    <Files id={id} screen="datasets">
      <a class="button primary" href={`#/new?dataset=${id}`}>
        {t("useInJob")}
      </a>
    </Files>
  );
}
