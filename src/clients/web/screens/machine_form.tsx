// Starts a development machine: a card or none, an image, data sets, and one price.
//
// It keeps its options as #HANSA lines, so that it shares its parts with the form for a job.
import { useState } from "preact/hooks";
import { get, useAnswer } from "../api";
import { cardsOnOffer, optionsFor } from "../cards";
import { type Machine, quoteMachine, readMachines, startMachine, type Wishes } from "../machines";
import { Field, Panel, Pending } from "../parts";
import { Bids } from "../parts/bids";
import { option, valuesOf, withOptions, withValues } from "../script";
import { place, state } from "../state";
import { siteName, span, t } from "../text";
import { asTime, plain } from "../typed";
import type { SavedImages } from "./images";
import { CardChoice, DatasetChoice, ImageChoice, imagesThatSuit } from "./job_choices";
import { fieldsNamed, type JobField, JobFields } from "./job_fields";
import { MachinePrice, useMachinePrice } from "./machine_price";
import { restoredText } from "./workspaces";

const ownOptions = ["gpu", "gpus", "gpu-memory", "cpus", "mem", "disk", "image", "time", "idle", "sites", "account"];
const timeField: JobField = { option: "time", label: "machineStopAfter", read: asTime };
const diskField: JobField = { option: "disk", label: "machineDiskSize", read: plain };
const idleField: JobField = {
  option: "idle",
  label: "machineIdle",
  choices: (chosen) => [
    ["", span(1800)],
    ["2h", span(7200)],
    ["never", t("machineIdleNever")],
    ...(["", "2h", "never"].includes(chosen) ? [] : [[chosen, chosen]]),
  ],
};

function wishesOf(script: string, setup: string): Wishes {
  const options = Object.fromEntries(ownOptions.map((name) => [name, option(script, name)]));
  return { options: { ...options, setup: setup.trim() }, datasets: valuesOf(script, "dataset") };
}

// A listed image is made for some cards, so another card may need another one.
function withSuitableImage(script: string, images: SavedImages, needsOne = false): string {
  const suitable = imagesThatSuit(script, images.listed).map(({ name }) => `listed:${name}`);
  const image = option(script, "image");
  const stays = image.startsWith("listed:") ? suitable.includes(image) : image || !needsOne;
  return stays ? script : withOptions(script, { image: suitable[0] ?? "" });
}

// A new machine has two cores and no card, since that is the cheapest way to look around.
function firstScript(images: SavedImages, machine?: Machine): string {
  if (machine) return withValues(withOptions("", { time: "2h", ...machine.options, setup: "" }), "dataset", machine.datasets);
  const cards = cardsOnOffer();
  const card = cards.find((each) => !each.model) ?? cards[0];
  const size = card && optionsFor(card, card.model ? "1" : String(Math.min(2, card.perNode)));
  return withSuitableImage(withOptions("", { time: "2h", ...size }), images, true);
}

function freeName(machines: Machine[]): string {
  for (let number = 1; ; number++) {
    const name = number === 1 ? "dev" : `dev-${number}`;
    if (!machines.some((each) => each.name === name)) return name;
  }
}

function FormerFiles({ machine }: { machine: Machine }) {
  if (machine.restored && !machine.unsaved_job) return <p class="band problem">{restoredText(machine.restored)}</p>;
  if (!machine.unsaved_job) return <p>{t("machineGoesOn", machine.name)}</p>;
  return (
    <p class="band problem">
      {t("machineGoesBack", machine.name)} <a href={`#/jobs/${machine.unsaved_job}`}>{t("machineJob", machine.unsaved_job)}</a>
    </p>
  );
}

function SystemPackages({ hasImage, site }: { hasImage: boolean; site?: string }) {
  if (!hasImage) return <small>{t("machinePackagesNeedImage")}</small>;
  const host = state.sites.get(site ?? "");
  if (!host || host.abilities?.includes("hansa:system-packages")) return <small>{t("machinePackagesWork")}</small>;
  return <p class="band warning">{t("machinePackagesRefused", siteName(site!))}</p>;
}

function Form({ machines, images, machine }: { machines: Machine[]; images: SavedImages; machine?: Machine }) {
  const [script, keepScript] = useState(() => firstScript(images, machine));
  const [typedName, setName] = useState(() => machine?.name ?? freeName(machines));
  const [setup, setSetup] = useState(machine?.options.setup ?? "");
  const [isSending, setSending] = useState(false);
  const [problem, setProblem] = useState("");
  const edited = { script, setScript: (next: string) => keepScript(withSuitableImage(next, images)) };
  const wishes = wishesOf(script, setup);
  const question = JSON.stringify(wishesOf(script, "")); // the setup line changes no price
  const ask = () => quoteMachine(machine?.name ?? "new", wishes);
  const quotes = useAnswer(question, ask, 300);
  const price = useMachinePrice(quotes.value);
  const start = async (name: string) => {
    if (!/^[a-z0-9][\w.-]{0,62}$/.test(name)) throw new Error(t("labelled", t("name"), t("datasetNameRule")));
    if (!machine && machines.some((each) => each.name === name)) throw new Error(t("machineExists", name));
    await price.confirm(async () => (await ask()).for_limit.quotes);
    await startMachine(name, wishes, price.terms!);
    location.hash = "#/machines";
  };
  const send = (event: Event) => {
    event.preventDefault();
    setSending(true);
    start(plain(typedName).toLowerCase())
      .catch((error) => setProblem(error.message))
      .finally(() => setSending(false));
  };
  return (
    <form onSubmit={send} onInput={() => setProblem("")}>
      <div class="columns wide-narrow">
        <div class="steps">
          <Panel title="chooseCard" class="stack">
            <CardChoice {...edited} timeField={timeField} />
          </Panel>
          <Panel title="formSoftware" class="stack">
            <ImageChoice {...edited} />
            <small>{t("machineKeeps")}</small>
            <small>{t("machineLoses")}</small>
            <Field label="machineSetup" placeholder="apt-get update && apt-get install -y ffmpeg" value={setup} set={setSetup} />
            <SystemPackages hasImage={Boolean(option(script, "image"))} site={price.bid?.site} />
          </Panel>
          <Panel title="machineDataAndName" class="stack">
            <DatasetChoice {...edited} />
            {!machine && <Field label="name" required value={typedName} set={setName} />}
            <details open={["disk", "idle", "sites", "account"].some((name) => machine?.options[name])}>
              <summary>{t("more")}</summary>
              <JobFields fields={[diskField, idleField, ...fieldsNamed("sites", "account")]} {...edited} />
            </details>
          </Panel>
        </div>
        <div class="order">
          <Panel title="formPrice" class={quotes.key === question ? "" : "stale"}>
            {machine && <FormerFiles machine={machine} />}
            {quotes.value ? <MachinePrice quotes={quotes.value} {...price} /> : <Pending answer={quotes} />}
            {problem && <Pending answer={{ error: problem }} />}
            <div class="row">
              <button class="primary large" disabled={isSending || quotes.key !== question || !price.terms}>
                {t("machineStart")}
              </button>
            </div>
          </Panel>
        </div>
      </div>
      {quotes.value && (
        <details open={!price.bid}>
          <summary>{t("machineOffers")}</summary>
          <section>
            <Bids bids={quotes.value.for_time.quotes} unfolds />
          </section>
        </details>
      )}
    </form>
  );
}

// With "?name=NAME" in the URL, the form starts that existing machine again.
export function MachineForm() {
  const answer = useAnswer("", () => Promise.all([readMachines(), get<SavedImages>("images")]));
  if (!answer.value) return <Pending answer={answer} />;
  const [machines, images] = answer.value;
  const machine = machines.find((each) => each.name === place().query.get("name"));
  return <Form key={machine?.name} {...{ machines, images, machine }} />;
}
