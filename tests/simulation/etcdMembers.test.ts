import { createSecureServer } from "node:http2";
import { clientCertificate } from "../../components/shared/certificates/clientCertificate";
import { validFor } from "../../components/shared/certificates/validity";
import { listEtcdMembers } from "../../components/talosNode/gate/etcdMembers";
import { listen } from "../../simulation/machineApi/server";
import {
  type Authorities,
  certificateAuthority,
  ed25519,
  type SimulatedControlPlane,
  startControlPlane,
  tls,
} from "../support/controlPlanes";
import { etcdMembersSeenByTalosctl } from "../support/talosctl";

const address = "127.61.0.2";
const members = [
  { name: "cp-0", address: "192.0.2.1" },
  { name: "cp-1", address: "192.0.2.2" },
];

describe("listEtcdMembers", () => {
  let authorities: Authorities;
  let server: SimulatedControlPlane;

  beforeAll(async () => {
    authorities = {
      kubernetes: await certificateAuthority(),
      talos: await certificateAuthority(ed25519, [address]),
    };
    server = await startControlPlane(address, authorities, members);
  });
  afterAll(() => server.close());

  const list = async (signer = authorities.talos, node = address) =>
    listEtcdMembers(node, await clientCertificate(signer, "O=os:reader,CN=gate", validFor(60)));

  it("returns each member with its address", async () => {
    const answer = await list();
    expect(answer).toMatchObject({ kind: "members", members });
  });

  it("returns the same members as talosctl", async () => {
    const client = await clientCertificate(authorities.talos, "O=os:reader,CN=gate", validFor(60));
    const answer = await list();
    if (answer.kind !== "members") throw new Error(answer.detail);
    const table = await etcdMembersSeenByTalosctl(address, client);
    for (const { id, name, address: host } of answer.members) {
      expect(table).toMatch(new RegExp(`${id} +${name} .*https://${host}:2379`));
    }
  });

  it("distinguishes a node without etcd from an unreachable one", async () => {
    server.answers.members = undefined;
    await expect(list()).resolves.toEqual({
      kind: "etcd unavailable",
      detail: "etcdserver: no leader",
    });
    server.answers.members = members;
    await expect(list(authorities.talos, "127.61.0.9")).resolves.toEqual({
      kind: "unreachable",
      detail: "connect ECONNREFUSED 127.61.0.9:50000",
    });
  });

  it("reports a node of another cluster as a foreign machine", async () => {
    const answer = await list(await certificateAuthority(ed25519));
    expect(answer).toMatchObject({ kind: "foreign machine" });
    expect(JSON.stringify(answer)).not.toContain("--use-system-ca");
  });

  it("reports an etcd for which Talos waits", async () => {
    const silent = await listen(createSecureServer(tls(authorities.talos)), "127.61.0.3", 50000);
    const answer = await list(authorities.talos, "127.61.0.3").finally(silent.close);
    expect(answer).toEqual({ kind: "etcd unavailable", detail: "etcd does not answer" });
  });

  it.each([
    { host: "[2001:db8::1]", address: "2001:db8::1" },
    { host: "no address", address: "" },
  ])(
    "returns the address '$address' for a client URL with the host '$host'",
    async ({ host, address: expected }) => {
      server.answers.members = [{ name: "cp-0", address: host }];
      await expect(list()).resolves.toMatchObject({ members: [{ address: expected }] });
      server.answers.members = members;
    },
  );
});
