// Files to download and to look at. A job wrote them, so they are only ever text, or the source of an <img>: a data:
// address has no origin, and an SVG in an <img> runs no script and loads nothing.
import { useEffect, useRef, useState } from "preact/hooks";
import { Pending } from ".";
import { type Answer, report, save } from "../api";
import { type RemoteFile, decodedText } from "../file_reading";
import { bytes, t } from "../text";

const pictureBytesMax = 16 << 20;
const thumbnailBytesMax = 2 << 20;
const textBytesMax = 256 << 10;

function pictureType({ name }: RemoteFile): string | undefined {
  const ending = name.toLowerCase().match(/\.(png|jpe?g|gif|webp|bmp|svg)$/)?.[1];
  return ending && `image/${{ jpg: "jpeg", svg: "svg+xml" }[ending] ?? ending}`;
}

async function contentOf(file: RemoteFile): Promise<string | undefined> {
  const type = pictureType(file);
  if (!type) return decodedText(new Uint8Array(await (await file.read(textBytesMax)).arrayBuffer()));
  if (file.size > pictureBytesMax) return undefined;
  const reader = new FileReader();
  reader.readAsDataURL(new Blob([await file.read(pictureBytesMax)], { type }));
  return new Promise((done) => (reader.onloadend = () => done(String(reader.result))));
}

function Content({ file }: { file: RemoteFile }) {
  const [answer, setAnswer] = useState<Answer<string>>();
  useEffect(() => {
    contentOf(file).then(
      (value) => setAnswer({ value }),
      (error) => setAnswer({ error: error.message }),
    );
  }, [file.name]);
  if (!answer || answer.error) return <Pending answer={answer ?? {}} />;
  if (answer.value === undefined) return <p class="faint">{t("noPreview")}</p>;
  if (pictureType(file)) return <img src={answer.value} alt={file.name} onError={() => setAnswer({})} />;
  return (
    <>
      <pre tabIndex={0}>{answer.value}</pre>
      {file.size > textBytesMax && <small>{t("previewCut", bytes(textBytesMax))}</small>}
    </>
  );
}

function saveFile(file: RemoteFile): void {
  file.read(Infinity).then((content) => save(content, file.name.split("/").pop()!), report);
}

function Preview({ file, closed }: { file: RemoteFile; closed: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog ref={dialog} class="preview" aria-label={file.name} onClose={closed}>
      <div class="heading">
        <h2>{file.name}</h2>
        <div class="row">
          <button onClick={() => saveFile(file)}>{t("downloadFile")}</button>
          <button onClick={() => dialog.current!.close()}>{t("close")}</button>
        </div>
      </div>
      <Content file={file} />
    </dialog>
  );
}

function View({ file, asPicture }: { file: RemoteFile; asPicture?: boolean }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button aria-label={t(asPicture ? "enlargeFile" : "viewNamed", file.name)} onClick={() => setOpen(true)}>
        {asPicture ? <Content file={file} /> : t("viewFile")}
      </button>
      {isOpen && <Preview file={file} closed={() => setOpen(false)} />}
    </>
  );
}

// The cells of a table's row, for the columns "file" and "size".
export function fileCells(file: RemoteFile) {
  return [
    <button class="link" title={t("downloadFile")} onClick={() => saveFile(file)}>
      {file.name}
    </button>,
    <div class="sized">
      {bytes(file.size)} <View file={file} />
    </div>,
  ];
}

// Shows thumbnails of the first four pictures that are small enough.
export function Pictures({ files }: { files: RemoteFile[] }) {
  const shown = files.filter((file) => pictureType(file) && file.size <= thumbnailBytesMax).slice(0, 4);
  return (
    <div class="thumbnails">
      {shown.map((file) => (
        <View key={file.name} file={file} asPicture />
      ))}
    </div>
  );
}
