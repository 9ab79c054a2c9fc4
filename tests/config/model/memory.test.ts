import fc from "../../support/properties";
import { memoryOnOneVps } from "../../../config/model/cluster/memory";
import { settings } from "../../support/settings";

const cpx31MiB = 8_192;

describe("memoryOnOneVps", () => {
  it("returns at most 70 % of the memory of a cpx31 for prod", () => {
    const { requestsMiB, limitsMiB } = memoryOnOneVps(settings());
    expect(requestsMiB).toBeLessThanOrEqual(limitsMiB);
    expect(limitsMiB).toBeLessThanOrEqual(Math.floor(cpx31MiB * 0.7));
  });

  it("returns the sum of all pods on one VPS while the other one is down", () => {
    const configured = 768 + 2 * 256 + 384;
    // Cilium agent, Envoy and operator; Hetzner CSI controller and node plugin; local-path provisioner;
    // cert-manager with two controllers, two webhooks and one injector; two CoreDNS.
    const requests = 300 + 96 + 96 + 112 + 72 + 32 + 2 * 64 + 2 * 32 + 64 + 2 * 70;
    const limits = 768 + 256 + 256 + 352 + 224 + 96 + 2 * 192 + 2 * 96 + 192 + 2 * 170;
    // mariadb-operator with webhook, Galera agent, powerdns-operator, ExternalDNS, DNS-01 webhook.
    const dnsRequests = 96 + 48 + 32 + 64 + 64 + 48;
    const dnsLimits = 256 + 96 + 64 + 128 + 128 + 96;
    // External Secrets. Sealed Secrets and Reloader are not limited to the VPS.
    const [secretsRequests, secretsLimits] = [96, 224];
    expect(memoryOnOneVps(settings())).toEqual({
      requestsMiB: requests + dnsRequests + secretsRequests + configured,
      limitsMiB: limits + dnsLimits + secretsLimits + configured,
    });
  });

  it("includes one Galera node, two PowerDNS pods and one Vault pod", async () => {
    const size = fc.integer({ min: 256, max: 4_096 });
    const demand = (database: number, server: number, vault: number) =>
      memoryOnOneVps(
        settings({
          dns: { databaseMemoryMiB: database, serverMemoryMiB: server },
          vault: { memoryMiB: vault },
        }),
      );
    const least = demand(512, 256, 256);
    await fc.assert(
      fc.property(fc.integer({ min: 512, max: 4_096 }), size, size, (database, server, vault) => {
        const more = database - 512 + 2 * (server - 256) + vault - 256;
        expect(demand(database, server, vault)).toEqual({
          requestsMiB: least.requestsMiB + more,
          limitsMiB: least.limitsMiB + more,
        });
      }),
      { numRuns: 25 },
    );
  });
});
