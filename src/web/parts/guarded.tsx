// A button that asks first.
import { useEffect, useRef, useState } from "preact/hooks";
import { t } from "../text";

interface Question {
  question: string;
  detail?: string;
  run: () => void;
}

// What is carried out is what was asked, even if the screen has changed meanwhile.
export function Guarded({ label, disabled, ...offer }: Question & { label: string; disabled?: boolean }) {
  const [asked, ask] = useState<Question | null>(null);
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => dialog.current?.showModal(), [asked]);
  const confirm = () => {
    dialog.current?.close();
    asked?.run();
  };
  return (
    <>
      <button type="button" disabled={disabled} onClick={() => ask(offer)}>
        {label}
      </button>
      {asked && (
        <dialog ref={dialog} aria-labelledby="question" onClose={() => ask(null)}>
          <h2 id="question">{asked.question}</h2>
          {asked.detail && <p class="faint">{asked.detail}</p>}
          <div class="row end">
            <button type="button" onClick={() => dialog.current?.close()}>
              {t("back")}
            </button>
            <button type="button" class="primary" onClick={confirm}>
              {label}
            </button>
          </div>
        </dialog>
      )}
    </>
  );
}
