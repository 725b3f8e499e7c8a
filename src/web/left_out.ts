// What a job's folder goes without: keys, what .hansaignore names, and what only works on the machine that made it.
import { credentialNames } from "./generated/credential_names";
import { ignoredBy } from "./ignore_files";

const exceptions = credentialNames.filter((name) => name.startsWith("!")).map((name) => name.slice(1));
const names = [...credentialNames, "/.git/", "/.venv/", "/.DS_Store/", "/.hansa/", "/__pycache__/"];

const slashed = (file: File) => `${file.webkitRelativePath.replace(/^[^/]*/, "")}/`;

// The whole names in the path that contain this text: ".env.production" for "/.env.", and "tls.pem" for ".pem/".
function namesAround(path: string, text: string): string {
  const at = path.indexOf(text);
  return path.slice(path.lastIndexOf("/", at) + 1, path.indexOf("/", at + text.length - 1));
}

// Gives the name of the key or cache for which a file stays behind, or "".
function guardedNames(files: File[]): (file: File) => string {
  const environments = [...new Set(files.flatMap((file) => slashed(file).match(/^.+\/(?=pyvenv\.cfg\/|conda-meta\/)/) ?? []))];
  return (file) => {
    const path = exceptions.reduce((rest, each) => rest.replace(each, "/"), slashed(file));
    const name = environments.find((each) => path.startsWith(each)) ?? names.find((each) => path.includes(each));
    return name ? namesAround(path, name) : "";
  };
}

// Files that were chosen singly all go.
export async function sortOut(chosen: File[]): Promise<{ files: File[]; guarded: string[]; ignored: number }> {
  const isIgnored = await ignoredBy(chosen);
  const wanted = chosen.filter((file) => !isIgnored(file));
  const guardedName = guardedNames(chosen);
  return {
    files: wanted.filter((file) => !guardedName(file)),
    guarded: [...new Set(wanted.map(guardedName))].filter(Boolean),
    ignored: chosen.length - wanted.length,
  };
}
