import { readyTimeoutSeconds } from "../../grounds/daemons/timeouts";
import type { Drill } from "../../harness/drill";
import type { Member } from "../../grounds/daemons/galera/cluster";
import { until } from "../../grounds/daemons/command";
import {
  addressRecord,
  type DnsStage,
  isAccepted,
  query,
  wildcardAddress,
  zone,
} from "../../grounds/daemons/dns/stage";

/** The Galera node of one name server fails; the other name server is not affected. */
const databaseFailure = (
  name: string,
  fail: (member: Member) => unknown,
  recover: (member: Member) => void,
): Drill<DnsStage> => ({
  name: `database ${name}`,
  description: "the name server answers from its cache, and recovers without a restart",
  run: async (context) => {
    const [failing, other] = context.stage.servers;
    const cached = `cached.wild.${zone}`;
    await query(failing.address, cached);
    await fail(failing.member);
    context.check("cached name", await query(failing.address, cached), wildcardAddress);
    // Resolvers query the other name server after an error. A database that hangs delays the error.
    if (!failing.member.isRunning) {
      const uncached = await query(failing.address, `${name}.wild.${zone}`);
      context.check("uncached name", uncached, "ESERVFAIL");
    }
    const elsewhere = await query(other.address, `${name}.wild.${zone}`);
    context.check("uncached name at the other name server", elsewhere, wildcardAddress);
    recover(failing.member);
    await context.stage.galera.allSynced();
    await context.eventually("uncached name after the recovery", wildcardAddress, () =>
      query(failing.address, `${name}-recovered.wild.${zone}`),
    );
    context.check("the name server was not restarted", failing.server.isRunning, true);
  },
});

/** `allSynced()` restarts a killed node, as the kubelet does. */
export const databaseGone = databaseFailure(
  "gone",
  (member) => member.kill(),
  () => undefined,
);

export const databaseHangs = databaseFailure(
  "hangs",
  (member) => {
    member.freeze();
  },
  (member) => {
    member.thaw();
  },
);

export const noMajority: Drill<DnsStage> = {
  name: "no majority",
  description: "a Galera node without a majority still answers; the API rejects writes",
  run: async (context) => {
    const { api, galera, home, servers } = context.stage;
    const [last, lost] = servers;
    await Promise.all([lost.member.kill(), home.kill()]);
    await last.member.alone();
    context.check(
      "uncached name",
      await query(last.address, `alone.wild.${zone}`),
      wildcardAddress,
    );
    const record = addressRecord(`majority.${zone}`, "192.0.2.40");
    const write = (): Promise<boolean> => isAccepted(api, record);
    context.check("the API accepts a write", await write(), false);
    await galera.allSynced();
    await context.eventually("the API accepts a write again", true, write);
    for (const { address } of servers) {
      await context.eventually(`${address}: the record`, "192.0.2.40", () =>
        query(address, `majority.${zone}`),
      );
    }
  },
};

export const primaryLost: Drill<DnsStage> = {
  name: "primary lost",
  description: "the Galera node that the API writes to is killed: no acknowledged record is lost",
  run: async (context) => {
    const { api, galera, primary, servers } = context.stage;
    const acknowledged: string[] = [];
    const client = async (id: number): Promise<void> => {
      for (let index = 0; index < 25; index++) {
        const name = `client-${id}-${index}.${zone}`;
        // ExternalDNS repeats a request that fails.
        const write = (): Promise<boolean> => isAccepted(api, addressRecord(name, "192.0.2.30"));
        if ((await until(write, readyTimeoutSeconds)) !== undefined) acknowledged.push(name);
      }
    };
    const writes = Promise.all([1, 2, 3, 4].map(client));
    await until(() => Promise.resolve(acknowledged.length >= 20), readyTimeoutSeconds);
    const isPrimary = ({ host }: Member): boolean => host.address === primary.leadsTo;
    const failing = galera.members.find(isPrimary) ?? galera.first;
    await failing.kill();
    await writes;
    context.check("acknowledged records", acknowledged.length, 100);
    context.check("the killed node is still the primary", isPrimary(failing), false);
    await galera.allSynced();
    for (const { address } of servers) {
      await context.eventually(`${address}: records that are not served`, [], async () => {
        const found = await Promise.all(acknowledged.map((name) => query(address, name)));
        return acknowledged.filter((_, index) => found[index] !== "192.0.2.30");
      });
    }
  },
};
