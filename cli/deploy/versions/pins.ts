import type { App, ResolvedApp } from "../../../platform/apps/model/app";
import { isExternal } from "../../../platform/apps/model/external";
import { imageVersion } from "../../../platform/apps/images/version";
import { helpersOf } from "../../../platform/apps/model/containers";
import { entryOf } from "../../../platform/apps/model/readyMadeSettings";
import { tagOf } from "../../../base/versions";

/** An image whose version the owner sets with one key. */
export interface Pin {
  readonly app: string;
  /** Absent for the main container. */
  readonly container?: string;
  /** Such as `apps[0].version`. The stack file may not have it yet. */
  readonly path: string;
  readonly image: string;
  /** The images that get the same tag. A version counts once all of them have it. */
  readonly together: readonly string[];
  readonly pullSecret: App["pullSecret"];
}

/** The version of an image. A digest tells two images of one tag apart. */
export const shownVersion = (image: string): string =>
  /([^:/@]+@sha256:.{12})/.exec(tagOf(image) && image)?.[1] ?? imageVersion(image);

/** The main image, and the images of the owner's containers. The other ones move with the releases of hybrid. */
export function pinsOf({ path, entry, app }: ResolvedApp): readonly Pin[] {
  if (isExternal(app)) return [];
  const common = { app: app.name, pullSecret: app.pullSecret };
  const own = (["containers", "setup"] as const).flatMap((key) =>
    (entry[key] ?? []).flatMap(({ name, image }, index): readonly Pin[] =>
      image === undefined
        ? []
        : [
            {
              ...common,
              container: name,
              path: `${path}.${key}[${index}].image`,
              image,
              together: [],
            },
          ],
    ),
  );
  const together = helpersOf(app)
    .filter(({ name }) => entryOf(entry)?.releasedTogether?.includes(name))
    .map(({ image }) => image)
    .filter((image) => tagOf(image) === tagOf(app.image));
  const key = entry.image === undefined ? "version" : "image";
  return [{ ...common, path: `${path}.${key}`, image: app.image, together }, ...own];
}
