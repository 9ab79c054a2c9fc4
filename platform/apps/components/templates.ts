import type * as k8s from "@pulumi/kubernetes";
import { images } from "../../../catalog/images";
import { shellQuote } from "../../../base/shell";
import { templatesName, fileKey } from "../model/names";
import type { App } from "../model/apps";
import {
  type TemplatePart,
  templateParts,
  visibleVariables,
  withReferenced,
} from "../model/variables";
import { containerSecurity, environment, memory } from "./container";
import { filledVolume, podVolume } from "./mounts";

/* The program never sees the secrets of Vault, so the pod fills in the templates before its first container starts. */

export const templateScriptKey = "fill.sh";
const scriptVolume = podVolume(templatesName);

/** Prints its argument as the inside of a JSON string. The final dot keeps line ends at the end of the value. */
const jsonFunction = String.raw`json() {
  printf '%s.' "$1" | awk '
    BEGIN {
      for (code = 1; code < 32; code++) escaped[sprintf("%c", code)] = sprintf("\\u%04x", code)
      escaped["\""] = "\\\""
      escaped["\\"] = "\\\\"
    }
    { text = text (NR > 1 ? "\n" : "") $0 }
    END {
      for (at = 1; at < length(text); at++) {
        character = substr(text, at, 1)
        printf "%s", (character in escaped ? escaped[character] : character)
      }
    }'
}`;

/** `printf` is part of the shell, so no secret becomes the argument of a process. */
const print = (part: TemplatePart): string =>
  typeof part === "string"
    ? `printf %s ${shellQuote(part)}`
    : `${part.isJson ? "json" : "printf %s"} "$${part.name}"`;

const partsByPath = (app: App) =>
  Object.entries(app.templates ?? {}).map(
    ([path, text]) => [path, templateParts(text, visibleVariables(app))] as const,
  );

/** The script that writes all templates into the current directory; undefined without templates. */
export function templateScript(app: App): string | undefined {
  const files = partsByPath(app).map(([path, parts]) =>
    ["{", ":", ...parts.map(print), `} >${shellQuote(fileKey(path))}`].join("\n"),
  );
  return files.length === 0 ? undefined : ["set -eu", jsonFunction, ...files, ""].join("\n");
}

/** The container that runs the script, and its volumes. */
export function templateStep(app: App): {
  readonly containers: k8s.types.input.core.v1.Container[];
  readonly volumes: k8s.types.input.core.v1.Volume[];
} {
  const files = partsByPath(app);
  if (files.length === 0) return { containers: [], volumes: [] };
  const referenced = files
    .flatMap(([, parts]) => parts)
    .flatMap((part) => (typeof part === "string" ? [] : part.name));
  const container = {
    name: templatesName,
    image: images.busybox,
    command: ["/bin/sh", `/templates/${templateScriptKey}`],
    workingDir: "/filled",
    env: environment(withReferenced(referenced, visibleVariables(app))),
    resources: memory(16, 64),
    securityContext: containerSecurity({ podSecurity: "restricted" }, { user: 65_534 }),
    volumeMounts: [
      { name: scriptVolume, mountPath: "/templates", readOnly: true },
      { name: filledVolume, mountPath: "/filled" },
    ],
  };
  const volumes = [
    { name: scriptVolume, configMap: { name: templatesName } },
    { name: filledVolume, emptyDir: { medium: "Memory", sizeLimit: "16Mi" } },
  ];
  return { containers: [container], volumes };
}
