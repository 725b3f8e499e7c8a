// Links into the manual that the site serves. Pages are named by their source files, which tests/unit/docs checks.
import { createContext } from "preact";
import { useContext } from "preact/hooks";
import { language, t, type Text } from "../text";

export type ManualPage = `docs/${string}.md${string}`;

const translated = /^docs\/(README|concepts|companies\/|accountants\/quickstart|operators\/(plan-capacity|federation)|users\/(job-waits|job-failed|serve-a-model))/;

function manualAddress(page: ManualPage): string {
  const folder = language === "zh" && translated.test(page) ? "manual/zh/" : "manual/";
  return page.replace("docs/", folder).replace("README.md", "").replace(".md", ".html");
}

// The page that explains the current screen.
export const ScreenManual = createContext<ManualPage>("docs/README.md");

export function ManualLink({ page, label = "seeManual" }: { page?: ManualPage; label?: Text }) {
  const ofScreen = useContext(ScreenManual);
  return (
    <a class="manual-link" href={manualAddress(page ?? ofScreen)} target="_blank">
      {t(label)}
    </a>
  );
}
