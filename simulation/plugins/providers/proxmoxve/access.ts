import { aclId, createRole, deleteRole, grant, revoke, updateRole } from "../../../proxmox/access";
import type { ProxmoxCluster } from "../../../proxmox/cluster";
import type { Role, User } from "../../../proxmox/objects";
import {
  createToken,
  createUser,
  deleteToken,
  deleteUser,
  updateUser,
} from "../../../proxmox/users";
import { flag, inRecordedOrder, text, texts } from "../../inputs";
import type { Properties } from "../../values";
import type { VendorResource } from "../../vendorResource";

const roleOf = (inputs: Properties): Role => ({
  id: text(inputs["roleId"]) ?? "",
  privileges: texts(inputs["privileges"]),
});

export const role: VendorResource<ProxmoxCluster> = {
  create: (requests, { inputs }) =>
    requests.send("create", (api) => createRole(api, roleOf(inputs))),
  update: (requests, { news }) =>
    requests.send("update", (api) => {
      updateRole(api, roleOf(news));
    }),
  destroy: (requests, { id }) =>
    requests.sendUnlessGone("delete", (api) => {
      deleteRole(api, id);
    }),
  read: (cluster, id, recorded) => {
    const found = cluster.objects("role").get(id);
    const order = recorded["privileges"];
    return found && { roleId: id, privileges: inRecordedOrder(order, found.privileges) };
  },
};

const userOf = (inputs: Properties): User => ({
  id: text(inputs["userId"]) ?? "",
  comment: text(inputs["comment"]) ?? "",
  isEnabled: flag(inputs["enabled"], true),
  further: {},
});

export const user: VendorResource<ProxmoxCluster> = {
  create: (requests, { inputs }) =>
    requests.send("create", (api) => createUser(api, userOf(inputs))),
  update: (requests, { news }) =>
    requests.send("update", (api) => {
      updateUser(api, userOf(news));
    }),
  destroy: (requests, { id }) =>
    requests.sendUnlessGone("delete", (api) => {
      deleteUser(api, id);
    }),
  read: (cluster, id) => {
    const found = cluster.get("user", id);
    return { userId: id, comment: found.comment, enabled: found.isEnabled };
  },
};

export const token: VendorResource<ProxmoxCluster> = {
  secretOutputs: ["value"],
  create: async (requests, { inputs }) => {
    const request = {
      id: `${text(inputs["userId"]) ?? ""}!${text(inputs["tokenName"]) ?? ""}`,
      comment: text(inputs["comment"]) ?? "",
      hasSeparatedPrivileges: flag(inputs["privilegesSeparation"], true),
      expiresUnixSeconds: 0,
    };
    const secret = await requests.send("create", (api) => createToken(api, request));
    return { id: request.id, once: { value: `${request.id}=${secret}` } };
  },
  destroy: (requests, { id }) =>
    requests.sendUnlessGone("delete", (api) => {
      deleteToken(api, id);
    }),
  read: (cluster, id) => {
    const found = cluster.get("token", id);
    const [userId = "", tokenName = ""] = id.split("!");
    const { comment, hasSeparatedPrivileges: privilegesSeparation } = found;
    return { userId, tokenName, comment, privilegesSeparation };
  },
};

export const acl: VendorResource<ProxmoxCluster> = {
  create: async (requests, { inputs }) => {
    const entry = {
      path: text(inputs["path"]) ?? "",
      holder: text(inputs["userId"]) ?? "",
      holderKind: "user",
      roleId: text(inputs["roleId"]) ?? "",
      propagates: flag(inputs["propagate"], true),
    } as const;
    return { id: aclId(await requests.send("create", (api) => grant(api, entry))) };
  },
  destroy: (requests, { id }) =>
    requests.send("delete", (api) => {
      revoke(api, id);
    }),
  read: (cluster, id) => {
    const found = cluster.objects("acl").get(id);
    if (found === undefined) return undefined;
    const { path, roleId, holder: userId, propagates: propagate } = found;
    return { path, roleId, userId, propagate };
  },
};
