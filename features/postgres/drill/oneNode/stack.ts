import { z } from "zod";
import type { Feature } from "../../../../config/features/feature";
import { type JsonObject, objectsAt } from "../../../../config/json";
import type { Settings } from "../../../../config/schema";
import { appBackups } from "../../../../drills/grounds/daemons/volumes/bucket";
import { exampleInput } from "../../../../tests/support/examples";
import { postgres } from "../..";
import type { DatabaseRequest } from "../../requests";
import {
  apps,
  rendered,
  settingsWith,
} from "../../../../drills/grounds/realNode/postgres/deployment";

/** One of the nodes on which `runCommand.ts` may place the temporary cluster of a restore. */
export const nodeName = "home-1";

export const priorityDatabase: DatabaseRequest = { namespace: "priority", hasPriority: true };
export const databaseCount = Object.keys(apps).length + 1;

/** Asks for a database as the login does. */
const priority: Feature = {
  title: "Priority",
  schema: z.strictObject({}),
  example: "{}",
  charts: [],
  needs: [postgres],
  plan: () => ({
    namespaces: [priorityDatabase.namespace],
    asks: { postgres: [priorityDatabase] },
  }),
};

/** The example `one-vm`. */
function exampleWith(own: Parameters<typeof settingsWith>[0], more: object = {}): Settings {
  const example = exampleInput("one-vm") as JsonObject;
  const nodes = objectsAt(example, "nodes").map((node) => ({ ...node, name: nodeName }));
  const sections = { ...example, nodes, priority: {}, ...more };
  return settingsWith(own, {}, { sections, features: { priority } });
}

export const oneNodeSettings = (backup = appBackups): Settings => exampleWith({ backup });

/** @param backup the section `hybrid:backup` */
export const nasSettings = (backup: object): Settings => exampleWith({}, { backup });

const laterKeys = new Set([
  "cnpg.io/podPatch",
  "connectionLimit",
  "inRoles",
  "reserved_connections",
  "wal_keep_size",
]);

/** The objects as release 0.3.0 has them. */
export const formerObjects = async (): Promise<readonly JsonObject[]> =>
  JSON.parse(JSON.stringify(await rendered(oneNodeSettings())), (key, value: unknown) =>
    laterKeys.has(key) ? undefined : value,
  ) as JsonObject[];
