import { writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { zoneApiVersion } from "../../../../components/galeraDns/zoneObjects";
import { textAt } from "../../../../base/json";
import { realZonesFile } from "../../../../lab/nodes/realPods";
import type { Cluster } from "../../grounds/cluster/cluster";
import { withRelease } from "../../grounds/cluster/release";
import { addressRecord } from "../../grounds/daemons/dns/stage";
import { dnsNeeds, missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { applyDefinitions } from "../../harness/controller";
import { type Declaration, ownerTools } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { checkEnd, fails } from "../../harness/hybrid";
import { randomNumbers } from "../../harness/randomNumbers";
import { releaseCommits } from "../../harness/releaseSources";
import {
  answersOf,
  isMoved,
  questions,
  randomEdit,
  stackFileOf,
  targets,
  type Zones,
} from "./edits";
import { LocalPowerDns } from "./powerDns";
import { Writers } from "./writers";

const zone = "example.org";
const foreign = addressRecord(`foreign.${zone}.`, "198.51.100.1");
const rounds = 8;

const inZone = (names: Zones["names"]): Zones["names"] =>
  Object.fromEntries(Object.entries(names).map(([name, use]) => [`${name}.${zone}`, use]));

const first: Zones = {
  zones: [zone],
  names: inZone({
    blog: "address",
    wiki: "route",
    shop: "address",
    "*.wild": "mail",
    "deep.sub": "address",
    "app.sub": "route",
  }),
  target: targets.address,
  ttl: 600,
  spelling: "relative",
  // So only an event makes ExternalDNS write.
  intervalSeconds: 3_600,
};

/** The cluster, real PowerDNS, and the zones that are deployed. */
class Session {
  public state = first;

  public constructor(
    public readonly context: DrillContext,
    public readonly cluster: Cluster,
    public readonly server: LocalPowerDns,
  ) {}

  public edited(names: Zones["names"], others: Partial<Zones> = {}): Zones {
    return { ...this.state, names: { ...this.state.names, ...inZone(names) }, ...others };
  }

  public configure(state: Zones): void {
    const { lab, stackFile } = this.context.stage;
    lab.configure(stackFileOf(stackFile, state));
  }

  public async statuses(): Promise<readonly string[]> {
    const records = await this.cluster.client().list(zoneApiVersion, "ClusterRRset");
    return [...new Set(records.map((one) => textAt(one, "status", "syncStatus")))];
  }

  public async checkAnswers(): Promise<void> {
    const expected = [
      ...answersOf(this.state),
      `${foreign.name} 60 A ${foreign.records.join()}`,
    ].sort();
    await this.context.eventually(
      "the answers",
      expected,
      () => this.server.answers(questions),
      90,
    );
    await this.context.eventually("the objects", ["Succeeded"], () => this.statuses(), 90);
  }

  /** Deploys an edit with plain Pulumi, or with arguments of `hybrid`, and queries PowerDNS all the while. */
  public async deploy(
    next: Zones,
    hybrid?: readonly string[],
    ...printed: readonly string[]
  ): Promise<void> {
    const { context, server, state } = this;
    const untouched = (await server.answers(questions))
      .filter((line) => answersOf(next).includes(line) || line.startsWith(foreign.name))
      .filter((line) => !isMoved(line.replace(/\. .*/, ""), state, next));
    const [missed, end] = [new Set<string>(), new AbortController()];
    const watching = (async () => {
      while (!end.signal.aborted) {
        await sleep(300);
        const seen = await server.answers(questions);
        for (const line of untouched) if (!seen.includes(line)) missed.add(line);
      }
    })();
    try {
      this.configure(next);
      this.state = next;
      const { stage } = context;
      const result = await (hybrid ? (await stage.owner()).hybrid(hybrid) : stage.lab.upAgain());
      checkEnd(context, result, 0, ...printed);
      // Only the records of routes may follow the deployment.
      const atEnd = await server.answers(questions);
      const late = answersOf(next).filter(
        (line) => !line.includes(". 300 ") && !atEnd.includes(line),
      );
      context.check("static records that are missing at its end", late, []);
      await this.checkAnswers();
    } finally {
      end.abort();
      await watching;
    }
    context.check("answers of other names that were missing for a time", [...missed], []);
  }
}

async function refusals(session: Session): Promise<void> {
  const { context, state } = session;
  const { lab } = context.stage;
  session.configure(session.edited({ foreign: "alias", "deep.sub": "alias" }));
  const refused = await lab.upAgain();
  checkEnd(
    context,
    refused,
    fails,
    `foreign.${zone}: PowerDNS answered 422`,
    "Conflicts with pre-existing RRset",
  );
  const written = await session.server.answers([`deep.sub.${zone} A`]);
  context.check("the other name has changed", written.join().includes("CNAME"), true);
  await session.deploy(state);
  session.configure({ ...state, zones: [zone] });
  const removal = await (await context.stage.owner()).hybrid(["up", "--yes"]);
  checkEnd(context, removal, fails, "move the zone away");
  await session.checkAnswers();
}

async function outage(session: Session, writers: Writers): Promise<void> {
  const { context, server } = session;
  await server.api.patch(`sub.${zone}.`, [addressRecord(`deep.sub.${zone}.`)]);
  await server.stopDatabase();
  await writers.restartOperator();
  await context.eventually("the objects", ["Failed"], () => session.statuses());
  await server.startDatabase();
  await writers.restartOperator();
  await sleep(5_000);
  context.check("the operator retries none", await session.statuses(), ["Failed"]);
  await session.deploy(session.state, ["up", "--yes"], "no changes", "retrying failed DNS records");
}

async function runSteps(session: Session, writers: Writers): Promise<void> {
  const { context, server, cluster } = session;
  await context.step("the real programs write its zone", async () => {
    await server.api.createZone(`${zone}.`, [`ns1.${zone}.`]);
    await server.api.patch(`${zone}.`, [foreign]);
    await applyDefinitions(cluster.client(), "powerdns-operator");
    await writers.start();
    await session.checkAnswers();
  });
  const dump = await server.client("mariadb-dump");
  await context.step("'hybrid up' updates it, and changes a type, two writers and a zone", () =>
    session.deploy(
      session.edited(
        { blog: "alias", wiki: "addresses", shop: "routeWithText" },
        { zones: [zone, `sub.${zone}`] },
      ),
      ["up", "--yes"],
    ),
  );
  await context.step("routes become CNAMEs, and a CNAME an address", () =>
    session.deploy(
      session.edited(
        { shop: "route", blog: "addresses" },
        { target: targets.name, intervalSeconds: 10 },
      ),
    ),
  );
  await context.step("routes become addresses", () =>
    session.deploy(session.edited({ shop: "address" }, { target: targets.address })),
  );
  await context.step("refusals", () => refusals(session));
  await context.step("the operator restarts without a database", () => outage(session, writers));
  await context.step(
    "a backup without a zone, and with the mark of a former route, is loaded",
    async () => {
      await server.client("mariadb", dump);
      // The backup has it in its former zone, where it would keep the name from a route.
      await server.api.patch(`${zone}.`, [addressRecord(`deep.sub.${zone}.`)]);
      await cluster
        .client()
        .delete({ apiVersion: "v1", kind: "ConfigMap", namespace: "dns", name: "zones" });
      const { state } = session;
      session.state = { ...state, zones: first.zones };
      await session.deploy(state, ["up", "--yes", "--refresh"]);
    },
  );
  // The edits of this default also add a zone and change the target.
  const seed = Number(process.env["SEED"] ?? 4);
  const random = randomNumbers(seed);
  for (let round = 1; round <= rounds; round += 1) {
    const next = randomEdit(session.state, random);
    await context.step(`random edit ${round} of seed ${seed}`, () => {
      context.measure("the zones", JSON.stringify(next).replaceAll(`.${zone}`, ""));
      return session.deploy(next);
    });
  }
}

const drill: Declaration = {
  name: "zone-edits",
  description:
    "real powerdns-operator, ExternalDNS and PowerDNS serve each edit of zones, records and routes",
  tools: [...ownerTools, "dns-operators"],
  missing: () =>
    missingPrerequisites({ ...dnsNeeds, commands: { ...dnsNeeds.commands, python3: "python3" } }),
  run: async (context) => {
    const { stage } = context;
    const { directory, networks } = stage.lab;
    await stage.lab.start();
    writeFileSync(realZonesFile(directory), "");
    const cluster = await context.step("0.5.0 deploys the cluster", () =>
      withRelease(stage, releaseCommits["0.5.0"], (sources) =>
        stage.cluster(stackFileOf(stage.stackFile, first), ["--cwd", sources]),
      ),
    );
    const server = new LocalPowerDns(path.join(directory, "dns"), `${networks.homePrefix}.251`);
    const writers = new Writers(cluster, directory, server);
    try {
      await server.start();
      await runSteps(new Session(context, cluster, server), writers);
    } finally {
      await writers.stop();
      await server.stop();
    }
  },
};

export default drill;
