import { aclId, createRole, deleteRole, grant, revoke } from "../../proxmox/access";
import type { AclEntry, Token } from "../../proxmox/objects";
import { hasPrivilege, privilegesAt } from "../../proxmox/permissions";
import { createToken, createUser, deleteToken, deleteUser } from "../../proxmox/users";
import type { Routes } from "../request";
import type { Call } from "./call";

const asSet = (privileges: readonly string[]): object =>
  Object.fromEntries(privileges.map((privilege) => [privilege, 1]));

const tokenAt = ({ cluster }: Call, user: string, name: string): Token =>
  cluster.get("token", `${cluster.get("user", user).id}!${name}`);

const tokenInfo = ({ comment, hasSeparatedPrivileges, expiresUnixSeconds }: Token): object => ({
  comment,
  privsep: Number(hasSeparatedPrivileges),
  expire: expiresUnixSeconds,
});

export const accessRoutes: Routes<Call> = {
  "GET access/permissions": ({ cluster }) => ({ "/": asSet(privilegesAt(cluster, "/")) }),

  "POST access/roles": ({ cluster, sent: { roleid = "", privs = "" } }) => {
    createRole(cluster, { id: roleid, privileges: privs.split(",") });
  },
  "GET access/roles/*": ({ cluster }, id) => asSet(cluster.get("role", id).privileges),
  "DELETE access/roles/*": ({ cluster }, id) => {
    deleteRole(cluster, id);
  },

  "POST access/users": ({ cluster, sent: { userid = "", comment = "", enable } }) => {
    createUser(cluster, { id: userid, comment, isEnabled: enable !== "0", further: {} });
  },
  "GET access/users/*": (call, id) => {
    const { comment, isEnabled } = call.cluster.get("user", id);
    return { comment, enable: Number(isEnabled), expire: 0, groups: [] };
  },
  "DELETE access/users/*": (call, id) => {
    deleteUser(call.cluster, id);
  },

  "POST access/users/*/token/*": (call, user, name) => {
    const { comment = "", privsep, expire = "0" } = call.sent;
    const id = `${user}!${name}`;
    const value = createToken(call.cluster, {
      id,
      comment,
      hasSeparatedPrivileges: privsep !== "0",
      expiresUnixSeconds: Number(expire),
    });
    return { "full-tokenid": id, value, info: tokenInfo(tokenAt(call, user, name)) };
  },
  "GET access/users/*/token/*": (call, user, name) => tokenInfo(tokenAt(call, user, name)),
  "DELETE access/users/*/token/*": (call, user, name) => {
    deleteToken(call.cluster, tokenAt(call, user, name).id);
  },

  "GET access/acl": ({ cluster }) =>
    cluster
      .all("acl")
      .filter(({ path }) => hasPrivilege(cluster, path, "Permissions.Modify"))
      .map(({ path, holder, holderKind, roleId, propagates }) => ({
        path,
        type: holderKind,
        ugid: holder,
        roleid: roleId,
        propagate: Number(propagates),
      })),
  "PUT access/acl": ({ cluster, sent }) => {
    const { path = "", users: holder = "", roles: roleId = "", propagate } = sent;
    const entry: AclEntry = {
      path,
      holder,
      holderKind: "user",
      roleId,
      propagates: propagate !== "0",
    };
    if (sent["delete"] === "1") revoke(cluster, aclId(entry));
    else grant(cluster, entry);
  },
};
