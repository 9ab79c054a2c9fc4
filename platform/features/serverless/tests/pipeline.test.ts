import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { parse } from "yaml";
import { type Json, valueAt } from "../../../../base/json";
import { runSync } from "../../../../base/processes";
import { root } from "../../../../base/root";

/* The job `deploy` of the CI template, with a release whose `kn` prints its arguments. */

const template = readFileSync(
  path.join(root, "docs", "pulumi", "ci", "gitlab-tenant-knative.yml"),
  "utf8",
);
const script = (valueAt(parse(template) as Json, "deploy", "script") as string[]).join("\n");
const kn = '#!/bin/sh\necho "kn $*"\n';
const release = mkdtempSync(path.join(tmpdir(), "kn-release-"));

afterAll(() => {
  rmSync(release, { recursive: true });
});

function deploy(published: string, variables: Record<string, string> = {}) {
  const program = `kn-linux-${process.arch === "x64" ? "amd64" : process.arch}`;
  const sum = createHash("sha256").update(kn).digest("hex");
  writeFileSync(path.join(release, program), published);
  writeFileSync(path.join(release, "checksums.txt"), `${sum}  ${program}\n`);
  const env = {
    PATH: process.env["PATH"],
    TMPDIR: release,
    KN_RELEASE: pathToFileURL(release).href,
    SERVICE: "My_Site",
    IMAGE: "registry.example.org/alice/site:3f2a9c1",
    PULL_SECRET: "registry-7",
    ...variables,
  };
  return runSync("sh", ["-ec", script], { env });
}

it("applies the image of the commit under a valid name, with the pull secret", () => {
  const { stdout } = deploy(kn, { CI_DEPLOY_PASSWORD: "token", KN_FLAGS: "--label owner=alice" });
  expect(stdout).toContain(
    "kn service apply my-site --image registry.example.org/alice/site:3f2a9c1 --pull-secret registry-7 --label owner=alice\n",
  );
});

it("does not run a download with another checksum", () => {
  const { code, stdout } = deploy(`${kn}# changed\n`);
  expect([code === 0, stdout.includes("kn service")]).toEqual([false, false]);
});
