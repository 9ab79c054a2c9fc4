import { installerOf, installImage } from "../../read/installers";
import { programMachines } from "../../read/programMachines";
import { programRule } from "../../engine/rule";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { collectUnknowns } from "../../engine/unknown";
import { formatJson } from "../../../base/values";

/** Different versions are an unfinished upgrade, and Talos supports no skipped minor version. */
export const nodesRunOneTalosVersion = programRule(
  {
    name: "nodes-run-one-talos-version",
    description: "All nodes have the same Talos version.",
    severity: "high",
    noAdmissionPolicy: "Talos nodes are not Kubernetes objects.",
    remediationSteps:
      "set `talosVersion` in `hybrid:cluster`, and remove images of Talos from the patches.",
    thresholds: {},
  },
  (program, _settings, report) => {
    let first: { readonly subject: string; readonly version: string } | undefined;
    const check = (subject: string, version: string, urn: string): void => {
      first ??= { subject, version };
      if (version === first.version) return;
      const expected = `${first.version}, as ${first.subject}`;
      report({ subject, actual: `uses Talos ${version}`, expected, urn });
    };
    collectUnknowns([
      ...programMachines(program).map(({ subject, urn, setting }) => () => {
        const image = setting(undefined, ...installImage);
        const version = installerOf(image)?.version;
        if (version !== undefined) check(subject, version, urn);
        else {
          const actual = `${installImage.join(".")} is ${formatJson(image)}`;
          report({ subject, actual, expected: "<platform>-installer/<schematic>:<version>", urn });
        }
      }),
      ...program.inputs
        .filter(({ type }) => type === resourceType.homeImage)
        .map(({ name, urn, props }) => () => {
          const version = /\/image\/[0-9a-f]{64}\/(v[^/]+)\//.exec(String(props["url"]))?.[1];
          if (version !== undefined) check(`image '${name}'`, version, urn);
        }),
    ]);
  },
);
