// API tokens: all of them for an operator, and a person's own with that person's sign-ins.
import { useState } from "preact/hooks";
import { type Answer, change, post, report, useAnswer } from "../api";
import { Choice, Field, Panel, Pending, Table } from "../parts";
import { Guarded } from "../parts/guarded";
import { useOwnPassword } from "../parts/password";
import { Secret } from "../parts/secret";
import { pageAddress } from "../session";
import { state } from "../state";
import { language, moment, t } from "../text";
import type { Reply, Schemas } from "../types";
import { PasswordPanel } from "./passwords";
import type { Ways } from "./sign_in";

type Token = Schemas["Token"];

type Lists = Schemas["Tokens"];

const lastDay = (token: Token) => new Date(token.expires!).toLocaleDateString(language, { dateStyle: "medium" });

function Revoke({ of, detail }: { of: Token; detail: string }) {
  const run = () => change("DELETE", `tokens/${of.id}`, undefined, t("tokenRevoked"));
  const question = t("askRevokeToken", of.name || of.user, of.id);
  return <Guarded label={t("revokeToken")} class="danger" question={question} detail={detail} run={run} />;
}

function NewToken({ show }: { show: (made: Token & { token: string }) => void }) {
  const [name, setName] = useState("");
  const [role, setRole] = useState("user");
  const [days, setDays] = useState("30");
  const field = state.me!.person ? "name" : "user";
  const roles: Token["role"][] = state.me!.person ? ["user", "reader"] : ["user", "reader", "operator"];
  const run = async () => {
    show(await change("POST", "tokens", { [field]: name.trim(), role, expires_s: Number(days) * 86_400 }));
    setName("");
    setRole("user");
  };
  return (
    <Guarded label={t("makeToken")} class="primary" question={t("newToken")} detail={t("tokenWarning")} run={run}>
      <Field label={field} required maxLength={60} value={name} set={setName} />
      <Choice label="tokenRights" value={role} set={setRole} options={roles.map((each) => [each, t(`may_${each}`)])} />
      <Field label="tokenDays" type="number" required min={1} max={366} value={days} set={setDays} />
    </Guarded>
  );
}

function TokenPanel({ answer }: { answer: Answer<Lists> }) {
  const [made, show] = useState<Token & { token: string }>();
  const isOwn = Boolean(state.me!.person);
  const tokens = answer.value?.tokens;
  return (
    <Panel title="apiTokens" class="stack" tools={<NewToken show={show} />}>
      {isOwn && <p class="faint">{t("tokensHelp", pageAddress())}</p>}
      {made && tokens?.some((each) => each.id === made.id) && <Secret label="newToken" value={made.token} />}
      {tokens ? (
        <Table
          heads={[isOwn ? "name" : "user", "tokenId", "tokenRights", "tokenMade", "expires", "rowActions"]}
          rows={tokens}
          id={(token) => token.id}
          empty="noTokens"
          cells={(token) => [
            isOwn ? token.name : `${token.user} ${token.name ?? ""}`,
            <code>{token.id}</code>,
            t(`may_${token.role}`),
            moment(token.created),
            lastDay(token),
            <Revoke of={token} detail={t("revokeTokenDetail")} />,
          ]}
        />
      ) : (
        <Pending answer={answer} />
      )}
    </Panel>
  );
}

export function Tokens() {
  return <TokenPanel answer={useAnswer<Lists>("tokens")} />;
}

function SignIns({ rows }: { rows: Token[] }) {
  const [code, show] = useState("");
  const make = () => post<Reply<"make_code">>("sessions/codes", {}).then((made) => show(made.code), report);
  return (
    <Panel title="signIns" class="stack" tools={<button onClick={make}>{t("otherDevice")}</button>}>
      {code && <Secret label="otherDeviceLink" value={`${pageAddress()}#code=${code}`} />}
      <Table
        heads={["signInDevice", "signedInAt", "expires", "rowActions"]}
        rows={rows}
        id={(each) => each.id}
        cells={(each) => [
          each.name || each.id,
          moment(each.created),
          lastDay(each),
          each.current ? t("thisBrowser") : <Revoke of={each} detail={t("revokeSignInDetail")} />,
        ]}
      />
    </Panel>
  );
}

// Shows an operator the tokens and sign-ins of an organisation's members.
export function MembersSignIns({ organisation }: { organisation: string }) {
  const answer = useAnswer<Lists>(`organisations/${organisation}/sign-ins`);
  if (!answer.value) return <Pending answer={answer} />;
  const { tokens, sign_ins = [] } = answer.value;
  return (
    <Panel title="orgSignIns">
      <Table
        heads={["member", "name", "tokenMade", "expires", "rowActions"]}
        rows={[...sign_ins, ...tokens]}
        id={(each) => each.id}
        cells={(each) => [
          each.member,
          each.name || each.id,
          moment(each.created),
          lastDay(each),
          <Revoke of={each} detail={t(tokens.includes(each) ? "revokeTokenDetail" : "revokeSignInDetail")} />,
        ]}
      />
    </Panel>
  );
}

export function Account() {
  const answer = useAnswer<Lists>("tokens");
  const ways = useAnswer<Ways>("sign-in").value;
  const own = useOwnPassword(ways);
  if (!answer.value || !ways) return <Pending answer={answer} />;
  return (
    <>
      {own && (own.may_set || ways.provider === null) && <PasswordPanel own={own} />}
      {ways.provider === null && !ways.passwords && answer.value.tokens.length === 0 && (
        <p class="band warning">{t("wayBack")}</p>
      )}
      <TokenPanel answer={answer} />
      <SignIns rows={answer.value.sign_ins ?? []} />
    </>
  );
}
