// The files of a new job: single ones, or a folder that becomes the job's own.
import { get, report } from "../api";
import { sum } from "../capacity";
import { type Draft, setDraft, setFiles, theDraft } from "../draft";
import { pathInFolder } from "../folder_upload";
import { sortOut } from "../left_out";
import { Chip } from "../parts";
import { Icon } from "../parts/icon";
import { redraw, state, tell } from "../state";
import { amount, bytes, t } from "../text";
import type { Entry, Reply } from "../types";
import { asUnixScript, upload } from "../upload";

const namesShown = 20;
const lanes = 3;

// The progress is kept outside the component, so that the upload goes on while other screens are shown.
let uploading: { sent: number; all: number } | null = null;
addEventListener("beforeunload", (event) => uploading && event.preventDefault());

export const areFilesUploading = () => Boolean(uploading);

// The draft gets all files or none, so that no job starts with half of its code.
async function uploadAll(files: File[], progress: { sent: number }) {
  const queue = [...files];
  const entries: Entry[] = [];
  const converted: string[] = [];
  const lane = async () => {
    while (queue.length > 0) {
      const file = queue.shift()!;
      const path = pathInFolder(file);
      let before = 0;
      const count = (sent: number) => ([progress.sent, before] = [progress.sent + sent - before, sent]);
      const content = await asUnixScript(file).catch(() => file);
      if (content !== file) converted.push(path);
      const entry = await upload(content, count).catch((error) => {
        queue.splice(0);
        throw new Error(t("notUploaded", path, error.message));
      });
      entries.push({ ...entry, path });
    }
  };
  await Promise.all(Array.from({ length: lanes }, lane));
  return { entries: entries.sort((a, b) => a.path.localeCompare(b.path)), converted };
}

// A job has one folder, so a new one replaces all but the files that were added singly.
function putInDraft(entries: Entry[], isFolder: boolean): void {
  const names = new Set(entries.map(topOf));
  const singles = theDraft().singleFiles?.filter((name) => !names.has(name)) ?? [];
  const former = isFolder ? theDraft().fields.inputs.entries.map(topOf) : [];
  setFiles(new Set([...names, ...former.filter((name) => !singles.includes(name))]), entries);
  setDraft({ ...theDraft(), singleFiles: isFolder ? singles : [...singles, ...names] });
}

async function addFiles(chosen: File[]): Promise<void> {
  const { files, notes } = await sortOut(chosen, true);
  if (files.length === 0) return tell(notes.join(" ") || t("folderEmpty"));
  const { user } = state.me!;
  const progress = (uploading = { sent: 0, all: sum(files, (file) => file.size) });
  redraw();
  const limits = (await get<Reply<"get_version">>("version")).limits!;
  const [count, size] = [limits.bundle_files_max!, limits.bundle_bytes_max!];
  if (files.length > count || progress.all > size) return tell(t("folderTooLarge", amount(count), bytes(size)));
  const { entries, converted } = await uploadAll(files, progress);
  if (state.me?.user !== user) return;
  putInDraft(entries, Boolean(files[0].webkitRelativePath));
  if (converted.length > 0) notes.unshift(t("scriptsConverted", amount(converted.length), converted[0]));
  if (notes.length > 0) tell(notes.join(" "));
}

function pick({ currentTarget }: { currentTarget: HTMLInputElement }): void {
  const timer = setInterval(redraw, 300);
  addFiles([...currentTarget.files!])
    .catch(report)
    .finally(() => {
      clearInterval(timer);
      uploading = null;
      redraw();
    });
  currentTarget.value = "";
}

const topOf = (entry: Entry) => entry.path.split("/")[0];

export function JobFiles({ draft }: { draft: Draft }) {
  const sizes = new Map<string, number>();
  for (const entry of draft.fields.inputs.entries.filter((each) => each.kind !== "folder")) {
    const name = entry.path.replace(/\/.*/s, "/");
    sizes.set(name, (sizes.get(name) ?? 0) + (entry.size_bytes ?? 0));
  }
  return (
    <div role="group" aria-label={t("files")}>
      <div class="row">
        {[true, false].map((isFolder) => (
          <label class="button">
            <Icon of={isFolder ? "folder" : "upload"} /> {t(isFolder ? "addFolder" : "addFiles")}
            <input type="file" multiple {...{ webkitdirectory: isFolder }} disabled={Boolean(uploading)} onChange={pick} />
          </label>
        ))}
        {uploading && <progress aria-label={t("files")} value={uploading.sent} max={uploading.all} />}
        {uploading && t("uploading", bytes(uploading.sent), bytes(uploading.all))}
      </div>
      <div class="row">
        {[...sizes].slice(0, namesShown).map(([name, size]) => (
          <Chip name={name} remove={() => setFiles(new Set([name.split("/")[0]]))}>
            {t("fileAndSize", name, bytes(size))}
          </Chip>
        ))}
        {sizes.size > namesShown && t("moreFiles", amount(sizes.size - namesShown))}
      </div>
      <small>{t("addFolderHelp")}</small>
    </div>
  );
}
