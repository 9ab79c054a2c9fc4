import path from "node:path";
import { charts } from "../../../../catalog";
import { images } from "../../../../catalog/images";
import { outputOf } from "../../../../base/processes";
import { root } from "../../../../base/root";
import { programOf } from "../../grounds/daemons/prerequisites";
import type { Image } from "../../grounds/realNode/images";
import { givenProgram } from "../../harness/givenProgram";

export const chart = charts.secretsStoreCsi;
/** That of the driver's Go module. */
export const chartDirectory: string = path.join(root, ".tools", "charts", chart.name);

const sidecarRegistry = "registry.k8s.io/sig-storage";
/** The images of the programs that no registry has. The chart pins the last two. */
const givenImages = {
  "openbao-csi-provider": images.openbaoCsiProvider,
  "csi-node-driver-registrar": `${sidecarRegistry}/csi-node-driver-registrar:v2.16.0`,
  livenessprobe: `${sidecarRegistry}/livenessprobe:v2.18.0`,
};

const tagOf = (image: string): string => image.replace(/.*:/, "");

const givenFile = (name: string, image: string): string =>
  givenProgram("SECRET_FILES", name, tagOf(image), false).program;

const imageOf = (name: string, file: string): Image => ({
  name,
  files: { "/program": file },
  entrypoint: ["/program"],
});

/** @throws CannotRunError without the programs of `SECRET_FILES` */
export const csiImages = (): readonly Image[] => [
  {
    ...imageOf(`registry.k8s.io/csi-secrets-store/driver:v${chart.version}`, programOf(chart.name)),
    debian: ["mount"],
  },
  ...Object.entries(givenImages).map(([name, image]) => imageOf(image, givenFile(name, image))),
];

/** What each program of `SECRET_FILES` reports, beside its pin. */
export async function givenVersions(): Promise<readonly (readonly [string, string])[]> {
  return Promise.all(
    Object.entries(givenImages).map(async ([name, image]) => {
      // The liveness probe has no such flag.
      const printed = await outputOf(givenFile(name, image), ["--version"]).catch(() => "");
      const [version = "unknown"] = /v?\d+\.\d+\.\d+(?=["\s]|$)/.exec(printed) ?? [];
      return [name, `${version} from SECRET_FILES; pinned: ${tagOf(image)}`] as const;
    }),
  );
}
