// Which files are not uploaded: keys, what .hansaignore names, and for a job also what only works on this machine.
import { credentialNames } from "./generated/credential_names";
import { ignoredBy } from "./ignore_files";
import { amount, listed, t } from "./text";

const exceptions = credentialNames.filter((name) => name.startsWith("!")).map((name) => name.slice(1));
// The page does not search files for passwords, and .git may hold some, so that folder is never uploaded.
const keyNames = [...credentialNames, "/.git/"];
const localNames = ["/.venv/", "/.DS_Store/", "/.hansa/", "/__pycache__/"];

const slashed = (file: File) => `${file.webkitRelativePath.replace(/^[^/]*/, "")}/`;

// The whole names in the path that contain this text: ".env.production" for "/.env.", and "tls.pem" for ".pem/".
function namesAround(path: string, text: string): string {
  const at = path.indexOf(text);
  return path.slice(path.lastIndexOf("/", at) + 1, path.indexOf("/", at + text.length - 1));
}

// Returns a function that gives the name of the key or cache because of which a file is left out, or else "".
function guardedNames(files: File[], isForJob: boolean): (file: File) => string {
  const environmentOf = (file: File) => slashed(file).match(/^.+\/(?=pyvenv\.cfg\/|conda-meta\/)/) ?? [];
  const environments = isForJob ? [...new Set(files.flatMap(environmentOf))] : [];
  const names = isForJob ? [...keyNames, ...localNames] : keyNames;
  return (file) => {
    const path = exceptions.reduce((rest, each) => rest.replace(each, "/"), slashed(file));
    const name = environments.find((each) => path.startsWith(each)) ?? names.find((each) => path.includes(each));
    return name ? namesAround(path, name) : "";
  };
}

// Filters a chosen folder; files that were chosen one by one are all kept. The notes say what was left out.
export async function sortOut(chosen: File[], isForJob: boolean): Promise<{ files: File[]; notes: string[] }> {
  const isIgnored = await ignoredBy(chosen);
  const wanted = chosen.filter((file) => !isIgnored(file));
  const guardedName = guardedNames(chosen, isForJob);
  const guarded = [...new Set(wanted.map(guardedName))].filter(Boolean);
  const notes: string[] = [];
  if (guarded.length > 0) notes.push(t("filesLeftOut", listed(guarded)));
  if (wanted.length < chosen.length) notes.push(t("filesIgnored", amount(chosen.length - wanted.length)));
  return { files: wanted.filter((file) => !guardedName(file)), notes };
}
