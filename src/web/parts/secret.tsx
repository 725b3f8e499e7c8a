// A link or token that is shown once, to be copied.
import { useRef } from "preact/hooks";
import { tell } from "../state";
import { t, type Text } from "../text";

export function Secret({ label, value }: { label: Text; value: string }) {
  const field = useRef<HTMLInputElement>(null);
  // A page without TLS has no navigator.clipboard.
  const copy = () => {
    field.current?.select();
    if (document.execCommand("copy")) tell(t("copied"));
  };
  return (
    <div class="secret">
      <div class="row filters">
        <label>
          {t(label)}
          <input ref={field} readOnly value={value} />
        </label>
        <button type="button" onClick={copy}>
          {t("copy")}
        </button>
      </div>
      <small>{t("shownOnce")}</small>
    </div>
  );
}
