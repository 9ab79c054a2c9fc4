import { randomBytes, X509Certificate } from "node:crypto";
import { writeFileSync } from "node:fs";
import { providerSolver } from "../../../../components/galeraDns/provider";
import { issuerSpecOf } from "../../../../components/hybridCluster/services/clusterIssuer";
import { trustedRoots } from "../../../../components/talosNode/machineConfig/trustedRoots";
import type { Settings } from "../../../../config/sections/settings";
import { type Challenge, order } from "../acme/order";
import { programNames } from "../../../../lab/controlPlane/programs";
import { attempt, run } from "../../grounds/daemons/command";
import type { Needs } from "../../grounds/daemons/prerequisites";
import { ports, query } from "../../grounds/daemons/dns/stage";
import type { Drill, DrillContext } from "../../harness/drill";
import { synchronize } from "./externalDns";
import { sqliteSchema } from "../../grounds/daemons/rfc2136/nameServer";
import { directory, ownZone, type Stage, zone } from "./stage";

const wrongSecret = randomBytes(32).toString("base64");
const publicRoots = "/etc/ssl/certs/ca-certificates.crt";

/** All records of the zone but its SOA, sorted. */
async function transfer({ address, key }: Stage): Promise<readonly string[]> {
  const signature = `${key.algorithm}:${key.name}:${key.secret}`;
  const args = [`@${address}`, "-p", `${ports.dns}`, "-y", signature, "+noall", "+answer"];
  const lines = (await run("dig", [...args, "AXFR", zone])).trim().split("\n");
  return lines
    .map((line) => line.replaceAll(/\s+/g, " "))
    .filter((line) => !/ (SOA|TSIG) /.test(line))
    .toSorted();
}

async function expectSynchronized(context: DrillContext<Stage>, seed?: string): Promise<void> {
  const { settings, kubeconfig, key } = context.stage;
  const { code, stderr } = await synchronize(settings, kubeconfig, key.secret, seed);
  const errors = stderr.split("\n").filter((line) => /level=(error|fatal)/.test(line));
  context.check("ExternalDNS", { code, errors }, { code: 0, errors: [] });
}

const records: Drill<Stage> = {
  name: "records",
  description: "the records of a route appear, follow the entry, and disappear with the route",
  run: async (context) => {
    const { address, gateway } = context.stage;
    const before = await transfer(context.stage);
    await gateway.route(zone, `www.${zone}`, `*.apps.${zone}`);
    for (const targets of [["203.0.113.1", "203.0.113.2"], ["203.0.113.3"]]) {
      await gateway.setTarget(...targets);
      await expectSynchronized(context);
      for (const name of [zone, `www.${zone}`, `any.apps.${zone}`]) {
        context.check(name, await query(address, name), targets.join(" "));
      }
    }
    const isServed = (await transfer(context.stage)).includes(`www.${zone}. 300 IN A 203.0.113.3`);
    context.check("a record with a TTL", isServed, true);
    await gateway.deleteRoute();
    await expectSynchronized(context);
    context.check("the zone without the route", await transfer(context.stage), before);
  },
};

const foreignRecords: Drill<Stage> = {
  name: "foreign records",
  description: "records of the owner, of another cluster and of the cluster's own zones stay",
  run: async (context) => {
    const { address, gateway } = context.stage;
    const before = await transfer(context.stage);
    const names = ["taken", "alias", "other", "free"].map((name) => `${name}.${zone}`);
    await gateway.setTarget("203.0.113.1");
    await gateway.route(...names, `www.${ownZone}`, "www.elsewhere.test");
    await expectSynchronized(context);
    context.check("a free name", await query(address, `free.${zone}`), "203.0.113.1");
    const others = (await transfer(context.stage)).filter((line) => !line.includes("free."));
    context.check("all other records", others, before);
    await gateway.deleteRoute();
    await expectSynchronized(context);
    context.check("the zone without the route", await transfer(context.stage), before);
  },
};

const twoProjects: Drill<Stage> = {
  name: "two projects",
  description: "two stacks with equal settings share a zone, and keep each other's records",
  run: async (context) => {
    const { address, gateway } = context.stage;
    const targets = { first: "203.0.113.1", second: "203.0.113.2" };
    // The API server shows the routes of one project at a time.
    for (const [project, target] of Object.entries(targets)) {
      await gateway.setTarget(target);
      await gateway.route(`${project}.${zone}`);
      await expectSynchronized(context, project);
    }
    for (const [project, target] of Object.entries(targets))
      context.check(
        `the name of the ${project} project`,
        await query(address, `${project}.${zone}`),
        target,
      );
    await gateway.deleteRoute();
    for (const project of Object.keys(targets)) await expectSynchronized(context, project);
  },
};

/** Sends the update of cert-manager's solver with `nsupdate`. */
function update(settings: Settings, secret: string, verb: "add" | "delete", challenge: Challenge) {
  const { rfc2136 } = (settings.dns.provider && providerSolver(settings.dns.provider).dns01) ?? {};
  if (rfc2136 === undefined) throw new RangeError("the stack has no solver for RFC 2136");
  const algorithm = rfc2136.tsigAlgorithm.replace("HMAC", "hmac-").toLowerCase();
  const script = [
    `server ${rfc2136.nameserver.replace(":", " ")}`,
    `key ${algorithm}:${rfc2136.tsigKeyName} ${secret}`,
    `zone ${zone}`,
    `update ${verb} ${challenge.name} 60 TXT "${challenge.value}"`,
    "send\n",
  ];
  return attempt("nsupdate", ["-v"], script.join("\n"));
}

const wrongKey: Drill<Stage> = {
  name: "wrong key",
  description: "the name server refuses ExternalDNS and a challenge with another secret",
  run: async (context) => {
    const { settings, kubeconfig, gateway } = context.stage;
    const before = await transfer(context.stage);
    await gateway.setTarget("203.0.113.1");
    await gateway.route(`www.${zone}`);
    const { code, stderr } = await synchronize(settings, kubeconfig, wrongSecret);
    context.check("ExternalDNS fails", [code, stderr.includes("create record failed")], [1, true]);
    const challenge = { name: `_acme-challenge.${zone}.`, value: "proof" };
    const refused = await update(settings, wrongSecret, "add", challenge);
    context.check("the challenge", /NOTAUTH|REFUSED/.test(refused.stdout + refused.stderr), true);
    context.check("the zone", await transfer(context.stage), before);
    await gateway.deleteRoute();
  },
};

/** Orders with the directory and the roots of a stack's ClusterIssuer. */
function orderWith(settings: Settings, secret: string, names: readonly string[]) {
  const { server, caBundle } = issuerSpecOf(settings).acme;
  const bundle = `${directory}/bundle.pem`;
  writeFileSync(bundle, Buffer.from(caBundle ?? "", "base64"));
  return order({ url: server, trustFile: caBundle === undefined ? publicRoots : bundle }, names, {
    present: (challenge) => update(settings, secret, "add", challenge),
    cleanUp: (challenge) => update(settings, secret, "delete", challenge),
  });
}

const privateRoot: Drill<Stage> = {
  name: "private root",
  description: "a private authority issues a wildcard certificate by DNS-01, which the nodes trust",
  run: async (context) => {
    const { settings, withoutRoot, key } = context.stage;
    const before = await transfer(context.stage);
    const names = [`*.${zone}`];
    const { error = "" } = await orderWith(withoutRoot, key.secret, names);
    context.check("without the root", error.includes("signed by unknown authority"), true);
    const { refused = "" } = await orderWith(settings, wrongSecret, names);
    context.check("with a wrong key", refused.includes("unauthorized"), true);

    const { chain = "", ...failure } = await orderWith(settings, key.secret, names);
    context.check("failure", failure, {});
    context.check("names", new X509Certificate(chain).subjectAltName, `DNS:*.${zone}`);
    context.check("the zone after the order", await transfer(context.stage), before);

    const [chainFile, nodeRoots] = [`${directory}/chain.pem`, `${directory}/node.pem`];
    writeFileSync(chainFile, chain);
    writeFileSync(nodeRoots, trustedRoots(settings)[0]?.certificates ?? "");
    const verify = ["verify", "-verify_hostname", `registry.${zone}`, "-untrusted", chainFile];
    const isTrusted = async (roots: string): Promise<boolean> =>
      (await attempt("openssl", [...verify, "-CAfile", roots, chainFile])).code === 0;
    context.check("trusted by the nodes", await isTrusted(nodeRoots), true);
    context.check("trusted by the public roots", await isTrusted(publicRoots), false);
  },
};

/** Scenarios of `make drill NAME=rfc2136`. */
export const drills: readonly Drill<Stage>[] = [
  records,
  foreignRecords,
  twoProjects,
  wrongKey,
  privateRoot,
];

export const needs = {
  commands: {
    nsenter: "util-linux",
    pdns_server: "pdns-server",
    pdnsutil: "pdns-server",
    dig: "bind9-dnsutils",
    nsupdate: "bind9-dnsutils",
    openssl: "openssl",
  },
  files: { [sqliteSchema]: "pdns-backend-sqlite3", [publicRoots]: "ca-certificates" },
  programs: ["external-dns", "pebble", "acme-order", "talos-config", ...programNames, "kubectl"],
} as const satisfies Needs;
