import { globSync, readdirSync } from "node:fs";
import path from "node:path";
import { defineConfig, type OxlintOverride } from "oxlint";
import arrows from "./tools/scripts/layers.json" with { type: "json" };

const core = arrows.features;
const belowCli = arrows.cli;
const { lab: belowLab, drills: _belowDrills, ...product } = arrows;

/**
 * The other folders that each layer may import. Only the lab's files of a feature import the lab.
 * `make test-affected` selects tests by the same file.
 */
const layers: Readonly<Record<string, readonly string[]>> = {
  ...product,
  tests: [...belowCli, "cli"],
};
const folders = [...Object.keys(arrows), "tests"];

/** The files of a feature that one layer loads, with the further folders that each may import. */
const featureFiles: Readonly<Record<string, readonly string[]>> = {
  component: ["components"],
  rules: ["policies"],
  doctor: ["cli"],
  command: ["cli"],
  purge: ["cli"],
  backup: ["cli"],
  loss: ["cli"],
  up: ["cli"],
};

interface Pattern {
  regex?: string;
  group?: string[];
  importNames?: string[];
  allowTypeImports?: boolean;
  message: string;
}

interface RestrictedModule {
  name: string;
  message: string;
  allowImportNames?: string[];
}

const childProcess = (...allowImportNames: string[]): RestrictedModule[] =>
  ["node:child_process", "child_process"].map((name) => ({
    name,
    message: "Use config/base/processes, or config/base/pulumi for Pulumi.",
    ...(allowImportNames.length > 0 && { allowImportNames }),
  }));

/** The lab also starts daemons, and programs that it talks to while they run. */
const onlySpawn = childProcess("spawn", "ChildProcess");

const notInProduct: Pattern[] = [
  { regex: "^hybrid(/|$)", message: "Import the source by its relative path." },
  {
    regex: "^@pulumi/pulumi/automation",
    message: "Use PulumiCli of config/base/pulumi/cli.",
  },
  {
    regex: "/pulumi/process$",
    importNames: ["pulumiArguments"],
    message: "Only config/base/pulumi starts Pulumi. Use PulumiCli or runPulumi.",
  },
  {
    regex: "/untypedFix$",
    importNames: ["changesOf"],
    message: "Do not parse the text of a fix. Use config/problems/fix.",
  },
];

/** @param paths in place of the restrictions of the product */
const forbidImports = (
  files: string,
  patterns: Pattern[],
  paths?: RestrictedModule[],
): OxlintOverride => ({
  files: [files],
  rules: {
    "no-restricted-imports": [
      "error",
      paths
        ? { patterns, paths }
        : { patterns: [...patterns, ...notInProduct], paths: childProcess() },
    ],
  },
});

const fastCheck = {
  name: "fast-check",
  message: "Use tests/support/properties: its cases are repeatable.",
};

/** @param depth the number of folders above the file. It tells `features` from `config/model/features` */
function otherFolders(subject: string, depth: number, allowed: readonly string[]): Pattern {
  const forbidden = folders.filter((one) => one !== subject && !allowed.includes(one));
  return {
    regex: `^(\\.\\./){${depth}}(${forbidden.join("|")})(/|$)`,
    message: `'${subject}' may import ${allowed.join(", ") || "no other folder"} only.`,
  };
}

/** For the files in the folder of a feature. */
const withinFeature = (depth: number): Pattern[] => [
  {
    regex: `^(\\.\\./){${depth - 2}}\\.\\.(/|/index|/\\.\\./features(/index)?)?$`,
    message: "A feature may not import the list of features.",
  },
  {
    regex: `^(\\./|(\\.\\./){1,${depth - 1}})([^./]+/)?(${Object.keys(featureFiles).join("|")}|lab|drill)$`,
    message: "Only its layer loads this file of a feature.",
  },
];

const layerRules = Object.entries(layers).flatMap(([layer, allowed]) =>
  [1, 2, 3, 4, 5, 6].map((depth) =>
    forbidImports(
      `${layer}/${"*/".repeat(depth - 1)}*`,
      [
        otherFolders(layer, depth, allowed),
        ...(layer === "features" && depth > 1 ? withinFeature(depth) : []),
      ],
      layer === "tests" ? [fastCheck] : undefined,
    ),
  ),
);

/** The stages of `config/`, with their folders. Each folder may import the code of those before it, and all types. */
const stages = {
  base: ". secrets kubernetes/kinds kubernetes pulumi http render",
  problems: ".",
  sections: "values .",
  file: ".",
  model: "nodes storage dns network images cost apps features backups cluster .",
  checks: "common input nodes network storage applications dns platform sizing .",
  deployed: "state apps changes",
};
const configOrder = Object.entries(stages).flatMap(([stage, parts]) =>
  parts.split(" ").map((part) => path.join("config", stage, part)),
);
const configFolders = [
  ...new Set(
    globSync("config/**/*.ts", { cwd: import.meta.dirname }).map((file) => path.dirname(file)),
  ),
];

const configRules = configFolders
  .filter((folder) => folder !== "config")
  .map((folder) => {
    const allowed = [folder, ...configOrder.slice(0, configOrder.indexOf(folder) + 1)];
    const later = configFolders
      .filter((other) => !allowed.includes(other))
      .map((other) => path.relative(folder, other).replaceAll(".", "\\."));
    return forbidImports(`${folder}/*`, [
      otherFolders("config", folder.split("/").length, arrows.config),
      {
        regex: `^(\\.\\./)+(${folder.split("/", 2).join("|")})(/|$)`,
        message: "Use the shortest path.",
      },
      {
        regex: `^(\\./)?(${later.join("|")})(/(\\w[^/]*)?)?$`,
        allowTypeImports: true,
        message: `'${folder}' may import only the folders before it in 'stages' of oxlint.config.mts.`,
      },
    ]);
  });

/** The folders and the top files of `components/`. Each may import only those before it, also for types. */
const componentOrder = `
  run/ kubernetes/ overrides/ helm/ workloads/ keys/ certificates/ uploads/
  etcd/ talos/ gate/ machines/
  gateway/ features/ dns/ vault/ secrets/ inference/ routing/ home/ backup/ platform/ apps/
  deletions/ guards/ protection/
  cluster/ talosNode.ts members/ hybridCluster.ts
  services/ vault.ts galeraDns.ts gpuInference.ts app.ts
  stack/ program.ts`
  .trim()
  .split(/\s+/);

/** A pattern for each top file of `components/`, and one for the files of each folder at any depth. */
const componentFiles = new Set(
  globSync("**/*.ts", { cwd: path.join(import.meta.dirname, "components") }).map((file) =>
    file.includes("/") ? `${path.dirname(file)}/*` : file,
  ),
);

const componentRules = [...componentFiles].map((files) => {
  const part = componentOrder.find((name) => files.startsWith(name));
  if (part === undefined) {
    throw new Error(
      `components/${files}: has no place in the order. Fix: add it to 'componentOrder' of oxlint.config.mts`,
    );
  }
  const later = componentOrder
    .slice(componentOrder.indexOf(part) + 1)
    .map((name) => name.replace(/\.ts$/, "$"));
  const depth = files.split("/").length;
  const toTop = depth === 1 ? "\\./" : `(\\.\\./){${depth - 1}}`;
  const onlyEarlier: Pattern = {
    regex: `^${toTop}(${later.join("|")})`,
    message: `'${part}' may import only what is before it in 'componentOrder' of oxlint.config.mts.`,
  };
  return forbidImports(`components/${files}`, [
    otherFolders("components", depth, arrows.components),
    { regex: "^(\\.\\./)+components/", message: "Use the shortest path." },
    ...(later.length > 0 ? [onlyEarlier] : []),
  ]);
});

/** The layers of `cli/`. Each may import those before it. `commandLine` and `schema` are above them all. */
const cliLayers = ["base", "stack", "backups", "health", "deploy", "commands"];

const laterFolders = (index: number): string[] => [
  ...cliLayers.slice(index + 1),
  "commandLine",
  "schema",
];

const cliRules = cliLayers.flatMap((layer, index) =>
  [2, 3, 4, 5].map((depth) => {
    const below = cliLayers.slice(0, index);
    const up = (steps: number): string => `^(\\.\\./){${steps}}`;
    const patterns = [
      otherFolders("cli", depth, belowCli),
      {
        regex: `${up(depth - 1)}(?:${laterFolders(index).join("|")})(/|$)`,
        message: `Of cli/, '${layer}' may import ${below.join(", ") || "nothing"} only.`,
      },
      ...(layer === "commands" && depth > 2
        ? [{ regex: `${up(depth - 2)}[^.]`, message: "A command may not import another command." }]
        : []),
    ];
    return forbidImports(`cli/${layer}/${"*/".repeat(depth - 2)}*`, patterns);
  }),
);

const featureRules = [
  forbidImports("policies/index.ts", [otherFolders("policies", 1, [...core, "features"])]),
  ...Object.entries(featureFiles).map(([name, allowed]) =>
    forbidImports(`features/*/${name}.ts`, [
      otherFolders(`features/*/${name}.ts`, 2, [...core, ...allowed]),
      ...withinFeature(2),
      { regex: "/cli/(commands|commandLine)/", message: "A feature may not import a command." },
    ]),
  ),
  // Only the files above import these.
  forbidImports(
    "features/{admission/refusedObjects,admission/trial,monitoring/testAlert,postgres/archive,postgres/liveEnd,postgres/recovery,postgres/session,postgres/source,postgres/target}.ts",
    [otherFolders("the parts of a feature's commands", 2, [...core, "cli"]), ...withinFeature(2)],
  ),
  forbidImports("features/postgres/archiveServer.ts", [
    otherFolders("the parts of a feature's component", 2, [...core, "components"]),
    ...withinFeature(2),
  ]),
  forbidImports("features/*/tests/**", [], [fastCheck]),
];

const onlyTestSupport: Pattern = {
  group: ["**/tests/**", "!**/tests/support/**"],
  message: "Of the tests, the lab and the drills may import only tests/support.",
};

const aboveLab = Object.keys(arrows).filter(
  (layer) => layer !== "lab" && !belowLab.includes(layer),
);
const noDrills: Pattern = {
  regex: `/(${aboveLab.join("|")})/`,
  message: "The lab may not import a drill.",
};

/** Every other folder of `drills/` is a subject. */
const subjects = readdirSync(new URL("drills", import.meta.url))
  .filter((name) => !/\.|^(harness|grounds)$/.test(name))
  .join("|");

const otherSubject = (regex: string): Pattern => ({
  regex,
  message: "A drill may not import another subject. Move what both need to drills/grounds.",
});

const labRules = [
  {
    ...forbidImports("lab/**", [onlyTestSupport, noDrills], onlySpawn),
    excludeFiles: ["lab/tests/**"],
  },
  forbidImports("features/*/lab.ts", [noDrills], [fastCheck, ...onlySpawn]),
  ...[1, 2, 3, 4].map((depth) => ({
    ...forbidImports(
      `drills/${"*/".repeat(depth)}*`,
      [
        onlyTestSupport,
        otherSubject(`(^(\\.\\./){${depth}}|/drills/)(${subjects})/|/features/[^/]+/drill(/|$)`),
      ],
      onlySpawn,
    ),
    excludeFiles: ["drills/tests/**"],
  })),
  forbidImports(
    "features/*/{drill.ts,drill/*,drill/*/*}",
    [otherSubject(`/drills/(${subjects})/|(^(\\.\\./)+|/features/)\\w+/drill(/|$)`)],
    [fastCheck, ...onlySpawn],
  ),
];

const errors = (plugin: string, names: string): Record<string, "error"> =>
  Object.fromEntries(
    names
      .trim()
      .split(/\s+/)
      .map((name) => [`${plugin}/${name}`, "error"]),
  );

// With the category `correctness`, these are ESLint's recommended rules and typescript-eslint's presets
// `strictTypeChecked` and `stylisticTypeChecked`.
const generalRules = `
  no-array-constructor no-case-declarations no-empty no-empty-function no-fallthrough no-prototype-builtins
  no-nested-ternary no-regex-spaces no-useless-assignment no-useless-constructor no-var prefer-const prefer-rest-params
  prefer-spread preserve-caught-error`;
const typeScriptRules = `
  adjacent-overload-signatures array-type ban-tslint-comment class-literal-property-style
  consistent-generic-constructors consistent-indexed-object-style consistent-type-assertions
  consistent-type-definitions no-confusing-non-null-assertion no-confusing-void-expression no-deprecated
  no-dynamic-delete no-empty-object-type no-explicit-any no-extraneous-class no-generated-empty-object-type
  no-inferrable-types no-invalid-void-type no-misused-promises no-mixed-enums no-namespace
  no-non-null-asserted-nullish-coalescing no-non-null-assertion no-require-imports
  no-unnecessary-boolean-literal-compare no-unnecessary-condition no-unnecessary-template-expression
  no-unnecessary-type-arguments no-unnecessary-type-assertion no-unnecessary-type-constraint
  no-unnecessary-type-conversion no-unnecessary-type-parameters no-unsafe-argument no-unsafe-assignment
  no-unsafe-call no-unsafe-class-instance-assignment no-unsafe-enum-assignment no-unsafe-enum-comparison
  no-unsafe-function-type no-unsafe-member-access no-unsafe-return non-nullable-type-assertion-style
  only-throw-error prefer-find prefer-for-of prefer-function-type prefer-includes prefer-literal-enum-member
  prefer-nullish-coalescing prefer-optional-chain prefer-promise-reject-errors prefer-reduce-type-parameter
  prefer-regexp-exec prefer-return-this-type prefer-string-starts-ends-with related-getter-setter-pairs
  require-await unified-signatures use-unknown-in-catch-callback-variable`;

export default defineConfig({
  ignorePatterns: ["bin/", "dist/", "/lib/", "node_modules/", "/.tools/", "/.lab/", "/custom/"],
  plugins: ["typescript", "import", "unicorn"],
  options: { typeAware: true },
  categories: { correctness: "error" },
  rules: {
    ...errors("eslint", generalRules),
    "typescript/require-array-sort-compare": "off",
    "unicorn/no-useless-spread": "error",
    "import/no-cycle": ["error", { ignoreTypes: false }],
  },
  overrides: [
    {
      files: ["**/*.{ts,mts}"],
      rules: {
        ...errors("typescript", typeScriptRules),
        "typescript/ban-ts-comment": ["error", { minimumDescriptionLength: 10 }],
        "typescript/restrict-plus-operands": [
          "error",
          {
            allowAny: false,
            allowBoolean: false,
            allowNullish: false,
            allowNumberAndString: false,
            allowRegExp: false,
          },
        ],
        // Numbers are safe in messages. Outputs and other objects are not.
        "typescript/restrict-template-expressions": ["error", { allowNumber: true }],
        "typescript/return-await": ["error", "error-handling-correctness-only"],
      },
    },
    { files: ["**/*.js"], rules: { "typescript/unbound-method": "off" } },
    ...layerRules,
    ...configRules,
    ...componentRules,
    ...cliRules,
    ...featureRules,
    forbidImports("./{index,api}.ts", [
      {
        regex: "^\\./(cli|simulation|lab|drills|tests)(/|$)",
        message: "The program may not import cli, simulation, lab, drills or tests.",
      },
    ]),
    ...labRules,
  ],
});
