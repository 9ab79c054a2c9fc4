import { images as platformImages } from "../../../catalog/images";
import { type Images, imagesIn } from "../../../platform/apps/deployed/images";
import { repositoryOf } from "../../../platform/apps/images/imageName";
import { compareReleases, releaseOf } from "../../../platform/apps/images/tags";
import { imageVersion } from "../../../platform/apps/images/version";
import { tagOf } from "../../../base/versions";

/** A container of a deployed application that gets another image. */
export interface VersionChange {
  readonly app: string;
  /** Absent for the main container. */
  readonly container?: string;
  /** Versions. They are whole images if the version stays, or the program is another one. */
  readonly from: string;
  readonly to: string;
  readonly isDowngrade: boolean;
}

interface State {
  readonly inputs: Readonly<Record<string, unknown>>;
}

/** A resource of a `Plan`, or a step of the engine. */
interface Step {
  readonly urn: string;
  readonly before?: State | undefined;
  readonly after?: State | undefined;
}

/** The images of each application by container. */
export const imagesOf = (
  steps: readonly Step[],
  side: "before" | "after",
): ReadonlyMap<string, Images> =>
  imagesIn(steps.map((step) => ({ urn: step.urn, inputs: step[side]?.inputs })));

export function imageChange(old: string, next: string): Omit<VersionChange, "app"> {
  // A mirror has the same last name.
  const [oldName, nextName] = [old, next].map((image) => repositoryOf(image).split("/").at(-1));
  const [from = "", to = ""] = [old, next].map(imageVersion);
  const [oldRelease, nextRelease] = [old, next].map((image) => releaseOf(tagOf(image)));
  if (oldName !== nextName || from === to) return { from: old, to: next, isDowngrade: false };
  return {
    from,
    to,
    isDowngrade: !!oldRelease && !!nextRelease && compareReleases(nextRelease, oldRelease) < 0,
  };
}

/**
 * The applications whose version a plan changes, whatever the cause: `version`, `image`, or the pin of a new release.
 * It leaves out the containers that move with the main one, and those of the platform, such as Valkey.
 */
export function versionChanges(steps: readonly Step[]): readonly VersionChange[] {
  const deployed = imagesOf(steps, "before");
  const ofPlatform: readonly string[] = Object.values(platformImages);
  return [...imagesOf(steps, "after")]
    .toSorted(([first], [second]) => (first < second ? -1 : 1))
    .flatMap(([app, planned]) => {
      const changed = [...planned].flatMap(([container, next]) => {
        const old = deployed.get(app)?.get(container) ?? next;
        return old === next ? [] : [{ container, old, next }];
      });
      const main = changed.find(({ container }) => container === app);
      const followsMain = (old: string, next: string): boolean =>
        main !== undefined && tagOf(old) === tagOf(main.old) && tagOf(next) === tagOf(main.next);
      return [
        ...(main ? [{ app, ...imageChange(main.old, main.next) }] : []),
        ...changed
          .filter(({ old, next }) => !followsMain(old, next) && !ofPlatform.includes(next))
          .map(({ container, old, next }) => ({ app, container, ...imageChange(old, next) })),
      ];
    });
}

const changeText = ({ app, container, from, to }: VersionChange): string =>
  `${app}${container === undefined ? "" : ` (container ${container})`} ${from} → ${to}`;

export const versionLines = (changes: readonly VersionChange[]): readonly string[] =>
  changes.map((change) => `${changeText(change)}${change.isDowngrade ? ", a downgrade" : ""}`);

export const downgradeWarnings = (changes: readonly VersionChange[]): readonly string[] =>
  changes
    .filter(({ isDowngrade }) => isDowngrade)
    .map(
      (change) =>
        `${changeText(change)} is a downgrade. An older version may refuse or damage the data of a newer one. Fix: unless ${change.from} has never started, keep it for '${change.app}' in hybrid:apps, or follow docs/operate/updates.md#go-back`,
    );
