// The users of organisations have opaque names. This shows the person's, to those who may know it.
import { get, useAnswer } from "../api";
import { state } from "../state";
import { t } from "../text";
import type { OrgMember } from "../types";

const asked = new Map<string, Promise<{ members: OrgMember[]; former: Record<string, string> }>>();

// The rows of a table share one request.
function askOnce(path: string) {
  if (!asked.has(path)) {
    asked.set(path, get(path));
    setTimeout(() => asked.delete(path), 5000);
  }
  return asked.get(path)!;
}

export function UserName({ of }: { of: string }) {
  const id = state.me?.platform && /^org:(\w{8}):\w+$/.exec(of)?.[1];
  const path = id ? `organisations/${id}/members` : null;
  const { value, error, key } = useAnswer(path, askOnce);
  if (!path || error) return <>{of}</>;
  if (!value || key !== path) return null;
  const member = value.members.find((each) => each.user === of);
  const name = member?.name ?? value.former[of] ?? t("orgFormer");
  return state.me?.person ? <>{name}</> : <a href={`#/organisations/${id}`}>{name}</a>;
}
