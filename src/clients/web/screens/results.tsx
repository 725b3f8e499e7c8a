// A job's results: to look at, to download, to keep as a data set, and what lies at its host.
import { useState } from "preact/hooks";
import { change, download, report, untilStored, useAnswer } from "../api";
import { shortName } from "../datasets";
import { hostFile, resultFile } from "../file_reading";
import { fetchIntoMachine } from "../machines";
import { Panel, Pending, Table } from "../parts";
import { fileCells, Pictures } from "../parts/files";
import { Guarded } from "../parts/guarded";
import { Icon } from "../parts/icon";
import { state, tell } from "../state";
import { moment, sentence, t } from "../text";
import type { Entry, Job, Schemas } from "../types";

export function DownloadAll({ job }: { job: Job }) {
  const route = `jobs/${job.id}/download${job.outcome || job.array_counts ? "" : "?latest=1"}`;
  return (
    <button onClick={() => download(route, `${job.id}.tar`).catch(report)}>
      <Icon of="download" /> {t("downloadAll")}
    </button>
  );
}

export function Losses({ job }: { job: Job }) {
  return (
    <>
      {!!job.outcome?.conflicts && <p class="problem">{t("conflicts", job.outcome.conflicts)}</p>}
      {job.outcome?.missing.files.map((file) => (
        <p class="problem">{t("missing", file.path, sentence(file.why_code, file.why_values))}</p>
      ))}
    </>
  );
}

export interface Outputs {
  entries?: Entry[];
  whyNone?: string;
}

export function KeptUntil({ job }: { job: Job }) {
  return job.results_kept_until ? <small>{t("resultsKept", moment(job.results_kept_until))}</small> : null;
}

function KeepAsDataset({ job }: { job: Job }) {
  const [phase, setPhase] = useState<"resultsToDataset" | "resultsSaving" | "resultsSaved">("resultsToDataset");
  const name = shortName(`results-${job.id.split("-").pop()}`);
  const keep = () => {
    setPhase("resultsSaving");
    untilStored(`datasets/${name}/results?job=${job.id}`).then(
      () => setPhase("resultsSaved"),
      (error) => {
        setPhase("resultsToDataset");
        report(error);
      },
    );
  };
  if (phase === "resultsSaved") return <a href={`#/datasets/${name}`}>{t(phase, name)}</a>;
  return (
    <button disabled={phase === "resultsSaving"} onClick={keep}>
      <Icon of="folder" /> {t(phase)}
    </button>
  );
}

function FetchIntoMachine({ job }: { job: Job }) {
  const [isBusy, setBusy] = useState(false);
  const bring = () => {
    setBusy(true);
    fetchIntoMachine(job)
      .then((folder) => tell(t("resultsInMachine", folder)), report)
      .finally(() => setBusy(false));
  };
  return (
    <button disabled={isBusy} onClick={bring}>
      <Icon of="screen" /> {t("resultsToMachine")}
    </button>
  );
}

// Hides the job's stdout and stderr among its results, because the log has a panel of its own.
function isShown(entry: { kind?: string; path: string }): boolean {
  return entry.kind === "file" && !/^\.hansa\/std(out|err)$/.test(entry.path);
}

function HostFiles({ job }: { job: Job }) {
  const [after, setAfter] = useState("");
  const answer = useAnswer<Schemas["RunFiles"]>(`jobs/${job.id}/files?results=0&after=${encodeURIComponent(after)}`);
  if (!answer.value) return <Pending answer={answer} />;
  const { files, next } = answer.value;
  const rows = files.filter(isShown).map((each) => hostFile(job.id, each.path, each.size_bytes ?? 0));
  return (
    <>
      <Table key={after} heads={["file", "size"]} rows={rows} id={(file) => file.name} cells={fileCells} />
      {next && <button onClick={() => setAfter(next)}>{t("more")}</button>}
      <small>{t("hostFilesHelp")}</small>
    </>
  );
}

export function Results({ job, entries, whyNone }: Outputs & { job: Job }) {
  const [asksHost, askHost] = useState(false);
  const files = entries?.filter(isShown).map((each) => resultFile(job.id, each.path, each.size_bytes ?? 0)) ?? [];
  const whyEmpty = entries && job.outcome ? "noResults" : "resultsLater";
  return (
    <Panel title="results" tools={files.length > 0 && <DownloadAll job={job} />}>
      {job.submission.folder && <p>{t("resultsIn", job.submission.folder)}</p>}
      <Losses job={job} />
      {!job.outcome && files.length > 0 && <p class="faint">{t("latestFiles")}</p>}
      {job.outcome && !!entries?.length && (
        <>
          <KeptUntil job={job} />
          <div class="row">
            {files.length > 0 && job.request.workspace_copy && job.user === state.me!.user && <FetchIntoMachine job={job} />}
            {files.length > 0 && <KeepAsDataset job={job} />}
            <Guarded
              label={t("discardResults")}
              question={t("confirmDiscardResults", job.id)}
              class="danger"
              run={() => change("DELETE", `jobs/${job.id}/outputs`)}
            />
          </div>
        </>
      )}
      <Pictures files={files} />
      {whyNone ? (
        <p class="faint">{whyNone}</p>
      ) : (
        <Table heads={["file", "size"]} rows={files} cells={fileCells} empty={whyEmpty} />
      )}
      {job.started && (
        <details onToggle={(event) => askHost(event.currentTarget.open)}>
          <summary>{t("hostFiles")}</summary>
          {asksHost && <HostFiles job={job} />}
        </details>
      )}
    </Panel>
  );
}
