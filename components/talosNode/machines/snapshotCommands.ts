import type { Settings } from "../../../config/sections/settings";
import { diskImageUrl, nodeSchematic, snapshotSelector } from "../machineConfig/schematic";

/** Sends its input to a URL. Not every workstation has curl. */
const post = `node --use-env-proxy -e 'fetch(process.argv[1], {method: "POST", body: fs.readFileSync(0)}).then(async (r) => { console.log(await r.text()); process.exitCode = +!r.ok; })'`;

/** The two commands that register the schematic and create the snapshot from which new VPS boot, indented. */
export function snapshotCommands(settings: Settings): string {
  const { cluster } = settings;
  const { document, id } = nodeSchematic(settings, "vps");
  const register = `printf '${document.replaceAll("\n", "\\n")}' | ${post} https://factory.talos.dev/schematics`;
  const upload = [
    "hcloud-upload-image upload --architecture x86 --compression xz",
    `--image-url ${diskImageUrl("hcloud", id, cluster.talosVersion)}`,
    `--labels ${snapshotSelector(cluster.talosVersion, id)} --description "Talos ${cluster.talosVersion}"`,
  ].join(" ");
  return `  ${register}\n  ${upload}`;
}
