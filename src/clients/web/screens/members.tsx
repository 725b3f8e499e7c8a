import { useState } from "preact/hooks";
import { change, useAnswer } from "../api";
import { Choice, Field, Panel, Pending, Table } from "../parts";
import { Guarded } from "../parts/guarded";
import { Secret } from "../parts/secret";
import { state } from "../state";
import { moment, t, word } from "../text";
import type { OrgMember, Schemas, With } from "../types";

type Link = With<Schemas["OrgLink"], "name" | "url">;

const isFrozen = () => state.me!.organisation?.state === "suspended";

export function managesMembers(): boolean {
  return state.me!.role === "operator" || (state.me!.organisation?.role === "administrator" && !isFrozen());
}

function MemberActions({ path, member, show }: { path: string; member: OrgMember; show: (link: Link) => void }) {
  const isSelf = member.user === state.me!.user;
  const leads = member.role === "administrator";
  return (
    <div class="row">
      {managesMembers() && (
        <Guarded
          label={t(leads ? "orgDemote" : "orgPromote")}
          question={t(leads ? "orgAskDemote" : "orgAskPromote", member.name)}
          detail={t("orgRoleHelp")}
          run={() => change("POST", `${path}/role`, { role: leads ? "member" : "administrator" })}
        />
      )}
      {managesMembers() && !member.issuer && (
        <Guarded
          label={t("orgSignInLink")}
          question={t("orgAskSignInLink", member.name)}
          detail={t("orgLinkHelp")}
          run={() => change<Link>("POST", `${path}/link`).then(show)}
        />
      )}
      {(managesMembers() || (isSelf && !isFrozen())) && (
        <Guarded
          class="danger"
          label={t(isSelf ? "orgLeave" : "orgRemove")}
          question={t(isSelf ? "orgAskLeave" : "orgAskRemove", member.name)}
          detail={t("orgRemoveHelp")}
          run={() => change("DELETE", path)}
        />
      )}
    </div>
  );
}

export function Members({ organisation }: { organisation: string }) {
  const path = `organisations/${organisation}/members`;
  const answer = useAnswer<{ members: OrgMember[] }>(path);
  const [link, show] = useState<Link | null>(null);
  const cells = (member: OrgMember) => [
    member.user === state.me!.user ? t("orgYou", member.name) : member.name,
    word(member.role),
    moment(member.since),
    <MemberActions path={`${path}/${member.id}`} member={member} show={show} />,
  ];
  return (
    <Panel title="members">
      {link && <Secret label="orgSignInLink" value={link.url} />}
      {answer.value ? (
        <Table
          heads={["orgPerson", "orgRole", "orgSince", "rowActions"]}
          rows={answer.value.members}
          id={(each) => each.id}
          cells={cells}
        />
      ) : (
        <Pending answer={answer} />
      )}
    </Panel>
  );
}

function Invite({ path, isMember, show }: { path: string; isMember: boolean; show: (link: Link) => void }) {
  const [name, setName] = useState("");
  const [role, setRole] = useState("member");
  const label = t(isMember ? "orgInviteMember" : "orgInviteNewcomer");
  const invite = async () => {
    show(await change<Link>("POST", path, isMember ? { name, role } : { name }));
    setName("");
    setRole("member");
  };
  const roles = ["member", "administrator"].map((each) => [each, word(each)]);
  return (
    <Guarded class="primary" label={label} question={label} detail={t("orgLinkHelp")} run={invite}>
      <Field name="name" label="orgPerson" value={name} set={setName} maxLength={66} placeholder={t("orgOptional")} />
      {isMember && <Choice label="orgRole" value={role} set={setRole} options={roles} />}
    </Guarded>
  );
}

// Without `organisation`, shows the links that invite newcomers.
export function Invitations({ organisation }: { organisation?: string }) {
  const path = organisation ? `organisations/${organisation}/invitations` : "invitations";
  const answer = useAnswer<{ invitations: Link[] }>(path);
  const [made, show] = useState<Link | null>(null);
  const open = answer.value?.invitations;
  const cells = (link: Link) => [
    link.name || link.id,
    word(link.kind),
    moment(link.expires),
    <Guarded
      label={t("orgWithdraw")}
      question={t("orgAskWithdraw")}
      run={() => change("DELETE", `${path}/${link.id}`)}
    />,
  ];
  return (
    <Panel title="invitations" tools={<Invite path={path} isMember={!!organisation} show={show} />}>
      {made && open?.some((each) => each.id === made.id) && <Secret label="orgLink" value={made.url} />}
      {open ? (
        <Table
          heads={["orgPerson", "orgLinkKind", "expires", "rowActions"]}
          rows={open}
          id={(each) => each.id}
          cells={cells}
        />
      ) : (
        <Pending answer={answer} />
      )}
    </Panel>
  );
}
