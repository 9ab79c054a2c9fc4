import { messageOf } from "../../../base/messageOf";
import { type ExportedState, isEmpty } from "../../../base/pulumi/state";
import type { StackContext } from "../../stack/context";
import { removeCorruptAttributes } from "../../stack/state/lock";
import { destinationsOf, stackSettings } from "./destinations";
import { outdatedBy, type Stock, stockAt } from "./newest";
import { hasSettings, type StateBackupSettings } from "./settings";

/** A destination can be at the site that the command repairs. */
const timeoutSeconds = 20;

const unknownStock = (cause: unknown): Stock => ({ backups: [], doubt: messageOf(cause) });

async function stocksOf(context: StackContext, settings: StateBackupSettings): Promise<Stock[]> {
  await context.prepare({ tools: ["rclone"] });
  const timeout = AbortSignal.timeout(timeoutSeconds * 1_000);
  const signal = AbortSignal.any([context.interruption, timeout]);
  const { all, problems } = await destinationsOf(context, settings, signal);
  const stocks = all.map((destination) =>
    stockAt(context, destination).catch((error: unknown) =>
      unknownStock(timeout.aborted ? `${destination.store.root} does not respond` : error),
    ),
  );
  return [...(await Promise.all(stocks)), ...problems.map(unknownStock)];
}

/** The state remembers a failed export, so the command could not continue a killed run. */
const ownState = ({ state }: StackContext): Promise<ExportedState> =>
  state.overview().catch(async (error: unknown) => {
    if (removeCorruptAttributes(await state.backendUrl()).length === 0) throw error;
    state.forget();
    return state.overview();
  });

/** Stops a command before it changes the cluster with an outdated state. What cannot be compared is a warning. */
export async function refuseOutdatedState(context: StackContext): Promise<void> {
  const { directory, stack, state, terminal, progress, interruption } = context;
  const settings = await stackSettings(directory, stack, "list").catch((error: unknown) => {
    // Without settings, there are no backups.
    if (hasSettings(directory))
      terminal.warn(`${stack}: the state may be outdated: ${messageOf(error)}`);
  });
  if (settings === undefined) return;
  // The command reuses this export, and reports its errors.
  state.decrypted().catch(() => undefined);
  const title = "comparing the state with its backups";
  const look = () => stocksOf(context, settings).catch((error: unknown) => [unknownStock(error)]);
  // In a log, the phase would be one more line of every run.
  const stocks = await (terminal.isInteractive ? progress.phase(title, look) : look());
  const own = await ownState(context).catch(() => undefined);
  if (own === undefined || interruption.aborted) return;
  for (const doubt of stocks.flatMap((stock) => stock.doubt ?? []))
    terminal.warn(`${stack}: the state may be outdated: ${doubt}`);
  const outdated = outdatedBy(stack, own, stocks);
  if (outdated === undefined) return;
  if (!isEmpty(own))
    throw new Error(`${stack}: ${outdated.seen}. Nothing was changed.\nFix: ${outdated.fix}`);
  terminal.warn(
    `${stack}: has no state, but backups of one. Fix, unless this is a new cluster: hybrid state restore --stack ${stack} --with-project`,
  );
}
