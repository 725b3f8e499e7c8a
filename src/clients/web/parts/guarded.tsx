// A button that asks for confirmation in a dialog before it acts.
import type { ComponentChildren as Children } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { ErrorText } from ".";
import { t } from "../text";

interface Question {
  question: string;
  detail?: string;
  run: () => unknown; // if its promise fails, the dialog stays open and says why
}

interface Button {
  label: string;
  disabled?: boolean;
  class?: "primary" | "danger";
}

export function Dialog(props: Question & Button & { closed: () => void; children?: Children }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [isBusy, setBusy] = useState(false);
  const [problem, setProblem] = useState("");
  useEffect(() => dialog.current?.showModal(), []);
  const close = () => dialog.current?.close();
  const submit = async (event: Event) => {
    event.preventDefault();
    event.stopPropagation();
    setBusy(true);
    try {
      await props.run();
      close();
    } catch (error) {
      setProblem((error as Error).message);
      setBusy(false);
    }
  };
  return (
    <dialog ref={dialog} aria-labelledby="question" onClose={props.closed}>
      <form class="stack" onSubmit={submit}>
        <h2 id="question">{props.question}</h2>
        <p class="faint">{props.detail}</p>
        {props.children}
        <ErrorText text={problem} />
        <div class="row end">
          <button type="button" onClick={close}>
            {t("back")}
          </button>
          <button class={`primary ${props.class ?? ""}`} disabled={isBusy}>
            {props.label}
          </button>
        </div>
      </form>
    </dialog>
  );
}

// The children are the dialog's fields. Without children, the dialog keeps the props from the moment of the click, so
// that it does what it asked about even if the screen has changed since.
export function Guarded(props: Question & Button & { children?: Children }) {
  const [asked, ask] = useState<typeof props | null>(null);
  return (
    <>
      <button type="button" class={props.class} disabled={props.disabled} onClick={() => ask(props)}>
        {props.label}
      </button>
      {asked && <Dialog {...(props.children ? props : asked)} closed={() => ask(null)} />}
    </>
  );
}
