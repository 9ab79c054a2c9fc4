import { size } from "../../catalog/chart";
import { sealPlugins } from "../../catalog/images";
import { resourcesOf } from "../../catalog/values";
import type { Settings } from "../../config/sections/settings";
import { unprivileged } from "../shared/workloads/unprivileged";
import { flavors, imageOf } from "./flavors";
import type { HclBlock } from "./hcl";

/*
 * OpenBao runs the seals of the cloud vendors as plugins. It downloads a plugin itself only by a digest, so an init
 * container downloads the release.
 */

type PluginSettings = Pick<Settings["vault"], "flavor" | "storage" | "unseal" | "formerUnseal">;

const releases = "https://github.com/openbao/openbao-plugins/releases/download";

/** Its arguments are the URL of the archive, the program in the archive, and the file to write. */
const installScript = `[ ! -x "$3" ] || exit 0
mkdir -p "\${3%/*}"
wget -T 60 -O "$3.tar.gz" "$1"
tar -xzOf "$3.tar.gz" "$2" >"$3.new"
rm "$3.tar.gz"
chmod 755 "$3.new"
sync "$3.new"
mv "$3.new" "$3"`;

/** A volume of the chart. On the data volume, a plugin outlasts its pod, which then starts without GitHub. */
const volumeOf = ({ storage }: PluginSettings) =>
  storage.backend === "raft"
    ? { name: "data", mountPath: `${flavors.openbao.directory}/data` }
    : { name: "home", mountPath: "/home/openbao" };

export const pluginDirectory = (settings: PluginSettings): string =>
  `${volumeOf(settings).mountPath}/plugins`;

const pluginsOf = ({ flavor, unseal, formerUnseal }: PluginSettings) =>
  Object.entries(flavor === "openbao" ? sealPlugins : {})
    .filter(([seal]) => seal === unseal.by || seal === formerUnseal?.by)
    .map(([seal, { name, version }]) => ({ seal, name, version, file: `${name}-${version}` }));

export const pluginBlocks = (settings: PluginSettings): readonly HclBlock[] =>
  pluginsOf(settings).map(({ seal, version, file }) => ({
    type: "plugin",
    labels: ["kms", seal],
    body: { attributes: { command: file, version } },
  }));

/** The init containers that install the plugins. */
export const pluginInstallers = (settings: PluginSettings) =>
  pluginsOf(settings).map(({ name, file }) => {
    const program = `openbao-plugin-${name}_linux_amd64_v1`;
    return {
      name,
      image: imageOf(flavors.openbao),
      command: ["/bin/sh", "-ec", installScript, "install"],
      args: [
        `${releases}/${file}/${program}.tar.gz`,
        program,
        `${pluginDirectory(settings)}/${file}`,
      ],
      resources: resourcesOf(size(10, 16, 128)),
      securityContext: unprivileged,
      volumeMounts: [volumeOf(settings)],
    };
  });
