// A text to be copied, and a link or token that is shown only once.
import { useRef } from "preact/hooks";
import { tellDone } from "../state";
import { t, type Text } from "../text";

interface Props {
  label: Text;
  value: string;
}

export function Copyable({ label, value }: Props) {
  const field = useRef<HTMLInputElement>(null);
  // Uses execCommand, because a page without TLS has no navigator.clipboard.
  const copy = () => {
    field.current?.select();
    if (document.execCommand("copy")) tellDone(t("copied"));
  };
  return (
    <div class="row filters">
      <label>
        {t(label)}
        <input ref={field} readOnly value={value} />
      </label>
      <button type="button" onClick={copy}>
        {t("copy")}
      </button>
    </div>
  );
}

export function Secret(props: Props) {
  return (
    <div class="secret">
      <Copyable {...props} />
      <small>{t("shownOnce")}</small>
    </div>
  );
}
