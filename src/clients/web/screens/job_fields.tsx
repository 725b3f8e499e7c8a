// The fields of the form for a job. Each edits one #HANSA line of the script. To add one: a line in a list below.
import { useState } from "preact/hooks";
import { poolsOnOffer } from "../capacity";
import { Choice, Field } from "../parts";
import { TimeField } from "../parts/time_field";
import { option, withOptions, type Reading } from "../script";
import { state } from "../state";
import { span, t, type Text, word } from "../text";
import { asAmount, asDeadline, asList, asTime, plain } from "../typed";

export interface JobField {
  option: string; // the name of an option of `hansa submit`
  label: Text;
  min?: number; // if set, the field takes a number
  read?: (typed: string) => string; // turns the typed text into the option's value
  usual?: (job: Reading["job"]) => string | number | undefined; // the default, shown in the empty field
  placeholder?: string; // shown in the empty field, where the default does not depend on the job
  choices?: (value: string, script: string) => string[][]; // picking the first choice removes the option's line
}

function models(chosen: string): string[][] {
  const known = new Set([chosen, ...poolsOnOffer().flatMap(({ pools }) => pools.map((pool) => pool.model))]);
  return [["", t("anyModel")], ...[...known].filter(Boolean).map((model) => [model, model])];
}

// With a deadline the site takes the cheapest offer that is in time.
function preferences(_: string, script: string): string[][] {
  const usual = t(option(script, "deadline") ? "cheapestInTime" : "balanced");
  return [["", usual], ...["fastest", "cheapest", "greenest", "local"].map((each) => [each, word(each)])];
}

function notices(chosen: string): string[][] {
  const least = [...new Set(["2m", "10m", "1h", chosen])].filter((each) => each && each !== "0s");
  return [["", t("firmOnly")], ["0s", t("anyNotice")], ...least.map((each) => [each, t("leastNotice", each)])];
}

// Turns a typed list of sites into their names. The user may type a site's name or its title.
function asSites(typed: string): string {
  const titled = [...state.sites.values()].filter((site) => site.title);
  const nameOf = (text: string) =>
    state.sites.has(text) ? text : (titled.find((site) => plain(site.title) === text)?.site ?? text);
  return asList(plain(typed).split(/[,、]/).map(plain).map(nameOf).join(","));
}

// The form picks these fields by name, with fieldsNamed(), to lay them out.
const mainFields: JobField[] = [
  {
    option: "gpus",
    label: "gpus",
    min: 0,
    usual: ({ resources }) => (resources.accelerators_per_node ?? 0) * resources.nodes,
  },
  { option: "time", label: "limit", read: asTime, usual: ({ resources }) => span(resources.time_limit_s ?? 3600) },
  { option: "prefer", label: "prefer", choices: preferences },
  { option: "deadline", label: "deadlineField", read: asDeadline, usual: () => t("notSet") },
  { option: "max-cost", label: "maxCost", read: asAmount, usual: () => t("notSet") },
  { option: "image", label: "image", read: plain },
  { option: "setup", label: "setupLine", usual: () => "pip install -r requirements.txt" },
  { option: "name", label: "name", usual: (job) => job.name },
];

export const moreFields: JobField[] = [
  { option: "output", label: "outputs", usual: () => t("allFiles") },
  { option: "gpu", label: "model", choices: models },
  { option: "nodes", label: "nodes", min: 1, usual: (job) => job.resources.nodes },
  { option: "cpus", label: "cores", min: 1, usual: (job) => job.resources.cores_per_node },
  { option: "mem", label: "memory", read: plain },
  { option: "array", label: "array", read: asList },
  { option: "region", label: "region", read: plain },
  { option: "sites", label: "onlySites", read: asSites },
  { option: "pool", label: "preferredPools", read: asList },
  { option: "speed", label: "speeds", read: asList },
  { option: "reclaimable", label: "reclaimable", choices: notices },
  { option: "checkpoint", label: "checkpointFolder", read: plain },
  { option: "account", label: "budget" },
];

export function fieldsNamed(...options: string[]): JobField[] {
  return options.map((name) => [...mainFields, ...moreFields].find((field) => field.option === name)!);
}

export interface Edited {
  script: string;
  setScript: (script: string) => void;
  reading?: Reading;
}

// The field keeps showing the text as it was typed, for as long as that text yields the value that the script has.
function OptionField({ field, script, setScript, reading }: Edited & { field: JobField }) {
  const [typed, type] = useState("");
  const { label, min, choices, read = (text) => text } = field;
  const value = option(script, field.option);
  const set = (text: string) => {
    type(text);
    setScript(withOptions(script, { [field.option]: read(text) }));
  };
  if (choices) {
    const options = choices(value, script);
    return <Choice label={label} options={options} value={options.some(([key]) => key === value) ? value : ""} set={set} />;
  }
  const placeholder = String((reading && field.usual?.(reading.job)) ?? field.placeholder ?? "");
  const shown = { label, set, placeholder, value: read(typed) === value ? typed : value };
  if (read === asTime || read === asDeadline) return <TimeField {...shown} />;
  return <Field type={min === undefined ? "text" : "number"} min={min} {...shown} />;
}

export function JobFields({ fields, ...props }: Edited & { fields: JobField[] }) {
  return (
    <div class="fields">
      {fields.map((field) => (
        <OptionField key={field.option} field={field} {...props} />
      ))}
    </div>
  );
}
