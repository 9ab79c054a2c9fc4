import { z } from "zod";
import type { Feature } from "../../../../../platform/plans/feature";
import { type JsonObject, objectsAt } from "../../../../../base/json";
import { appBackups } from "../../../grounds/daemons/volumes/bucket";
import { exampleInput } from "../../../../support/examples";
import { features } from "../../../../../platform/features";
import { postgres } from "../../../../../platform/features/postgres";
import type { DatabaseRequest } from "../../../../../platform/features/postgres/requests";
import { apps, sectionsWith } from "../../../grounds/realNode/postgres/deployment";
import { type Program, renderProgram } from "../../../grounds/program";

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
function exampleWith(own: Parameters<typeof sectionsWith>[0], more = {}): Promise<Program> {
  const example = exampleInput("one-vm") as JsonObject;
  const nodes = objectsAt(example, "nodes").map((node) => ({ ...node, name: nodeName }));
  const sections = sectionsWith(own, {}, { ...example, nodes, priority: {}, ...more });
  return renderProgram(sections, { features: { ...features, priority } });
}

export const oneNodeProgram = (backup: object = appBackups): Promise<Program> =>
  exampleWith({ backup });

/** @param backup the section `hybrid:backup` */
export const nasProgram = (backup: object): Promise<Program> => exampleWith({}, { backup });

const laterKeys = new Set([
  "cnpg.io/podPatch",
  "connectionLimit",
  "inRoles",
  "reserved_connections",
  "wal_keep_size",
]);

/** The objects as release 0.3.0 has them. */
export const formerObjects = (program: Program): readonly JsonObject[] =>
  JSON.parse(JSON.stringify(program.objectsOf("features", "apps")), (key, value: unknown) =>
    laterKeys.has(key) ? undefined : value,
  ) as JsonObject[];
