import { PulumiCli } from "../../config/pulumi/cli";
import { backUp } from "../backup/backUp";
import { projectName } from "../backup/projectFiles";
import { Remote } from "../backup/remote";
import { hasSettings, loadSettings } from "../backup/settings";
import type { BackupContext, Holder, HolderSearch } from "./holder";

const owner = "state";

const stateHolder = ({ directory, stack, interruption }: BackupContext): Holder => ({
  owner,
  kind: "snapshot",
  list: async () => {
    const { remote } = await loadSettings(directory, {}, "list");
    const project = projectName(directory);
    return (await new Remote(remote, interruption).list())
      .filter((one) => one.isVerified && one.project === project && one.stack === stack)
      .map(({ time, sizeBytes }) => ({
        id: time.toISOString(),
        time: time.toISOString(),
        sizeBytes,
      }));
  },
  backUp: async (log) => {
    const settings = await loadSettings(directory, {}, "backup");
    const remote = new Remote(settings.remote, interruption);
    await backUp({ pulumi: new PulumiCli(), remote, settings, directory, log }, stack);
  },
});

/** It needs no cluster. */
export const state: HolderSearch = {
  what: "the state",
  find: (context) => Promise.resolve(hasSettings(context.directory) ? [stateHolder(context)] : []),
};
