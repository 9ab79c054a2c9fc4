import { nodes, router, stranger } from "../../grounds/daemons/mesh/network";
import type { Example } from "../../grounds/cilium/example";
import type { Flow } from "../../grounds/cilium/flow";
import { postgresServers } from "../../grounds/cilium/operators";
import { lanOf } from "../../grounds/cilium/world";

const denial = (
  kind: string,
  from: Flow["from"],
  to: Flow["to"],
  port: number,
  rest: Partial<Flow> = {},
): Flow => ({ kind, from, to, port, expected: /^timeout$/, ...rest });

const refused = { expected: /^REFUSED$/ };
const gitea = /^gitea\/gitea$/;
const torrents = /^qbittorrent\/qbittorrent$/;
const tenant = /^tenant-alice\/app$/;
/** No policy limits its egress. */
const unlimited = /^cert-manager\/cert-manager$/;

/** A connection that must fail, for each kind of policy. */
export function denialsOf(example: Example): readonly Flow[] {
  const { gateway, proxy = "" } = lanOf(example);
  const noLoopback = denial("the router has no NAT loopback", unlimited, router.address, 443);
  const toKourier = (host: string, expected: RegExp): Partial<Flow> => ({
    url: `http://${host}/`,
    expected,
  });
  const kourier = "kourier-internal.knative-serving";
  return {
    production: [
      denial("the firewall closes the API", "visitor", nodes.vps0.address, 6443),
      denial("PowerDNS's API admits only its clients", unlimited, /^dns\/pdns-api$/, 8081),
    ],
    hybrid: [
      denial("the firewall closes node ports", "visitor", nodes.vps0.address, 30055),
      denial("Galera admits pods by label", unlimited, /^dns\/galera$/, 3306),
      denial("Vault admits only its clients", unlimited, /^vault\/openbao$/, 8200),
      denial("PostgreSQL admits pods by namespace", unlimited, postgresServers, 5432),
      denial("Loki admits only the monitoring", unlimited, /^monitoring\/loki$/, 3100),
      denial(
        "a scrape opens only its port",
        /^monitoring\/prometheus-hybrid$/,
        /^vault\/openbao$/,
        8201,
      ),
      denial("Authentik admits only the Gateway", unlimited, /authentik-server$/, 9000),
      denial("Harbor's mirror admits only nodes", unlimited, /harbor-mirror$/, 8080),
      denial("an application admits only its callers", unlimited, gitea, 3000),
      denial("an ipBlock leaves out the LAN", /^inference\//, gateway, 443),
      denial("egress to the internet leaves out the LAN", gitea, gateway, 443),
      denial("egress to the internet leaves out the API", gitea, "10.96.0.1", 443),
      denial(
        "an application with a list in egress has no internet",
        /^guacamole\/guacamole$/,
        stranger.address,
        443,
      ),
      denial("a VPN has only its UDP port", torrents, stranger.address, 9000, { protocol: "UDP" }),
      denial("a VPN has no TCP", torrents, stranger.address, 443),
      denial("a VPN resolves no public name", torrents, "s3.example.net", 0, refused),
      denial(
        "a backup has only the bucket's port",
        /^qbittorrent\/backup$/,
        stranger.address,
        9000,
      ),
    ],
    home: [
      noLoopback,
      denial("a tenant sends no mail", tenant, stranger.address, 25),
      denial("a tenant does not reach the LAN", tenant, gateway, 443),
      denial("a tenant reaches no kubelet", tenant, "nodes", 10250),
      denial("a tenant reaches no other tenant", tenant, /^tenant-bob\/app$/, 8080),
      denial("a tenant reaches no application directly", tenant, /^gitlab\/gitlab$/, 80),
      denial("a tenant reaches the reverse proxy", tenant, proxy, 443, { expected: /^open$/ }),
      denial("the reverse proxy has only its port", tenant, proxy, 9000),
      denial(
        "Kourier admits a tenant to its own host",
        tenant,
        kourier,
        80,
        toKourier("app.tenant-alice", /^200/),
      ),
      denial(
        "Kourier refuses the host of another tenant",
        tenant,
        kourier,
        80,
        toKourier("app.tenant-bob", /^403/),
      ),
      denial("GitLab's runner does not reach the LAN", /^gitlab-runner\//, gateway, 443),
      denial("the login's provider has only its port", /^nut\/nut$/, "auth.example.org", 9000),
      denial("a host name in egress opens no other", /^nut\/nut$/, "s3.example.org", 443),
      denial("the scan resolves only its host", /^scan\//, "s3.example.org", 0, refused),
      denial("buckets admit only their users", unlimited, /^seaweedfs\//, 8333),
      denial("Hubble's page admits only its proxy", unlimited, /hubble-ui$/, 8081),
      denial("Knative admits no other pod", unlimited, /\/activator$/, 8012),
      denial("Crossplane admits only nodes", unlimited, /\/crossplane$/, 9443),
    ],
    "one-vm": [
      noLoopback,
      denial("the router has rebind protection", "nodes", "www.example.org", 0, {
        expected: /^NXDOMAIN$/,
      }),
    ],
  }[example.name];
}
