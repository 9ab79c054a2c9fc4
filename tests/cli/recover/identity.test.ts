import { once } from "node:events";
import { createServer } from "node:net";
import { findId } from "../../../cli/deploy/recovery/findId";
import type { Candidate } from "../../../cli/stack/state/candidates";
import {
  type Authorities,
  certificateAuthority,
  ed25519,
  type SimulatedControlPlane,
  startControlPlane,
} from "../../support/controlPlanes";

const address = `127.63.${process.pid % 250}.1`;
const unusedAddress = `127.63.${process.pid % 250}.2`;
const startingAddress = `127.63.${process.pid % 250}.3`;
const expiredAddress = `127.63.${process.pid % 250}.4`;

const bootstrapOf = (node: string): Candidate => ({
  urn: "urn",
  type: "talos:machine/bootstrap:Bootstrap",
  name: "lab",
  lookup: { by: "bootstrap", node },
  inputs: { node },
  hasLostSecret: false,
});

const findNothing = (): Promise<undefined> => Promise.resolve(undefined);

describe("the bootstrap of a cluster", () => {
  let controlPlane: SimulatedControlPlane;
  let authorities: Authorities;
  let otherAuthority: string;

  beforeAll(async () => {
    authorities = {
      kubernetes: await certificateAuthority(undefined, [address]),
      talos: await certificateAuthority(ed25519, [address]),
    };
    otherAuthority = (await certificateAuthority()).certificatePem;
    controlPlane = await startControlPlane(address, authorities, []);
  });
  afterAll(() => controlPlane.close());

  it("exists if a Kubernetes API with a certificate of the cluster runs", async () => {
    const own = authorities.kubernetes.certificatePem;
    expect(await findId(bootstrapOf(address), findNothing, own)).toBe("machine_bootstrap");
  });

  it("is identified by the signature of an expired certificate", async () => {
    const expiry = new Date(Date.now() - 60_000);
    const kubernetes = await certificateAuthority(undefined, [expiredAddress], expiry);
    const expired = await startControlPlane(expiredAddress, { ...authorities, kubernetes }, []);
    const find = (authority: string) => findId(bootstrapOf(expiredAddress), findNothing, authority);
    try {
      expect(await find(kubernetes.certificatePem)).toBe("machine_bootstrap");
      await expect(find(otherAuthority)).rejects.toThrow("are not those of the state");
    } finally {
      await expired.close();
    }
  });

  it("does not exist if no Kubernetes API runs", async () => {
    expect(await findId(bootstrapOf(unusedAddress), findNothing, otherAuthority)).toBeUndefined();
    expect(await findId(bootstrapOf(unusedAddress), findNothing, undefined)).toBeUndefined();
  });

  it("is not attributed to another cluster if the handshake fails", async () => {
    const server = createServer((socket) => socket.destroy());
    await once(server.listen(6443, startingAddress), "listening");
    const own = authorities.kubernetes.certificatePem;
    const found = findId(bootstrapOf(startingAddress), findNothing, own);
    await expect(found.finally(() => server.close())).rejects.toThrow(
      `${startingAddress}: the Kubernetes API accepts connections, but completes no TLS handshake`,
    );
  });

  it.each([
    ["those of another cluster", () => otherAuthority],
    ["missing", () => undefined],
  ])("causes an error if the machine secrets in the state are %s", async (_, authority) => {
    await expect(findId(bootstrapOf(address), findNothing, authority())).rejects.toThrow(
      `${address}: a cluster is running whose machine secrets are not those of the state`,
    );
  });
});
