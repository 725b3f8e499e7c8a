// How an organisation tops up, and the transfers that it has announced to the operator.
import { Panel, Table } from ".";
import { change, useAnswer } from "../api";
import { tell } from "../state";
import { cost, moment, priced, t } from "../text";
import type { Organisation, Schemas } from "../types";
import { Guarded } from "./guarded";
import { Act, amountInput, record } from "./money";
import { Particulars } from "./paper";

type Requests = Schemas["TopUpRequests"];

export function HowToTopUp({ id }: { id: string }) {
  const path = `organisations/${id}/top-up-requests`;
  const { value } = useAnswer<Requests>(path);
  if (!value) return null;
  const { payee, bank, bank_account, currency, next_reference: reference, requests } = value;
  const unknown = t("bankUnknown");
  const account = { billPayee: payee || unknown, bankName: bank, bankAccount: bank_account || unknown };
  const announce = (
    <Act
      label="topUpAnnounce"
      question={currency ? t("withRemark", t("topUpAnnounce"), priced("", currency)) : undefined}
      class="primary"
      inputs={{ amount: amountInput }}
      send={(values) => change("POST", path, { ...values, reference }).then(() => tell(t("topUpAnnounced", reference)))}
    >
      <Particulars of={{ ...account, transferReference: reference }} />
    </Act>
  );
  // While a request is open, hide the next reference: the user would mistake it for that of the open request.
  return (
    <Panel title="balanceHow" tools={announce}>
      <p class="faint">{t("topUpSteps")}</p>
      <Particulars of={{ ...account, transferReference: requests.length === 0 && reference }} />
      {requests.length > 0 && (
        <Table
          heads={["state", "transferReference", "time", "amount"]}
          rows={requests}
          cells={(each) => [t("topUpAwaited"), each.reference, moment(each.at), cost(each.amount, currency)]}
        />
      )}
    </Panel>
  );
}

// Shows the operator the transfers that organisations have announced.
export function TopUpRequests({ organisations }: { organisations: Organisation[] }) {
  const { value } = useAnswer<Requests>("top-up-requests");
  if (!value?.requests.length) return null;
  const nameOf = (id: string) => organisations.find((each) => each.id === id)?.name ?? id;
  return (
    <Panel title="topUpRequests">
      <Table
        heads={["customer", "transferReference", "time", "amount", "rowActions"]}
        rows={value.requests}
        id={(each) => each.reference}
        cells={({ organisation, reference, at, amount }) => [
          nameOf(organisation),
          reference,
          moment(at),
          cost(amount, value.currency),
          <div class="row">
            <Act
              label="topUpArrived"
              class="primary"
              question={t("withRemark", t("topUpFor", nameOf(organisation)), reference)}
              detail="topUpArrivedHelp"
              inputs={{ amount: { ...amountInput, first: amount } }}
              send={(values) => record(`organisations/${organisation}/top-ups`, { ...values, reference })}
            />
            <Guarded
              label={t("topUpDismiss")}
              question={t("topUpAskDismiss", reference)}
              run={() => change("DELETE", `organisations/${organisation}/top-up-requests/${reference}`)}
            />
          </div>,
        ]}
      />
    </Panel>
  );
}
