import { defaultVersions, kubernetesImages } from "../../../catalog/images";
import { installerImage, schematic } from "../../../components/talosNode/machineConfig/schematic";
import { dependenciesIn, projectFiles } from "../../support/renovate";

/** The images of drills and of the lab's models are made up. */
const isSimulated = /\/(drill|lab)(\/|\.ts$)/;

/** The images in the sources, as Renovate finds them, and those of the default Talos and Kubernetes. */
export function pinnedImages(): readonly string[] {
  const { talos, kubernetes } = defaultVersions;
  const pins = projectFiles
    .filter((file) => file.endsWith(".ts") && !isSimulated.test(file))
    .flatMap((file) => dependenciesIn(file))
    .filter(({ datasource, name }) => datasource === "docker" && !name.includes("/charts/"));
  return [
    ...pins.map(({ name, version, digest }) => `${name}:${version}${digest ? `@${digest}` : ""}`),
    ...Object.values(kubernetesImages).map((name) => `${name}:${kubernetes}`),
    `ghcr.io/siderolabs/talosctl:${talos}`,
    // The Image Factory knows a schematic with extensions only after its registration.
    ...(["hcloud", "nocloud", "metal"] as const).map((platform) =>
      installerImage(platform, schematic([]).id, talos),
    ),
  ];
}
