// Data sets: upload a folder, go on with an upload that was interrupted, and remove versions.
import { change, get, report, useAnswer } from "../api";
import { sum } from "../capacity";
import { type Dataset, isOwn, readDatasets, shortName } from "../datasets";
import { FolderUpload, imageUploadPrefix, type Quota } from "../folder_upload";
import { sortOut } from "../left_out";
import { Field, Panel, Pending, Table } from "../parts";
import { Guarded } from "../parts/guarded";
import { Icon } from "../parts/icon";
import { redraw, refresh, state, tell, tellDone } from "../state";
import { amount, bytes, moment, t, type Text } from "../text";
import { plain } from "../typed";
import type { Reply } from "../types";
import { Workspaces } from "./workspaces";

interface Picked {
  user: string;
  name: string;
  files: File[];
  upload?: FolderUpload; // the upload goes on while other screens are shown
  problem?: string;
}

let picked: Picked | undefined;
addEventListener("beforeunload", (event) => picked?.upload && event.preventDefault());

function setPicked(next?: Picked): void {
  if (picked?.upload) picked.upload.isStopped = true;
  picked = next;
  redraw();
}

// The same folder always gets the same name, and so continues its upload.
function nameFor([file]: File[]): string {
  return shortName(file.webkitRelativePath.split("/")[0] || file.name.replace(/\.\w+$/, ""));
}

async function start({ user, files, name: typed }: Picked): Promise<void> {
  const name = plain(typed).toLowerCase();
  if (!/^(?!\.+$)[\w.-]{1,63}$/.test(name)) return setPicked({ user, files, name, problem: t("datasetNameRule") });
  const upload = new FolderUpload(name, files);
  setPicked({ user, files, name, upload });
  const timer = setInterval(redraw, 500);
  const error = await upload.run().catch((error: Error) => error);
  clearInterval(timer);
  refresh();
  if (picked?.upload !== upload) return;
  setPicked(error ? { user, files, name, problem: error.message } : undefined);
  if (state.me?.user === user) (error ? tell : tellDone)(t(error ? "uploadFailed" : "uploadDone", name));
}

async function pickFrom(chosen: File[], name?: string): Promise<void> {
  const { files, notes } = await sortOut(chosen, false);
  if (files.length === 0) return tell(t("folderEmpty"));
  setPicked({ user: state.me!.user, files, name: name ?? nameFor(files) });
  if (notes.length > 0) tell(notes.join(" "));
}

// With `name`, the picked folder continues the interrupted upload of that data set.
function Picker({ label, name }: { label: Text; name?: string }) {
  const pick = ({ currentTarget }: { currentTarget: HTMLInputElement }) => {
    pickFrom([...currentTarget.files!], name).catch(report);
    currentTarget.value = "";
  };
  return (
    <label class={label === "chooseFolder" ? "button primary" : "button"}>
      <Icon of={label === "chooseFiles" ? "page" : "folder"} /> {t(label)}
      <input type="file" multiple {...{ webkitdirectory: label !== "chooseFiles" }} onChange={pick} />
    </label>
  );
}

export function Progress({ upload, pause }: { upload: FolderUpload; pause: () => void }) {
  const done = upload.phase === "storing" ? upload.stored : upload.arrived;
  const title = t(`upload_${upload.phase}`, upload.name);
  return (
    <div class="stack upload">
      <p class="heading">
        <strong>{title}</strong>
        {t(
          "withRemark",
          t("uploading", bytes(done), bytes(upload.size)),
          `${Math.floor((100 * done) / (upload.size || 1))}%`,
        )}
      </p>
      <progress aria-label={title} value={done} max={upload.size} />
      <p class={upload.obstacle ? "band warning" : "faint"}>{upload.obstacle || t("uploadKeepOpen")}</p>
      {upload.phase !== "storing" && (
        <p>
          <button type="button" onClick={pause}>
            {t("uploadPause")}
          </button>
        </p>
      )}
    </div>
  );
}

function Naming({ chosen, datasets }: { chosen: Picked; datasets: Dataset[] }) {
  const exists = datasets.some((each) => isOwn(each) && each.name === chosen.name);
  const send = (event: Event) => {
    event.preventDefault();
    start(chosen);
  };
  return (
    <form class="stack" onSubmit={send}>
      <p>{t("filesChosen", amount(chosen.files.length), bytes(sum(chosen.files, (file) => file.size)))}</p>
      <Field
        label="datasetName"
        required
        value={chosen.name}
        set={(name) => setPicked({ ...chosen, name, problem: "" })}
      />
      {chosen.problem ? (
        <Pending answer={{ error: chosen.problem }} />
      ) : (
        <small>{t(exists ? "datasetExists" : "datasetNameRule")}</small>
      )}
      <div class="row">
        <button class="primary">{t("uploadStart")}</button>
        <button type="button" onClick={() => setPicked()}>
          {t("back")}
        </button>
      </div>
    </form>
  );
}

function Unfinished() {
  const uploads = useAnswer<Reply<"list_uploads">>("uploads").value?.uploads ?? [];
  const item = ({ name, bytes: arrived }: (typeof uploads)[0]) => (
    <li key={name}>
      <div class="heading">
        {t("uploadUnfinished", name, bytes(arrived))}
        <div class="row">
          {name.startsWith(imageUploadPrefix) ? <a href="#/images">{t("images")}</a> : <Picker label="uploadContinue" name={name} />}
          <Guarded
            label={t("uploadDiscard")}
            question={t("confirmUploadDiscard", name)}
            class="danger"
            run={() => change("DELETE", `uploads/${name}`)}
          />
        </div>
      </div>
    </li>
  );
  return <ul class="divided">{uploads.map(item)}</ul>;
}

function Upload({ datasets }: { datasets: Dataset[] }) {
  const pause = () => setPicked({ ...picked!, upload: undefined, problem: t("uploadPaused") });
  if (picked?.user === state.me!.user)
    return picked.upload ? <Progress upload={picked.upload} pause={pause} /> : <Naming chosen={picked} datasets={datasets} />;
  return (
    <>
      <p class="faint">{t(state.me!.organisation ? "datasetsShared" : "datasetsOwn")}</p>
      <div class="row">
        <Picker label="chooseFolder" />
        <Picker label="chooseFiles" />
      </div>
      <Unfinished />
    </>
  );
}

function cells(dataset: Dataset) {
  const { name, version, owner } = dataset;
  const path = `datasets/${name}@${version}${state.me!.role === "operator" ? `?user=${encodeURIComponent(owner)}` : ""}`;
  return [
    isOwn(dataset) ? <a href={`#/datasets/${name}@${version}`}>{name}</a> : t("withRemark", name, owner),
    version,
    dataset.linked_to ? t("withRemark", bytes(dataset.bytes), dataset.linked_to) : bytes(dataset.bytes),
    amount(dataset.files),
    moment(dataset.added),
    <Guarded
      label={t("datasetRemove")}
      question={t("confirmDatasetRemove", name, version)}
      detail={t("datasetRemoveDetail")}
      class="danger"
      run={() => change("DELETE", path, undefined, t("datasetRemoved", name, version))}
    />,
  ];
}

export function Datasets() {
  const answer = useAnswer("", () => Promise.all([readDatasets(), get<Quota>("volumes")]));
  const [datasets = [], quota] = answer.value ?? [];
  const used = quota && <span class="faint">{t("quotaUsed", bytes(quota.used_bytes), bytes(quota.quota_bytes))}</span>;
  const heads: Text[] = ["name", "datasetVersion", "size", "datasetEntries", "datasetAdded", "rowActions"];
  return (
    <>
      <Panel title="uploadData">
        <Upload datasets={datasets} />
      </Panel>
      <Panel title="datasetsKept" tools={used}>
        {quota ? <Table heads={heads} rows={datasets} cells={cells} empty="noDatasets" /> : <Pending answer={answer} />}
      </Panel>
      <Workspaces />
      {datasets.some(isOwn) && (
        <a class="button" href="#/platform">
          {t("chooseTemplate")}
        </a>
      )}
    </>
  );
}
