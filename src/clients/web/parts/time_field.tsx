// A field for a span of time. A bare "2" means minutes to Slurm and hours to most people, so it asks.
import { useId, useLayoutEffect, useRef } from "preact/hooks";
import { t, type Text } from "../text";
import { lacksUnit, plain } from "../typed";

interface Props {
  label: Text;
  value: string;
  set: (value: string) => void;
  placeholder?: string;
}

export function TimeField({ label, value, set, placeholder }: Props) {
  const input = useRef<HTMLInputElement>(null);
  const id = useId();
  const question = lacksUnit(value) ? t("whichUnit") : "";
  useLayoutEffect(() => input.current!.setCustomValidity(question), [question]);
  const answers = (["inMinutes", "inHours", "inDays"] as const).map((unit) => t(unit, plain(value)));
  return (
    <div>
      <label>
        {t(label)}
        <input
          ref={input}
          autocomplete="off"
          aria-describedby={id}
          {...{ value, placeholder }}
          onInput={(event) => set(event.currentTarget.value)}
        />
      </label>
      <div id={id} class="row units" aria-live="polite">
        {question && <small>{question}</small>}
        {question &&
          answers.map((answer) => (
            <button type="button" onClick={() => set(answer)}>
              {answer}
            </button>
          ))}
      </div>
    </div>
  );
}
