// Shows a screen of operators.ts, once its script has arrived.
import type { FunctionComponent } from "preact";
import { useAnswer } from "../api";
import { Pending } from "../parts";
import { t } from "../text";

type Screens = typeof import("./operators");

let screens: Screens | undefined;

// Scripts are named by their content, so a page from before an upgrade of the site finds none.
function load(): Promise<Screens> {
  return import("./operators").then(
    (loaded) => (screens = loaded),
    () => Promise.reject(new Error(t("screenNotLoaded"))),
  );
}

export function onDemand(name: keyof Screens): FunctionComponent<{ id?: string }> {
  return function OnDemand({ id }) {
    const answer = useAnswer(screens ? null : name, load);
    const Screen = screens?.[name];
    return Screen ? <Screen id={id!} /> : <Pending answer={answer} />;
  };
}
