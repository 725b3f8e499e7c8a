// Vouchers, and for the operator their cities and claims.
import { useState } from "preact/hooks";
import { get, request, save, useAnswer } from "../api";
import type { City, Voucher } from "../money";
import { Figure, Panel, Pending, State, Table } from "../parts";
import { Guarded } from "../parts/guarded";
import { Act, costs, record, tellRecorded } from "../parts/money";
import { refresh, tell, tellDone } from "../state";
import { cost, listed, t, type Text } from "../text";
import { plain } from "../typed";
import type { Organisation } from "../types";

// The file is sent as raw bytes, because the site detects its encoding.
export function AddVoucher() {
  const [file, setFile] = useState<File>();
  const run = async () => {
    if (!file) throw new Error(t("voucherAddHelp"));
    const { repeated } = await (await request("vouchers", { method: "POST", body: file.slice(0, 64 << 10) })).json();
    tellRecorded(repeated);
    setFile(undefined);
    refresh();
  };
  return (
    <Guarded label={t("voucherAdd")} question={t("voucherAdd")} detail={t("voucherAddHelp")} run={run}>
      <label class="button">
        {file?.name ?? t("voucherFile")}
        <input type="file" onChange={(event) => setFile(event.currentTarget.files![0])} />
      </label>
    </Guarded>
  );
}

export function ForTheCity({ origin, organisation }: { origin: string; organisation?: string }) {
  return (
    <details>
      <summary>{t("voucherHow")}</summary>
      <dl>
        {organisation && <Figure label="orgId">{organisation}</Figure>}
        <Figure label="platformKey">{origin}</Figure>
      </dl>
    </details>
  );
}

async function exportClaim(id: string, period: string) {
  const query = `${period.includes("-") ? "month" : "year"}=${encodeURIComponent(period)}`;
  const file = await (await request(`vouchers/${id}/claim?${query}`, { signal: null })).blob();
  const { total, waiting, currency } = JSON.parse(await file.text()).claim;
  save(file, `claim-${id}-${period}.json`);
  (Number(waiting) ? tell : tellDone)(t(Number(waiting) ? "claimPartly" : "claimDone", ...costs(currency, total, waiting)));
}

function VoucherActs({ id, city, year, state }: Voucher) {
  return (
    <div class="row">
      <Act
        label="claimExport"
        detail="claimHelp"
        inputs={{ period: { label: "claimPeriod", first: String(year) } }}
        send={({ period = "" }) => exportClaim(id, plain(period))}
      />
      {state !== "withdrawn" && (
        <Guarded
          label={t("voucherWithdraw")}
          question={t("voucherAskWithdraw", city, id)}
          detail={t("voucherWithdrawHelp")}
          class="danger"
          run={() => record(`vouchers/${id}/withdraw`)}
        />
      )}
    </div>
  );
}

// With `owners`, this is the operator's table, which also has each voucher's organisation and actions.
export function VoucherTable({ vouchers, owners }: { vouchers: Voucher[]; owners?: Organisation[] }) {
  const heads: Text[] = ["city", "voucherPays", "voucherUsed", "state"];
  return (
    <Table
      heads={owners ? [...heads, "customer", "rowActions"] : heads}
      rows={vouchers}
      id={(each) => each.id}
      empty="voucherNone"
      cells={(each) => [
        <span>
          {each.city}
          <small>{each.id}</small>
        </span>,
        <span>
          {each.percent}%<small>{listed(each.models) || t("voucherAllModels")}</small>
          {each.billed_only && <small>{t("voucherBilledOnly")}</small>}
          {each.covers_margin && <small>{t("voucherCoversMargin")}</small>}
        </span>,
        <span>
          {cost(each.used, each.currency)}
          <small>{t("voucherCap", cost(each.cap, each.currency))}</small>
        </span>,
        <span>
          <State of={each.state} />
          <small>{t("voucherMonths", each.from, each.until)}</small>
        </span>,
        ...(owners
          ? [owners.find(({ id }) => id === each.organisation)?.name ?? each.organisation, <VoucherActs {...each} />]
          : []),
      ]}
    />
  );
}

function Cities({ cities, origin }: { cities: City[]; origin: string }) {
  const inputs = { name: { label: "name" }, key: { label: "cityKey" } } as const;
  return (
    <Panel
      title="cities"
      tools={<Act label="cityAdd" detail="cityTrustHelp" inputs={inputs} send={(city) => record("cities", city)} />}
    >
      <Table
        heads={["city", "cityKey", "state", "rowActions"]}
        rows={cities}
        id={(each) => each.key}
        empty="cityNone"
        cells={({ name, key, trusted }) => [
          name,
          <small>{key}</small>,
          <State of={trusted ? "valid" : "untrusted"} />,
          <Guarded
            label={t(trusted ? "cityDistrust" : "cityTrust")}
            question={t(trusted ? "cityAskDistrust" : "cityAskTrust", name)}
            detail={t(trusted ? "cityDistrustHelp" : "cityTrustHelp")}
            run={() => record("cities", { key, trusted: !trusted })}
          />,
        ]}
      />
      <ForTheCity origin={origin} />
    </Panel>
  );
}

export function Vouchers() {
  const answer = useAnswer("vouchers", (path) =>
    Promise.all([
      get<{ vouchers: Voucher[]; cities: City[]; origin_key: string }>(path),
      get<{ organisations: Organisation[] }>("organisations"),
    ]),
  );
  if (!answer.value) return <Pending answer={answer} />;
  const [{ vouchers, cities, origin_key }, { organisations }] = answer.value;
  return (
    <>
      <Panel title="vouchersOfAll" tools={<AddVoucher />}>
        <VoucherTable vouchers={vouchers} owners={organisations} />
      </Panel>
      <Cities cities={cities} origin={origin_key} />
    </>
  );
}
