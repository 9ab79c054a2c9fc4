import { z } from "zod";
import { tryParseJson } from "../../../base/json";

/** On the workloads that `hybrid app restore` has stopped, from its first write until they start again. */
export const begunAnnotation = "hybrid.cluster/restore";

const schema = z.object({
  /** The options that select the same backups. */
  wish: z.object({
    at: z.string(),
    only: z.array(z.string()).readonly(),
    volume: z.string().optional(),
  }),
  /** Of the backup of the first part. Its id changes if restic copies or repairs it. */
  time: z.string(),
  replaces: z.boolean(),
  /** The value of `--at` with the former data. */
  undo: z.string().regex(/^[\w:.+-]+$/),
});

/** What the next command needs to continue a restore. */
export type BegunRestore = z.infer<typeof schema>;

export const parseBegunRestore = (text: string): BegunRestore | undefined =>
  schema.safeParse(tryParseJson(text)).data;
