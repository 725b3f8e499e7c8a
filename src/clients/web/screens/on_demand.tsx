// Shows a screen whose script the first view leaves out, once that script has arrived.
import type { FunctionComponent } from "preact";
import { useAnswer } from "../api";
import { Pending } from "../parts";
import { t } from "../text";

type Loaded = FunctionComponent<{ id: string }>;

export function fetched(load: () => Promise<Loaded>): FunctionComponent<{ id?: string }> {
  let Screen: Loaded | undefined;
  // Scripts are named by their content, so a page from before an upgrade of the site finds none.
  const keep = () =>
    load().then(
      (loaded) => void (Screen = loaded),
      () => Promise.reject(new Error(t("screenNotLoaded"))),
    );
  return function Fetched({ id }) {
    const answer = useAnswer(Screen ? null : "", keep);
    return Screen ? <Screen id={id!} /> : <Pending answer={answer} />;
  };
}

export function onDemand(name: keyof typeof import("./operators")): FunctionComponent<{ id?: string }> {
  return fetched(async () => (await import("./operators"))[name]);
}
