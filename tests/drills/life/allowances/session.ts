import { textAt } from "../../../../base/json";
import { sum } from "../../../../base/sum";
import { hetznerPrices } from "../../../../config/model/cost/hetznerPrices";
import { allowanceQuotaName, quotaKeys } from "../../../../config/model/storage/allowanceQuota";
import { referenceTo } from "../../../../lab/kubernetes/apiObject";
import type { Cluster } from "../../grounds/cluster/cluster";
import { boundClaims } from "../ways";
import type { Refusal } from "./couriers";
import type { Random } from "./generate";
import { type Claim, keyOf, type Ledger } from "./ledger";
import { type Bench, claimObject, type Way } from "./ways";

/* Sends and deletes claims, and compares the cluster with the ledger and with the printed cost. */

const eurosPerGb = hetznerPrices.volumeGb[0]?.price.amount ?? Number.NaN;

/** Half a cent: the preview rounds its sum. */
const roundingEuros = 0.005;

export interface Session extends Bench {
  readonly cluster: Cluster;
  readonly random: Random;
  readonly ledger: Ledger;
  /** The cost of storage that the preview has printed. */
  readonly printedEuros: number;
  /** The names of the claims that the drill can enlarge and delete. */
  readonly unmanaged: Set<string>;
  readonly newName: () => string;
}

/** Of the volumes at Hetzner that have a claim. Waits until each accepted claim has its volume. */
export async function billedEuros({ context, cluster, ledger }: Session): Promise<number> {
  let sizes: readonly number[] = [];
  await context.eventually("accepted claims without a volume", [], async () => {
    const bound = (await boundClaims(cluster)).filter(({ site }) => site === "vps");
    sizes = bound.map(({ gib }) => Math.max(10, Math.ceil(gib)));
    return ledger.claims.filter(({ name }) => !bound.some((claim) => claim.name === name));
  });
  return eurosPerGb * sum(sizes);
}

export async function checkBill(session: Session): Promise<void> {
  const { context, printedEuros } = session;
  const euros = await billedEuros(session);
  context.check(
    `the volumes cost at most ${printedEuros} EUR`,
    euros <= printedEuros + roundingEuros || euros,
    true,
  );
}

/** Any other error proves nothing about the allowances. */
const ofAllowance =
  /hybrid\.hetzner-volumes|hybrid:hetznerVolumes|hybrid-hetzner-|insufficient quota/;

export function answerOf(refusal: Refusal): string {
  if (refusal === undefined) return "accepted";
  return ofAllowance.test(refusal) ? "refused" : refusal;
}

/** Sends a new or an enlarged claim, and compares the answer with the ledger's. */
export async function send(session: Session, way: Way, claim: Claim): Promise<void> {
  const { context, ledger } = session;
  const expected = ledger.fits(claim) ? "accepted" : "refused";
  const answer = answerOf(await way.send(claim, session));
  context.check(
    `${way.name}: ${claim.mib} MiB in ${keyOf(claim)} is ${expected}`,
    answer,
    expected,
  );
  if (answer === "accepted") ledger.record(claim);
  if (answer === "accepted" && way.isUnmanaged) session.unmanaged.add(claim.name);
  await checkBill(session);
}

/** The quota follows a deletion after a moment. */
export async function deleteClaims(session: Session, claims: readonly Claim[]): Promise<void> {
  const { context, client, ledger } = session;
  for (const claim of claims) {
    await client.delete(referenceTo(claimObject(claim)));
    ledger.forget(claim);
  }
  await context.eventually("claims that the quotas count", ledger.claims.length, async () => {
    const counts = ledger.allowances.map(async ({ namespace, storageClass }) => {
      const quota = {
        apiVersion: "v1",
        kind: "ResourceQuota",
        namespace,
        name: allowanceQuotaName,
      };
      const used = textAt(await client.get(quota), "status", "used", quotaKeys(storageClass).count);
      return Number(used);
    });
    return sum(await Promise.all(counts));
  });
}
