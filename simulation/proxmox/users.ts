import { createHash, randomUUID } from "node:crypto";
import type { Store } from "../store";
import { ProxmoxCluster } from "./cluster";
import { proxmoxError } from "./home";
import type { Token, User } from "./objects";
import { checkPrivileges } from "./permissions";

const checkUserPrivileges = (cluster: ProxmoxCluster): void => {
  checkPrivileges(cluster, "/access/realm/pve", "Realm.AllocateUser");
  checkPrivileges(cluster, "/access/groups", "User.Modify");
};

export const createUser = (cluster: ProxmoxCluster, user: User): User =>
  cluster.request("create_user", () => {
    checkUserPrivileges(cluster);
    return cluster.add("user", user.id, user);
  });

export const updateUser = (cluster: ProxmoxCluster, user: User): void => {
  cluster.request("update_user", () => {
    checkUserPrivileges(cluster);
    cluster.get("user", user.id);
    cluster.objects("user").put(user.id, user);
  });
};

/** Deletes a user with its tokens and ACL entries. Succeeds if it does not exist. */
export function deleteUser(cluster: ProxmoxCluster, id: string): void {
  cluster.request("delete_user", () => {
    checkUserPrivileges(cluster);
    for (const token of cluster.all("token")) {
      if (token.id.startsWith(`${id}!`)) cluster.objects("token").remove(token.id);
    }
    for (const [aclId, { holder }] of cluster.objects("acl").entries()) {
      if (holder === id) cluster.objects("acl").remove(aclId);
    }
    cluster.objects("user").remove(id);
  });
}

const ownerOf = (tokenId: string): string => tokenId.slice(0, tokenId.lastIndexOf("!"));
const hashOf = (secret: string): string => createHash("sha256").update(secret).digest("hex");

/** @returns the secret, which is not stored */
export const createToken = (cluster: ProxmoxCluster, request: Omit<Token, "secretHash">): string =>
  cluster.request("create_token", () => {
    checkUserPrivileges(cluster);
    cluster.get("user", ownerOf(request.id));
    const secret = randomUUID();
    cluster.add("token", request.id, { ...request, secretHash: hashOf(secret) });
    return secret;
  });

export const deleteToken = (cluster: ProxmoxCluster, id: string): void => {
  cluster.request("delete_token", () => {
    checkUserPrivileges(cluster);
    cluster.get("token", id);
    cluster.objects("token").remove(id);
  });
};

/** The cluster for a client with this token. @throws VendorError if the token is invalid */
export function authenticated(store: Store, id: string, secret: string): ProxmoxCluster {
  const cluster = new ProxmoxCluster(store, { account: id });
  const token = cluster.objects("token").get(id);
  if (token === undefined) throw proxmoxError(401, `no such token '${id}'`);
  if (hashOf(secret) !== token.secretHash) throw proxmoxError(401, "invalid token value!");
  return cluster;
}
