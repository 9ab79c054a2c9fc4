import { registry } from "../../../catalog/registry";
import { sharedDirectoriesOf } from "../model/sharedDirectories";
import { volumeOf } from "../../backups/model/volumeOf";
import { editFix, entryEditFix } from "../../../config/problems/fix";
import { type Problem, formatValue } from "../../../config/problems/problem";
import { completeAppsOf } from "./appEntries";
import { type Check, runsWorkloadsAtHome, firstOfSite } from "../../../config/checks/common/check";
import { shareNodesOf } from "../../../config/checks/storage/shares";

/** Checks the ready-made registry, shared directories and volumes without backups. */
export const appServices: Check = (settings) => {
  const problems: Problem[] = [];
  const entries = completeAppsOf(settings);
  const firstRegistry = entries.find(({ entry }) => entry.use === "registry");
  const hasHome = runsWorkloadsAtHome(settings);
  for (const { path, entry: app, app: resolved } of entries) {
    const refuse = (key: string, message: string, fix: string): void => {
      problems.push({ path: `${path}.${key}`, message, ...editFix(fix) });
    };
    const at = `at hybrid:${path}`;
    const { site, port, volumes, shared = {}, replacedVolumes = [] } = resolved;
    if (app.use === "registry" && path !== firstRegistry?.path) {
      const message = "expected one registry, got a second one; both need the same node ports";
      problems.push({ path: `${path}.use`, message, ...entryEditFix(`remove the entry ${at}`) });
    }
    if (app.use === "registry" && port !== registry.port) {
      const message = `expected ${registry.port}, the only port with a login, got ${formatValue(port)}`;
      refuse("port", message, `remove 'port' ${at}`);
    }
    if (app.use === "registry" && (app.ports ?? []).length > 0) {
      const message = "expected none, got ports; the other ports of the registry have no login";
      refuse("ports", message, `remove 'ports' ${at}`);
    }
    for (const skipped of (app.skipBackup ?? []).filter(
      (directory) => !(directory in volumes) && !replacedVolumes.includes(directory),
    )) {
      const message = `expected paths of 'volumes', got ${formatValue(skipped)}`;
      refuse("skipBackup", message, `correct or remove the path ${at}`);
    }
    const copied = { sqlite: app.sqlite ?? [], backupCopies: Object.keys(app.backupCopies ?? {}) };
    for (const [key, paths] of Object.entries(copied)) {
      for (const outside of paths.filter((file) => volumeOf(file, volumes) === undefined)) {
        const message = `expected paths below one of 'volumes', got ${formatValue(outside)}`;
        refuse(key, message, `correct or remove the path ${at}`);
      }
    }
    const [sharedPath] = Object.keys(shared);
    if (sharedPath === undefined) continue;
    const directories = sharedDirectoriesOf(resolved, { shares: settings.shares && {} });
    if (
      hasHome &&
      settings.sharedStorage === undefined &&
      directories.some(({ share }) => !share)
    ) {
      const machines = shareNodesOf(settings);
      const node = machines.find((name) => name === resolved.node) ?? machines[0];
      const fix =
        node === undefined
          ? "add hybrid:sharedStorage: {server: <address>, path: <exported directory>}"
          : `add hybrid:sharedStorage: {node: ${node}} for a directory on that machine, or use a further disk or a NAS (docs/applications/data.md#shared-directories)`;
      refuse("shared", "expected a share in hybrid:sharedStorage, got none", fix);
    }
    if (site === "home") continue;
    // The owner cannot remove a key of a ready-made application.
    const without =
      app.shared === undefined
        ? `give it a volume of its own with 'shared: {}' and 'volumes: {${sharedPath}: 20}'`
        : "remove 'shared'";
    const message = `expected "home", got ${formatValue(site)}; a VPS cannot reach shared directories`;
    const move = hasHome
      ? "set 'site' to home"
      : "add a worker at home (docs/runbooks/nodes.md#grow-the-cluster)";
    const fix = editFix(`${move}, or ${without} ${at}`);
    problems.push({ path: `${path}.site`, message, ...fix, ...(!hasHome && firstOfSite) });
  }
  return problems;
};
