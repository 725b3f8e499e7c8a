// The files of one data set or machine, folder by folder.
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

// A machine's files are those of its workspace.
function Files({ id, screen }: { id: string; screen: "datasets" | "machines" }) {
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
  const names = folder.split("/").filter(Boolean);
  return (
    <section key={answer.key}>
      <div class="heading">
        <p class="row">
          <a href={`#/${screen}`}>{t(screen)}</a>
          {[id, ...names].map((name, i) => [" / ", <a href={address(names.slice(0, i).join("/"))}>{shownPath(name)}</a>])}
        </p>
        {screen === "datasets" && (
          <a class="button primary" href={`#/new?dataset=${id}`}>
            {t("useInJob")}
          </a>
        )}
      </div>
      <Pictures files={files.filter((entry) => entry.kind === "file").map(fileOf)} />
      <Table heads={["file", "size"]} rows={files} cells={cells} whole />
      <div class="row">
        {offset > 0 && <a href={address(folder, Math.max(0, offset - listedMax))}>{t("previous")}</a>}
        {more && <a href={address(folder, offset + listedMax)}>{t("next")}</a>}
      </div>
    </section>
  );
}

export const DatasetFiles = ({ id }: { id: string }) => <Files id={id} screen="datasets" />;
export const MachineFiles = ({ id }: { id: string }) => <Files id={id} screen="machines" />;
