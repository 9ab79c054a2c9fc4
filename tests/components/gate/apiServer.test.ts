import { probeApiServer } from "../../../components/talosNode/gate/apiServer";
import { clientCertificate } from "../../../components/shared/certificates/clientCertificate";
import { validFor } from "../../../components/shared/certificates/validity";
import {
  type Authorities,
  certificateAuthority,
  ed25519,
  type SimulatedControlPlane,
  startControlPlane,
} from "../../support/controlPlanes";

const address = "127.61.0.1";

describe("probeApiServer", () => {
  let authorities: Authorities;
  let server: SimulatedControlPlane;

  beforeAll(async () => {
    authorities = {
      kubernetes: await certificateAuthority(),
      talos: await certificateAuthority(ed25519),
    };
  });
  beforeEach(async () => {
    server = await startControlPlane(address, authorities, []);
  });
  afterEach(() => server.close());

  const probe = async (signer = authorities.kubernetes) =>
    probeApiServer(
      address,
      await clientCertificate(signer, "O=system:masters,CN=gate", validFor(60)),
    );

  it("authenticates with a client certificate of the cluster's authority", async () => {
    await probe();
    expect(server.clients[0]).toBe("system:masters/gate");
  });

  it("reports a ready API server", async () => {
    await expect(probe()).resolves.toEqual({ ready: true, detail: "ready" });
  });

  it("reports the failed checks", async () => {
    server.answers.readyzStatus = 500;
    server.answers.readyzBody =
      "[+]ping ok\n[-]etcd failed: reason withheld\nreadyz check failed\n";
    await expect(probe()).resolves.toEqual({
      ready: false,
      detail: "/readyz returns 500 [-]etcd failed: reason withheld",
    });
  });

  it("reports an API server without etcd checks as not ready", async () => {
    server.answers.readyzBody = "ok";
    await expect(probe()).resolves.toMatchObject({
      ready: false,
      detail: "/readyz does not report [+]etcd ok and [+]etcd-readiness ok",
    });
  });

  it("rejects the API server of another cluster", async () => {
    const { ready, detail } = await probe(await certificateAuthority());
    expect(ready).toBe(false);
    expect(detail).toMatch(/certificate|signature|alert/i);
  });

  it("reports a closed port", async () => {
    await server.close();
    await expect(probe()).resolves.toMatchObject({
      ready: false,
      detail: `connect ECONNREFUSED ${address}:6443`,
    });
    server = await startControlPlane(address, authorities, []);
  });
});
