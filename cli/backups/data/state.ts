import { backUpStateNow } from "../state/backUp";
import { listStateBackups } from "../state/destinations";
import { hasSettings } from "../state/settings";
import type { BackupContext, Holder, HolderSearch } from "./holder";

const owner = "state";

const stateHolder = (context: BackupContext): Holder => ({
  owner,
  kind: "snapshot",
  list: async () => {
    const backups = await listStateBackups(context, context.interruption);
    // Each destination has a copy.
    const sizes = new Map(backups.map(({ time, sizeBytes }) => [time.toISOString(), sizeBytes]));
    return [...sizes].map(([time, sizeBytes]) => ({ id: time, time, sizeBytes }));
  },
  backUp: async (log) => {
    await backUpStateNow(context, { log, signal: context.interruption });
  },
});

/** The search for the backups of the state, which needs no cluster. */
export const state: HolderSearch = {
  what: "the state",
  find: (context) => {
    const hasDestination = context.settings.backup !== undefined || hasSettings(context.directory);
    return Promise.resolve(hasDestination ? [stateHolder(context)] : []);
  },
};
