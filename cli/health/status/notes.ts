import { isReady } from "../../../components/shared/kubernetes/readiness";
import type { PostgresCluster } from "../../../base/kubernetes/kinds/cloudNativePg";
import { isExternal } from "../../../platform/apps/model/external";
import { resolvedAppsOf } from "../../../platform/apps/model/resolved";
import { inventoryOf } from "../../../platform/backups/model/inventory";
import {
  isTemporaryCluster,
  namespace as databaseNamespace,
  scratchName,
} from "../../../platform/features/postgres/databases";
import { scratchClaim, testRecordName, testsIn } from "../../backups/data/testRecord";
import { ageText } from "../../base/terminal/amounts";
import {
  createdAt,
  findNamed,
  nameOf,
  namespaceOf,
  qualifiedName,
} from "../../stack/cluster/objects";
import { daySeconds, type StatusContext } from "./context";
import { shareOf, withPartitions } from "./disks";
import { lastFault, manyRestarts, restartsOf } from "./containerCause";
import type { Note } from "./report";
import { roomInVolume, roomOnMachine, roomOnNode } from "./room";

/* What the owner should know although all runs. No note changes the exit code. */

/** The kubelet evicts pods at 90 %. */
const fullShare = 0.85;

function contextOf(context: StatusContext, namespace: string): StatusContext {
  const entry = resolvedAppsOf(context.settings).find(({ app }) => app.name === namespace);
  return entry && !isExternal(entry.app) ? { ...context, appName: namespace, entry } : context;
}

const diskNotes = (context: StatusContext): readonly Note[] =>
  withPartitions(context.cluster.disks)
    .filter((disk) => shareOf(disk) >= fullShare)
    .map((disk): Note => {
      const { namespace, name, machine, share } = disk;
      const note = (owner: string, what: string, next: string): Note => ({
        name: owner,
        kind: "disk",
        text: `its ${what} is ${Math.floor(100 * shareOf(disk))} % full`,
        next,
      });
      if (share) return note(`share ${share}`, "disk", roomInVolume(context, disk));
      if (machine) return note(machine, "partition for volumes", roomOnMachine);
      return namespace
        ? note(namespace, `volume ${name}`, roomInVolume(contextOf(context, namespace), disk))
        : note(name, "system disk", roomOnNode(context, name));
    });

const restartNotes = (context: StatusContext): readonly Note[] =>
  context.cluster.lists.pods.filter(isReady).flatMap((pod): readonly Note[] => {
    const count = restartsOf(pod);
    const fault = count >= manyRestarts && lastFault(contextOf(context, namespaceOf(pod)), pod);
    if (!fault || fault.seconds > daySeconds) return [];
    const text = `it has restarted ${count} times, last ${ageText(fault.seconds)}: ${fault.cause}`;
    return [{ name: namespaceOf(pod), kind: "restarts", text, next: fault.next }];
  });

const clockNotes = ({ cluster, stack }: StatusContext): readonly Note[] =>
  cluster.lists.nodes.map(nameOf).flatMap((name): readonly Note[] => {
    const skew = cluster.clocks.skewOf(name);
    if (skew === 0) return [];
    const amount = ageText(Math.abs(skew) + 30).replace(" ago", "");
    const text = `its clock is ${amount} ${skew < 0 ? "behind" : "ahead of"} that of this machine`;
    const next = `hybrid doctor --stack ${stack} --only clock. If this machine is right, let the node reach its time server at 123/udp`;
    return [{ name, kind: "clock", text, next }];
  });

function leaseNotes({ cluster }: StatusContext): readonly Note[] {
  if (!cluster.reading.lacksLeases) return [];
  const text =
    "not checked, because your role may not list leases. If etcd is full, all states are old";
  return [{ name: "etcd", kind: "role", text, next: "run 'hybrid status' as the administrator" }];
}

function bucketNotes({ settings }: StatusContext): readonly Note[] {
  const isLacking = inventoryOf(settings).some(
    ({ backup }) => backup.by === "nothing" && backup.isWanted,
  );
  const next = "set hybrid:backup (docs/operate/backups.md#set-a-bucket)";
  const text = "the cluster has data without backups";
  return isLacking ? [{ name: "backups", kind: "bucket", text, next }] : [];
}

function testNotes({ settings, cluster }: StatusContext): readonly Note[] {
  if (settings.appBackups === undefined || cluster.unread.backupReports) return [];
  const note = (text: string, next = "hybrid backup --test"): readonly Note[] => [
    { name: "backups", kind: "backup-test", text, next },
  ];
  const ago = (time = ""): string => ageText(Math.max(0, cluster.time - Date.parse(time)) / 1_000);
  const { wholeAt, results } = testsIn(findNamed(cluster.lists.backupReports, testRecordName));
  const named = (some: typeof results): string =>
    some
      .slice(0, 3)
      .map(({ owner }) => owner)
      .join(", ") + (some.length > 3 ? ` and ${some.length - 3} more` : "");
  const sorted = (some: typeof results) => some.map(({ time }) => time).toSorted();
  const last = (some: typeof results): string => ago(sorted(some).at(-1));
  const failed = results.filter(({ outcome }) => outcome === "failed");
  const open = results.filter(({ outcome }) => outcome !== "passed");
  if (results.length === 0)
    return note(
      "their restore was never tested in this cluster",
      "hybrid backup && hybrid backup --test",
    );
  if (failed.length > 0) return note(`their test failed ${last(failed)} for ${named(failed)}`);
  if (wholeAt === "") return note(`their test ${last(results)} covered only ${named(results)}`);
  if (open.length > 0) return note(`their test ${last(open)} skipped parts of ${named(open)}`);
  return note(`their test passed ${ago(wholeAt)}`);
}

/** A younger one can belong to a test that runs. */
function scratchNotes({ cluster }: StatusContext): readonly Note[] {
  const isScratch = (instance: PostgresCluster): boolean =>
    isTemporaryCluster(nameOf(instance), [scratchName]);
  return [
    ...cluster.in(databaseNamespace, "databases").filter(isScratch),
    ...cluster.lists.claims.filter((claim) => nameOf(claim) === scratchClaim),
  ]
    .filter((copy) => cluster.secondsSince(createdAt(copy)) > daySeconds)
    .map((copy) => ({
      name: "backups",
      kind: "backup-test",
      text: `a test has left its copy ${qualifiedName(copy)}, which takes room`,
      next: "hybrid backup --test",
    }));
}

export const notesOf = (context: StatusContext): readonly Note[] =>
  [diskNotes, restartNotes, clockNotes, leaseNotes, bucketNotes, testNotes, scratchNotes].flatMap(
    (notes) => notes(context),
  );
