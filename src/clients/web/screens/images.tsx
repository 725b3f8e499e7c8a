// One's own images: from an uploaded file, or from a listed registry with one's own login.
import { useState } from "preact/hooks";
import { change, type Problem, untilStored, useAnswer } from "../api";
import { sum } from "../capacity";
import { shortName } from "../datasets";
import { FolderUpload } from "../folder_upload";
import { Field, Panel, Pending, Table } from "../parts";
import { Dialog, Guarded } from "../parts/guarded";
import { Icon } from "../parts/icon";
import { redraw, refresh, state, tell, tellDone } from "../state";
import { bytes, listed, t } from "../text";
import { plain } from "../typed";
import type { Schemas } from "../types";
import { Progress } from "./datasets";

export type SavedImages = Schemas["Images"];
type Added = (name: string) => void;

// The upload is kept outside the component, so that it goes on while other screens are shown.
let upload: FolderUpload | undefined;
addEventListener("beforeunload", (event) => upload && event.preventDefault());

export const isImageUploading = () => Boolean(upload);

async function uploadImage(file: File, name: string, added?: Added): Promise<void> {
  upload = new FolderUpload(name, [file], true);
  redraw();
  const timer = setInterval(redraw, 500);
  const error = await upload.run().catch((error: Error) => error);
  clearInterval(timer);
  upload = undefined;
  if (error) tell(t("notUploaded", file.name, error.message));
  else tellDone(t("imageReady", name));
  if (!error) added?.(name);
  refresh();
}

// A registry refuses a login in English, with the words of the OCI specification. Put a translated sentence in front.
function explainRefusal(error: Problem): never {
  const isRefusal = error.code === "image_not_fetched" && /unauthorized|denied:|is denied/i.test(error.message);
  throw isRefusal ? new Error(`${t("registryRefuses")} ${error.message}`) : error;
}

function FromRegistry({ registries, added }: { registries: string[]; added?: Added }) {
  const blank = { reference: "", user: "", password: "" };
  const [form, setForm] = useState(blank);
  const [isBusy, setBusy] = useState(false);
  const bound = (name: keyof typeof form) => ({
    name,
    value: form[name],
    set: (value: string) => setForm((last) => ({ ...last, [name]: value })),
  });
  const run = async () => {
    const reference = plain(form.reference);
    const name = shortName(reference.split("/").pop()!) || "image";
    setBusy(true);
    await untilStored("images", { ...form, user: form.user.trim(), reference, name })
      .catch(explainRefusal)
      .finally(() => setBusy(false));
    setForm(blank);
    tellDone(t("imageReady", name));
    added?.(name);
  };
  return (
    <Guarded label={t("imageFetch")} question={t("imageFetch")} detail={t("imageRegistries", listed(registries))} run={run}>
      <Field label="imageAddress" required placeholder={`${registries[0]}/app:1`} {...bound("reference")} />
      <Field label="registryUser" {...bound("user")} />
      <Field label="registryPassword" type="password" autocomplete="new-password" {...bound("password")} />
      <small>{t(isBusy ? "imageFetching" : "registryLoginHelp")}</small>
    </Guarded>
  );
}

function Naming({ file, added, closed }: { file: File; added?: Added; closed: () => void }) {
  const [name, setName] = useState("");
  const run = () => {
    if (!shortName(name)) throw new Error(t("imageNameRule"));
    closed();
    uploadImage(file, shortName(name), added);
  };
  return (
    <Dialog label={t("uploadStart")} question={file.name} detail={t("imageNameHelp")} {...{ run, closed }}>
      <Field label="imageName" required value={name} set={setName} />
    </Dialog>
  );
}

export function AddImage({ registries = [], added }: { registries?: string[]; added?: Added }) {
  const [unnamed, setUnnamed] = useState<File>();
  if (upload?.user === state.me!.user) return <Progress upload={upload} pause={() => (upload!.isStopped = true)} />;
  const pick = ({ currentTarget }: { currentTarget: HTMLInputElement }) => {
    const [file] = currentTarget.files!;
    currentTarget.value = "";
    if (!file) return;
    const name = shortName(file.name.replace(/(\.(tar|tgz|gz|sif|sqsh|squashfs))+$/i, ""));
    if (name) uploadImage(file, name, added);
    else setUnnamed(file);
  };
  return (
    <div class="row">
      <label class="button">
        <Icon of="upload" /> {t("imageUpload")}
        <input type="file" onChange={pick} />
      </label>
      {unnamed && <Naming file={unnamed} added={added} closed={() => setUnnamed(undefined)} />}
      {registries.length > 0 && <FromRegistry {...{ registries, added }} />}
    </div>
  );
}

function cells({ name, volumes }: SavedImages["images"][0]) {
  return [
    name,
    volumes[0].name!.startsWith("archive/") ? t("imageUploaded") : volumes[0].name!.split("@")[0],
    listed(volumes.map((each) => each.architecture!)),
    bytes(sum(volumes, (each) => each.bytes!)),
    <div class="row">
      <a class="button" href={`#/new?image=saved:${name}`}>
        {t("useInJob")}
      </a>
      <Guarded
        label={t("datasetRemove")}
        question={t("confirmImageRemove", name)}
        class="danger"
        run={() => change("DELETE", `images/${name}`)}
      />
    </div>,
  ];
}

export function Images() {
  const answer = useAnswer<SavedImages>("images");
  if (!answer.value) return <Pending answer={answer} />;
  const { images, registries } = answer.value;
  return (
    <>
      <Panel title="imageAdd">
        <p class="faint">{t("imageHelp")}</p>
        <pre>docker save my-app:1 | gzip &gt; my-app.tar.gz</pre>
        <AddImage registries={registries} />
        {registries.length === 0 && <small>{t("noRegistries")}</small>}
      </Panel>
      <Panel title="imagesSaved">
        <Table heads={["name", "imageSource", "imageProcessor", "size", "rowActions"]} rows={images} cells={cells} empty="noImages" />
      </Panel>
    </>
  );
}
