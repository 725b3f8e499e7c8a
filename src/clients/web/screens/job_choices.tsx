// The parts of the form for a job that pick from a list: its card, its image and its data sets.
import { useRef } from "preact/hooks";
import { useAnswer } from "../api";
import { type Card, cardIn, cardsOnOffer, countOption, optionsFor } from "../cards";
import { datasetChoices, readDatasets } from "../datasets";
import { Chip, Choice } from "../parts";
import { CardPicker } from "../parts/card_picker";
import { option, valuesOf, withOptions, withValues } from "../script";
import { state } from "../state";
import { translated } from "../templates";
import { bytes, t } from "../text";
import { AddImage, type SavedImages } from "./images";
import { type Edited, fieldsNamed, type JobField, JobFields } from "./job_fields";

// Cores and memory follow the number of cards. A company that names only a number gets the cheapest card.
export function CardChoice({ script, setScript, reading, timeField = fieldsNamed("time")[0] }: Edited & { timeField?: JobField }) {
  const cards = cardsOnOffer();
  const chosen = cardIn(script, cards);
  const pick = (card: Card) => {
    const count = (countOption(card) === countOption(chosen) && Number(option(script, countOption(card)))) || 1;
    setScript(withOptions(script, { ...optionsFor(card, String(count)), prefer: option(script, "prefer") || "cheapest" }));
  };
  const setFollowing = (next: string) => {
    const count = option(next, countOption(chosen));
    if (count === option(script, countOption(chosen))) return setScript(next);
    if (chosen && count === "0") return setScript(withOptions(next, { gpu: "", nodes: "", cpus: "", mem: "" }));
    const isOpen = state.me!.organisation && Number(count) > 0 && !/^#(SBATCH|HANSA --(gpu|cpus|mem|nodes)\b)/m.test(script);
    const card = chosen ?? (isOpen ? cards.find((each) => each.model) : undefined);
    setScript(card ? withOptions(next, optionsFor(card, count)) : next);
  };
  const { nodes = 1, cores_per_node = 1, memory_bytes_per_node } = reading?.job.resources ?? {};
  return (
    <>
      <CardPicker {...{ cards, chosen, pick }} />
      <JobFields fields={[...fieldsNamed(countOption(chosen)), timeField]} {...{ script, reading }} setScript={setFollowing} />
      {chosen && memory_bytes_per_node && <small>{t("cardsInclude", nodes * cores_per_node, bytes(nodes * memory_bytes_per_node))}</small>}
    </>
  );
}

// The listed images that suit the script's card. If the script names no card, all images suit.
export function imagesThatSuit(script: string, listed: SavedImages["listed"]): SavedImages["listed"] {
  const model = (cardIn(script, cardsOnOffer())?.model ?? option(script, "gpu")).toLowerCase();
  return listed.filter(({ models }) => !model || models.length === 0 || models.some((word) => model.includes(word.toLowerCase())));
}

// An example of an image's name, from a registry that this site fetches from.
function exampleOf(registries: string[]): string {
  const hasDockerHub = registries.some((each) => /^docker\.io(\/library)?\/?$/.test(each));
  return t("imageExample", hasDockerHub ? "python:3.12" : `${registries[0]}/…`);
}

// An address can be typed only where the site fetches from a registry, or where the script has one already.
export function ImageChoice(edited: Edited) {
  const { images = [], listed = [], registries } = useAnswer<SavedImages>("images").value ?? {};
  const latest = useRef(edited); // an upload ends much later, and must then edit the current script
  latest.current = edited;
  const set = (image: string) => latest.current.setScript(withOptions(latest.current.script, { image }));
  const image = option(edited.script, "image");
  const choices = [
    ...imagesThatSuit(edited.script, listed).map(({ name, title }) => [`listed:${name}`, translated(title)]),
    ...images.map(({ name }) => [`saved:${name}`, name]),
  ];
  const value = choices.some(([each]) => each === image) ? image : "";
  const example = registries?.length ? exampleOf(registries) : "";
  const address = { ...fieldsNamed("image")[0], placeholder: example };
  return (
    <>
      {choices.length > 0 && <Choice label="imageChoice" options={[["", t("noSavedImage")], ...choices]} {...{ value, set }} />}
      {!value && (image || example) && <JobFields fields={[address]} {...edited} />}
      {!value && registries?.length === 0 && <small>{t("noRegistries")}</small>}
      <AddImage registries={registries} added={(name) => set(`saved:${name}`)} />
    </>
  );
}

// A job can use only one version of each data set, so picking another version replaces the first.
export function DatasetChoice({ script, setScript }: Edited) {
  const chosen = valuesOf(script, "dataset");
  const nameOf = (dataset: string) => dataset.split(/[@:]/)[0];
  const others = (dataset: string) => chosen.filter((each) => nameOf(each) !== nameOf(dataset));
  const set = (datasets: string[]) => setScript(withValues(script, "dataset", datasets));
  const choices = datasetChoices(useAnswer("", readDatasets).value ?? [], "").filter(([each]) => !chosen.includes(each));
  const options = [["", t("addDataset")], ...choices];
  return (
    <div>
      <Choice label="datasets" options={options} value="" set={(each) => each && set([...others(each), each])} />
      {chosen.map((each) => (
        <div class="row">
          <Chip name={each} remove={() => set(others(each))} />
          <small>{t("datasetPath", `$HANSA_DATASET_${nameOf(each).replace(/\W/g, "_").toUpperCase()}`)}</small>
        </div>
      ))}
      <small>
        <a href="#/datasets">{t("uploadData")}</a>
      </small>
    </div>
  );
}
