"use strict";
const { createHash } = require("crypto");
const { copyFileSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } = require("fs");
const path = require("path");

/*
 * `node chart.js <source directory> <version> <chart directory>` makes a Helm chart of the standard
 * channel of the Gateway API. Upstream publishes plain manifests only, and no checksum of its sources:
 * the manifests must be those of `manifests.sha256`.
 */

const [sourceDirectory, version, chartDirectory] = process.argv.slice(2);
const source = path.join(sourceDirectory, "config", "crd", "standard");
const templates = path.join(chartDirectory, "templates");

/** Makes Helm keep a CRD when the release is removed. Deleting a CRD deletes all its objects. */
function kept(manifest, file) {
  if (!/^kind: CustomResourceDefinition$/m.test(manifest)) return manifest;
  const annotated = manifest.replace(
    /^ {2}annotations:$/m,
    "$&\n    helm.sh/resource-policy: keep",
  );
  if (annotated === manifest) throw new Error(`${file}: no annotations to add to`);
  return annotated;
}

/** Escapes braces in descriptions, which Helm would read as a template. */
const literal = (manifest) => manifest.replaceAll("{{", '{{ "{{" }}');

rmSync(chartDirectory, { recursive: true, force: true });
mkdirSync(templates, { recursive: true });
const files = readdirSync(source).filter((file) => file.endsWith(".yaml"));
if (files.length === 0) throw new Error(`${source}: no manifests`);
const digest = createHash("sha256");
for (const file of files.sort()) digest.update(readFileSync(path.join(source, file)));
const [found, pinned] = [
  digest.digest("hex"),
  readFileSync(path.join(__dirname, "manifests.sha256"), "utf8").trim(),
];
if (found !== pinned) {
  console.error(
    `Gateway API ${version}: the SHA-256 of its manifests is not the pinned one, got ${found}, expected ${pinned}. ` +
      "Fix: after a change of version, write the new checksum to tools/go/gateway-api/manifests.sha256",
  );
  process.exit(1);
}
for (const file of files) {
  const manifest = readFileSync(path.join(source, file), "utf8");
  writeFileSync(path.join(templates, file), literal(kept(manifest, file)));
}
copyFileSync(path.join(sourceDirectory, "LICENSE"), path.join(chartDirectory, "LICENSE"));
const chart = {
  apiVersion: "v2",
  name: "gateway-api-crds",
  version,
  appVersion: version,
  description: "Definitions of the Gateway API, standard channel.",
};
// JSON is YAML. Written last: the chart is complete when this file exists.
writeFileSync(path.join(chartDirectory, "Chart.yaml"), `${JSON.stringify(chart, null, 2)}\n`);
