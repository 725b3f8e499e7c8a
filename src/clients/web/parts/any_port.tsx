// Opens what a job serves in a new tab: a named port, or one whose number the user types, such as TensorBoard's.
import { useState } from "preact/hooks";
import { Field } from ".";
import { post } from "../api";
import { t } from "../text";
import type { Job, Reply } from "../types";
import { Guarded } from "./guarded";

export async function openPort(job: Job, port: string): Promise<void> {
  const { url } = await post<Reply<"make_port_ticket">>(`jobs/${job.id}/ports/${encodeURIComponent(port)}/ticket`, {});
  open(url, "_blank", "noopener");
}

export function AnyPort({ job }: { job: Job }) {
  const [port, setPort] = useState("6006");
  return (
    <Guarded label={t("otherPort")} question={t("otherPortAsk")} detail={t("otherPortHelp")} run={() => openPort(job, String(Number(port)))}>
      <Field label="portNumber" type="number" min={1} max={65535} required value={port} set={setPort} />
    </Guarded>
  );
}
