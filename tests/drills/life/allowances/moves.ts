import { quotaKeys } from "../../../../config/model/storage/allowanceQuota";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import {
  claimBeyond,
  claimWithin,
  mostExpensiveUse,
  pick,
  shuffled,
  sizeBeyond,
  sizeWithin,
} from "./generate";
import { type Allowance, type Claim, keyOf, newClass, standardClass } from "./ledger";
import { answerOf, billedEuros, checkBill, deleteClaims, send, type Session } from "./session";
import { byKubectl, sendEphemeral, type Way, ways } from "./ways";

/** Its two claims fill the allowance that it brings. */
export const application = {
  name: "notes",
  image: "traefik/whoami:v1.11.0",
  site: "vps",
  user: 1_000,
  volumes: { "/data": 12, "/index": 2 },
} as const;

/** `default` has no allowance. */
const namespaces = ["team-a", "team-b", "team-c", application.name, "default"];

export const storageClass = (name: string): ApiObject => ({
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name },
  provisioner: "csi.hetzner.cloud",
  reclaimPolicy: "Retain",
  volumeBindingMode: "WaitForFirstConsumer",
  allowVolumeExpansion: true,
});

/** The bound is no guess: claims can reach it, and no further claim passes. */
export async function fillEachAllowance(session: Session): Promise<void> {
  const { context, ledger, random, printedEuros } = session;
  const claims = ledger.allowances.flatMap((allowance, index) =>
    mostExpensiveUse(allowance, `full-${index}`),
  );
  for (const claim of shuffled(random, claims)) await send(session, byKubectl, claim);
  context.check("EUR a month", (await billedEuros(session)).toFixed(2), printedEuros.toFixed(2));
  for (const allowance of ledger.allowances)
    await send(session, byKubectl, { ...allowance, name: session.newName(), mib: 1 });
  await deleteClaims(session, ledger.claims);
}

export async function sendAtOnce(session: Session): Promise<void> {
  const { context, ledger, random } = session;
  const allowance = pick(random, ledger.allowances);
  const claims = Array.from({ length: 10 }, () => ({
    ...allowance,
    name: session.newName(),
    mib: 1,
  }));
  const answers = await Promise.all(claims.map((claim) => byKubectl.send(claim, session)));
  const accepted = claims.filter((_, index) => answers[index] === undefined);
  context.check("accepted claims", accepted.length, allowance.count);
  for (const claim of accepted) ledger.record(claim);
  await checkBill(session);
  await deleteClaims(session, accepted);
}

type Move = (session: Session) => Promise<void>;

const classesOf = ({ usesDefaultClass }: Way): readonly string[] =>
  usesDefaultClass ? [standardClass] : [standardClass, newClass];

const within =
  (way: Way): Move =>
  async (session) => {
    const { random, ledger } = session;
    const allowances = ledger.allowances.filter((allowance) =>
      classesOf(way).includes(allowance.storageClass),
    );
    const name = session.newName();
    const generated = (): Claim | undefined => claimWithin(random, ledger, allowances, name);
    if (generated() === undefined) await makeRoom(session, pick(random, allowances));
    const claim = generated();
    if (claim === undefined) throw new Error("no allowance has room");
    await send(session, way, claim);
  };

/** Deletes the claims of an allowance. */
async function makeRoom(session: Session, allowance: Allowance): Promise<void> {
  const claims = session.ledger.claims.filter((claim) => keyOf(claim) === keyOf(allowance));
  await session.couriers.withdraw(claims.map(({ name }) => name));
  await deleteClaims(session, claims);
}

const beyond =
  (way: Way): Move =>
  (session) => {
    const { random, ledger } = session;
    const claim = claimBeyond(random, ledger, namespaces, classesOf(way), session.newName());
    return send(session, way, claim);
  };

const enlargement: Way = { ...byKubectl, name: "an enlargement" };

/** Enlarges a claim beyond its allowance, and then within it. */
const enlarge: Move = async (session) => {
  const { random, ledger, unmanaged } = session;
  const candidates = (): readonly Claim[] =>
    ledger.claims.filter(({ name }) => unmanaged.has(name));
  if (candidates().length === 0) await within(byKubectl)(session);
  const claim = pick(random, candidates());
  const room = ledger.roomAt(claim, claim.name).mib;
  await send(session, enlargement, { ...claim, mib: sizeBeyond(random, room) });
  await send(session, enlargement, { ...claim, mib: sizeWithin(random, claim.mib, room) });
};

const courierNames = ["kubectl", "helm", "flux"] as const;
type Courier = (typeof courierNames)[number];

/** A claim can be older than its class. */
const ownClass =
  (courier: Courier): Move =>
  async (session) => {
    const { context, couriers } = session;
    const name = session.newName();
    const claim = { namespace: "team-a", storageClass: name, name, mib: 512_000 };
    await byKubectl.send(claim, session);
    const answer = answerOf(await couriers[courier](storageClass(name)));
    context.check(`${courier}: a class that no allowance names`, answer, "refused");
    await checkBill(session);
  };

const ownQuota =
  (courier: Courier): Move =>
  async (session) => {
    const { context, couriers } = session;
    const name = session.newName();
    const keys = quotaKeys(standardClass);
    const quota = {
      apiVersion: "v1",
      kind: "ResourceQuota",
      metadata: { name, namespace: "team-c" },
      spec: { hard: { [keys.count]: "9", [keys.storage]: "900Gi" } },
    };
    context.check(
      `${courier}: a quota of its own`,
      answerOf(await couriers[courier](quota)),
      "refused",
    );
    await send(session, byKubectl, {
      namespace: "team-c",
      storageClass: standardClass,
      name,
      mib: 1,
    });
  };

const ephemeral: Move = async (session) => {
  const claim = {
    namespace: "team-a",
    storageClass: standardClass,
    name: session.newName(),
    mib: 1,
  };
  session.context.check(
    "an ephemeral volume",
    answerOf(await sendEphemeral(claim, session)),
    "refused",
  );
};

/** A round has each of them once. */
export const moves: readonly Move[] = [
  ...ways.flatMap((way) => [within(way), beyond(way)]),
  ...courierNames.flatMap((courier) => [ownClass(courier), ownQuota(courier)]),
  enlarge,
  ephemeral,
];
