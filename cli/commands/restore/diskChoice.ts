import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import { uniqueBy } from "../../../base/uniqueBy";
import type { Change } from "../../../config/problems/fix";
import { type ClusterStorage, clusterOf, type Loss } from "../../backups/loss/loss";
import type { UndecidedDisk } from "../../backups/loss/record";
import type { MomentOptions } from "../../backups/recovery/moments";
import { diskTitle } from "../../backups/recovery/offeredDisks";
import { findNamed, namespaceOf, qualifiedName, storageClassOf } from "../../stack/cluster/objects";
import type { DiskChoice, DiskFates } from "./disks";
import type { Namesake } from "./namesakes";

/* The owner's choice between disks of one name. `--yes` does not answer. */

export interface ChosenDisks extends Required<Pick<Loss, "lostClaims" | "volumes">> {
  readonly undecided: readonly UndecidedDisk[];
  /** What the stack file needs for the chosen disks. */
  readonly changes: readonly Change[];
}

function choiceText({ claim, former, namesakes }: DiskChoice): string {
  const storageClass = storageClassOf(claim);
  const matches = namesakes.filter(({ isWhereClassPoints }) => isWhereClassPoints).length;
  const byClass = `${matches > 1 ? "several disks" : "no disk"} of its name where the class ${storageClass} points`;
  const finding = former ? `its disk is gone: ${diskTitle(former)}` : `has ${byClass}`;
  return [
    `${qualifiedName(claim)}: ${finding}`,
    "  Each of these can be its disk, or an old copy. It gets no backup until you choose:",
    ...namesakes.flatMap(({ volume, obstacle }) => [
      `    ${diskTitle(volume)}`,
      ...(obstacle ? [`      cannot be used: ${obstacle}`] : []),
    ]),
  ].join("\n");
}

async function askAbout(
  choice: DiskChoice,
  confirm: NonNullable<MomentOptions["confirm"]>,
): Promise<Namesake | "lost" | undefined> {
  let introduction = `${choiceText(choice)}\n`;
  for (const namesake of choice.namesakes.filter(({ obstacle }) => obstacle === undefined)) {
    if (await confirm(`${introduction}Use ${diskTitle(namesake.volume)}?`)) return namesake;
    introduction = "";
  }
  const question = `A lost disk is replaced by its backup, if it has one. These disks stay.\nIs the disk of ${qualifiedName(choice.claim)} lost?`;
  return (await confirm(introduction + question)) ? "lost" : undefined;
}

function undecidedDisk(choice: DiskChoice, storage: ClusterStorage): UndecidedDisk {
  const { claim } = choice;
  const database = `${namespaceOf(claim)}/${clusterOf(claim)}`;
  return {
    claim,
    namespace: findNamed(storage.namespaces, namespaceOf(claim)),
    database: storage.databases.find((object) => qualifiedName(object) === database),
    cause: choiceText(choice),
  };
}

/** @param confirm absent with `--yes` and without a terminal */
export async function chooseDisks(
  fates: Pick<DiskFates, "lostClaims" | "volumes" | "choices">,
  storage: ClusterStorage,
  confirm: MomentOptions["confirm"],
): Promise<ChosenDisks> {
  const [lostClaims, volumes] = [[...fates.lostClaims], [...fates.volumes]];
  const undecided: UndecidedDisk[] = [];
  const changes = new Map<string, Change>();
  for (const choice of fates.choices) {
    const answer = confirm && (await askAbout(choice, confirm));
    if (answer === undefined) undecided.push(undecidedDisk(choice, storage));
    else if (answer === "lost") lostClaims.push(qualifiedName(choice.claim));
    else {
      volumes.push(answer.volume);
      if (answer.change) changes.set(answer.change.path, answer.change);
    }
  }
  return { lostClaims, volumes, undecided, changes: [...changes.values()] };
}

/**
 * Adds the objects that an unfinished restore has not created, because their disks were undecided.
 *
 * @param replaces whether they count more than those of the same name. The state of a lost cluster has empty ones
 */
export function withUndecided(
  storage: ClusterStorage,
  undecided: readonly UndecidedDisk[],
  replaces: boolean,
): ClusterStorage {
  const joined = <Kind extends KubernetesObject>(
    own: readonly Kind[],
    objectOf: (disk: UndecidedDisk) => Kind | undefined,
  ): readonly Kind[] => {
    const added = undecided.map(objectOf).filter((object) => object !== undefined);
    const all = replaces ? [...own, ...added] : [...added, ...own];
    return uniqueBy(all, qualifiedName);
  };
  return {
    ...storage,
    claims: joined(storage.claims, ({ claim }) => claim),
    namespaces: joined(storage.namespaces, ({ namespace }) => namespace),
    databases: joined(storage.databases, ({ database }) => database),
  };
}
