// The files of a machine, as they were last saved. Only the running machine can change them, so an upload or a deletion
// is a command in it, followed by a save.
import { useEffect, useState } from "preact/hooks";
import { fetchingMs, get, post, report, request, save } from "../api";
import { shortName } from "../datasets";
import { shownPath } from "../file_reading";
import { runInJob } from "../job_stream";
import type { Machine } from "../machines";
import { Field } from "../parts";
import { Dialog, Guarded } from "../parts/guarded";
import { place, refresh, tellDone } from "../state";
import { t } from "../text";
import type { Reply } from "../types";
import { Files } from "./dataset_files";

const exists = 17;
// A broken upload leaves no half file under the right name. "$2" allows it to replace a file.
const receive = `cd && [ ! -d "$1" ] || { echo "Is a directory"; exit 1; }
  [ -n "$2" ] || [ ! -e "$1" ] || exit ${exists}
  mkdir -p -- "$(dirname -- "$1")" && cat >"$1.part" && { [ ! -x "$1" ] || chmod +x "$1.part"; } && mv -- "$1.part" "$1" ||
  { rm -f -- "$1.part"; exit 1; }`;

async function saveNow({ name }: Machine): Promise<void> {
  await request(`workspaces/${name}/save`, { method: "POST", signal: AbortSignal.timeout(fetchingMs) });
  refresh();
}

// Returns false if the script has found a file in its way.
async function runOnPath(machine: Machine, script: string, words: string[], input?: ReadableStream<Uint8Array>): Promise<boolean> {
  const { code, printed } = await runInJob(machine.job!.id, ["sh", "-c", script, "sh", ...words], input);
  if (code !== 0 && code !== exists) throw new Error(t("labelled", words[0], printed));
  return code === 0;
}

async function downloadFolder({ name }: Machine, folder: string): Promise<void> {
  const { workspaces } = await get<Reply<"list_workspaces">>("workspaces");
  const version = Math.max(...workspaces.filter((each) => each.name === name).map((each) => each.version));
  const address = `workspaces/${name}@${version}/archive?folder=${encodeURIComponent(folder)}`;
  const pieces: Blob[] = [];
  for (let offset = 0; pieces.at(-1)?.size !== 0; offset += pieces.at(-1)!.size) {
    pieces.push(await (await request(`${address}&offset=${offset}`, { signal: null })).blob());
  }
  save(new Blob(pieces), `${shownPath(folder).split("/").pop() || name}.tar`);
}

function Upload({ machine, folder, isFolder }: { machine: Machine; folder: string; isFolder?: boolean }) {
  const [progress, setProgress] = useState("");
  const [held, hold] = useState<File[]>([]); // those that would replace a file, while the user is asked
  const pathOf = (file: File) => [shownPath(folder), file.webkitRelativePath || file.name].filter(Boolean).join("/");
  const send = async (files: File[], replaces = "") => {
    const inTheWay = [];
    try {
      for (const [i, file] of files.entries()) {
        setProgress(`${i} / ${files.length}`);
        if (!(await runOnPath(machine, receive, [`./${pathOf(file)}`, replaces], file.stream()))) inTheWay.push(file);
      }
      if (!replaces) hold(inTheWay);
      await saveNow(machine);
    } finally {
      setProgress("");
    }
  };
  const pick = ({ currentTarget }: { currentTarget: HTMLInputElement }) => {
    send([...currentTarget.files!]).catch(report);
    currentTarget.value = "";
  };
  return (
    <>
      <label class="button">
        {t(isFolder ? "machineUploadFolder" : "machineUpload")} {progress}
        <input type="file" multiple {...{ webkitdirectory: isFolder }} disabled={Boolean(progress)} onChange={pick} />
      </label>
      {held.length > 0 && (
        <Dialog
          label={t("machineReplace")}
          question={t("machineReplaceAsk", held.length)}
          detail={held.slice(0, 10).map(pathOf).join(", ")}
          run={() => send(held, "yes")}
          closed={() => hold([])}
        />
      )}
    </>
  );
}

function Share({ machine, folder }: { machine: Machine; folder: string }) {
  const [name, setName] = useState(shortName(shownPath(folder).split("/").pop()!));
  const run = async () => {
    const from = new URLSearchParams({ workspace: machine.name, folder });
    await post(`datasets/${encodeURIComponent(name)}/folder?${from}`, {}, {}, fetchingMs);
    tellDone(t("machineShared", name));
  };
  return (
    <Guarded label={t("machineShare")} question={t("machineShareAsk", shownPath(folder))} detail={t("machineShareHelp")} run={run}>
      <Field label="name" required value={name} set={setName} />
    </Guarded>
  );
}

export function MachineFiles({ machine }: { machine: Machine }) {
  const folder = place().query.get("folder") ?? "";
  const runs = machine.state === "running";
  useEffect(() => void (runs && saveNow(machine).catch(() => undefined)), [runs]); // the machine shows why a save failed
  const remove = (path: string) => (
    <Guarded
      label={t("machineDelete")}
      question={t("machineDeleteFile", shownPath(path))}
      class="danger"
      run={() => runOnPath(machine, 'cd && rm -rf -- "$1"', [`./${shownPath(path)}`]).then(() => saveNow(machine))}
    />
  );
  return (
    <Files id={machine.name} screen="machines" actionsOn={runs ? remove : undefined} note={runs ? "" : t("machineFilesFixed")}>
      {runs && <Upload machine={machine} folder={folder} />}
      {runs && <Upload machine={machine} folder={folder} isFolder />}
      <button onClick={() => downloadFolder(machine, folder).catch(report)}>{t("machineDownloadFolder")}</button>
      {folder && <Share key={folder} machine={machine} folder={folder} />}
    </Files>
  );
}
