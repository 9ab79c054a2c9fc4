import type { AnyShare } from "../../sections/sharedStorage";
import type { App } from "../apps/app";

/* The directories that an application has in shares. */

export interface Exports {
  readonly sharedStorage?: AnyShare | undefined;
  readonly shares?: Readonly<Record<string, AnyShare>> | undefined;
}

/** One entry of `shared`. */
export interface SharedDirectory {
  readonly mountPath: string;
  /** The name before the colon. Without `hybrid:shares`, a colon is part of the directory. */
  readonly share: string | undefined;
  /** Undefined if the stack lacks it, which the checks refuse. */
  readonly storage: AnyShare | undefined;
  readonly directory: string;
}

/** The checks also pass the invalid entries of `hybrid:shares`, which are undefined. */
export const named = (name: string, share: AnyShare | undefined): AnyShare | undefined =>
  share?.node === undefined ? share : { ...share, name };

export const sharedDirectoriesOf = (
  { shared = {} }: Pick<App, "shared">,
  { sharedStorage, shares }: Exports,
): readonly SharedDirectory[] =>
  Object.entries(shared).map(([mountPath, written]) => {
    const [, share, below = ""] = (shares && /^([a-z\d-]+):\/*(.*)$/.exec(written)) ?? [];
    if (share === undefined)
      return { mountPath, share, storage: sharedStorage, directory: written };
    const storage = Object.hasOwn(shares ?? {}, share) ? shares?.[share] : undefined;
    return { mountPath, share, storage: named(share, storage), directory: below || "." };
  });

/** The machines that have its shared directories. The checks allow one. */
export const shareNodesOfApp = (app: Pick<App, "shared">, exports: Exports): readonly string[] => [
  ...new Set(sharedDirectoriesOf(app, exports).flatMap(({ storage }) => storage?.node ?? [])),
];
