import { stringify } from "yaml";
import { type ChartValues, releaseValues } from "../../../catalog/values";
import { objectsOf } from "../../../config/model/plans/planObjects";
import type { Settings } from "../../../config/sections/settings";

const yamlOf = (document: object): string =>
  stringify(document, { aliasDuplicateObjects: false, lineWidth: 0, compat: "yaml-1.1" });

/** In a folder for each enabled feature: the values of each release, and the objects but its Secrets. */
export function featureFiles({
  features = [],
  helmValues,
}: Settings): readonly { readonly name: string; readonly text: string }[] {
  const overrides: Readonly<Record<string, ChartValues | undefined>> = helmValues;
  return features.flatMap(({ key, plan }) => {
    const objects = objectsOf(plan).map(yamlOf).join("---\n");
    return [
      ...(plan.releases ?? []).map(({ chart, values }) => ({
        name: `${key}/${chart.release}.yaml`,
        text: yamlOf(releaseValues(chart, values, overrides[chart.name])),
      })),
      ...(objects === "" ? [] : [{ name: `${key}/objects.yaml`, text: objects }]),
    ];
  });
}
