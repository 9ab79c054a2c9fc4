import { readyMadeEntries } from "../../../platform/readyMade/entries";
import type { ReadyMade } from "../../../platform/readyMade/entry";
import { repositoryOf } from "../../../platform/apps/images/imageName";
import { releaseOf } from "../../../platform/apps/images/tags";
import { tagPrefix } from "../../../platform/apps/images/version";
import { factsOf } from "../../../platform/apps/model/readyMadeSettings";
import { tagOf } from "../../../base/versions";

/* The owner's `renovate.json`. Renovate does not read `node_modules`, so the file names the image of each entry. */

const managerFilePatterns = [String.raw`/(^|/)Pulumi\.[^/]+\.yaml$/`];

/** None for an image whose tags have no order. */
function ruleOf([use, entry]: readonly [string, ReadyMade]): readonly object[] {
  const { image } = entry.settings(factsOf({ use }, {}));
  const release = releaseOf(tagOf(image));
  if (release === undefined) return [];
  const [prefix = ""] = tagPrefix.exec(release.tag) ?? [];
  const suffix = entry.tagSuffix?.replaceAll(".", "[.]") ?? "";
  return [
    {
      matchDepTypes: [`use:${use}`],
      overridePackageName: repositoryOf(image),
      ...(prefix + suffix !== "" && { extractVersion: `^${prefix}(?<version>.+)${suffix}$` }),
      // Renovate's default keeps all text after the number, also a build or a commit.
      ...(release.build !== undefined && {
        versioning: String.raw`regex:^(?<major>\d+)\.(?<minor>\d+)\.(?<patch>\d+)-(?:r(?<build>\d+)|[0-9a-f]{7,})$`,
      }),
    },
  ];
}

const entries = Object.entries<ReadyMade>(readyMadeEntries).filter(
  (entry) => ruleOf(entry).length > 0,
);

const suffixes = entries.flatMap(([, { tagSuffix }]) => tagSuffix?.replaceAll(".", "[.]") ?? []);

const customManagers = [
  {
    description: "'version' of a ready-made application. packageRules has its image",
    customType: "jsonata",
    fileFormat: "yaml",
    managerFilePatterns,
    matchStrings: [
      `config.\`hybrid:apps\`[$exists(version) and use in [${entries.map(([use]) => `'${use}'`).join(", ")}]].{'depName': name ? name : use, 'depType': 'use:' & use, 'currentValue': $replace($string(version), /^v|(${suffixes.join("|")})$/, '')}`,
    ],
    datasourceTemplate: "docker",
  },
  {
    description: "Each 'image' outside of comments",
    customType: "regex",
    managerFilePatterns,
    matchStringsStrategy: "recursive",
    matchStrings: [
      String.raw`\n[^#\n]*`,
      String.raw`\bimage["']?: +["']?(?<depName>(?:[\w.-]+(?::\d+)?/)?[\w./-]+):(?<currentValue>\w[\w.-]*)(?:@(?<currentDigest>sha256:[0-9a-f]{64}))?(?:["'\s,}]|$)`,
    ],
    datasourceTemplate: "docker",
  },
];

const indented = (text: string): string => text.replaceAll(/^/gm, "  ");

/** Each rule has one line. */
export const renovateFile = `{
  "$schema": "https://docs.renovatebot.com/renovate-schema.json",
  "description": "Pull requests for new versions: node_modules/hybrid/docs/operate/updates.md",
  "extends": ["config:recommended"],
${indented(`"customManagers": ${JSON.stringify(customManagers, null, 2)},`)}
  "packageRules": [
${entries
  .flatMap(ruleOf)
  .map((rule) => `    ${JSON.stringify(rule)}`)
  .join(",\n")}
  ]
}
`;
