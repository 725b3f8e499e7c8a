// Links to the downloads and to the manual, which opens at the first page for the reader's role.
import { state } from "../state";
import { t } from "../text";
import { ManualLink } from "./manual_link";

export function HelpLinks() {
  const isCompany = state.me ? state.me.person : state.front;
  return (
    <p class="row help-links">
      <ManualLink page={isCompany ? "docs/companies/quickstart.md" : "docs/README.md"} label="manual" />
      <a href="downloads/" target="_blank">
        {t("getClients")}
      </a>
    </p>
  );
}
