import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { readyMadeEntries } from "../../../readyMade/entries";
import { rootFiles, rootsDirectory } from "../../../readyMade/roots";
import { podSpec } from "../../../apps/components/pod";
import { appsIn } from "../../../apps/model/resolved";
import type { AppSettings } from "../../../apps/section";
import { withFilesBeside } from "../../../../config/file/filesBeside";
import { type JsonObject, objectsAt, textAt } from "../../../../base/json";
import { type App, completeAppIn } from "../../../apps/model/apps";
import { privateRoot } from "../../../../tests/support/privateRoot";
import { keycloak, problemsOf, settingsWith, wiki } from "./stacks";

let [ofCluster, ofProvider] = ["", ""];
beforeAll(async () => {
  [ofCluster, ofProvider] = [await privateRoot(), await privateRoot()];
});

const authority = () => ({
  certificates: {
    email: "me@example.org",
    acme: { directory: "https://ca.example.org/acme/directory", ca: ofCluster },
  },
});
const provider = (keys: object) => ({ login: { provider: { ...keycloak.provider, ...keys } } });
const vaultwarden = { use: "vaultwarden", hostname: "vault.example.org" };

const containersOf = (app: App): readonly JsonObject[] =>
  ["initContainers", "containers"].flatMap((key) =>
    objectsAt(podSpec(app) as unknown as JsonObject, key),
  );

const valuesOf = (containers: readonly JsonObject[], name: string): readonly string[] =>
  containers
    .flatMap((one) => objectsAt(one, "env"))
    .filter((one) => one["name"] === name)
    .map((one) => textAt(one, "value"));

const valuesIn = (sections: object, app: object = vaultwarden, name = "ROOTS") =>
  valuesOf(appsIn(settingsWith({ ...sections, apps: [app] })).flatMap(containersOf), name);

it("gives each container of each ready-made application the cluster's roots before it starts", () => {
  const { certificates } = settingsWith(authority());
  for (const use of Object.keys(readyMadeEntries)) {
    const containers = containersOf(
      completeAppIn({ certificates }, { name: use, use } as AppSettings),
    ).filter(({ name }) => name !== "templates");
    expect(valuesOf(containers.slice(0, 1), "ROOTS")).toEqual([ofCluster]);
    const untrusting = containers
      .slice(1)
      .filter(
        (one) =>
          valuesOf([one], "SSL_CERT_FILE").join() !== rootFiles.all ||
          !objectsAt(one, "volumeMounts").some(({ mountPath }) => mountPath === rootsDirectory),
      )
      .map((one) => textAt(one, "name"))
      .filter((name) => !["valkey", "volume-owners", `${use}-setup`].includes(name));
    expect({ use, untrusting }).toEqual({ use, untrusting: [] });
  }
});

it("adds the provider's roots only for a client of the provider, and no root twice", () => {
  const both = { ...authority(), ...provider({ ca: ofProvider }) };
  expect(valuesIn(both)).toEqual([ofCluster + ofProvider]);
  expect(valuesIn(both, { ...vaultwarden, login: false })).toEqual([ofCluster]);
  expect(valuesIn({ ...authority(), login: { hostname: "id.example.org" } })).toEqual([ofCluster]);
});

it("changes no pod with public roots, no own application, and no variable of the owner", () => {
  expect(valuesIn({ login: keycloak })).toEqual([]);
  expect(valuesIn(authority(), wiki)).toEqual([]);
  const app = { ...vaultwarden, env: { SSL_CERT_FILE: "/data/own.pem" } };
  expect([...new Set(valuesIn(authority(), app, "SSL_CERT_FILE"))]).toEqual(["/data/own.pem"]);
});

it("fills a template that replaces the public roots before it mounts that", () => {
  const templates = { "/etc/ssl/certs/ca-certificates.crt": "$(OIDC_CA_PEM)" };
  const apps = [{ ...vaultwarden, templates }];
  const containers = appsIn(settingsWith({ ...provider({ ca: ofProvider }), apps })).flatMap(
    containersOf,
  );
  expect(containers.slice(0, 2)).toMatchObject([
    { name: "templates" },
    { name: "private-roots", volumeMounts: [{}, { name: "pod--filled" }] },
  ]);
});

it("adds the variable of a program that has its own roots", () => {
  const app = { use: "nextcloud", hostname: "files.example.org" };
  expect(valuesIn(authority(), app, "NC_default_certificates_bundle_path")).toContain(
    rootFiles.all,
  );
});

it("reads the provider's roots from a file, and does not print a key in it", () => {
  const directory = mkdtempSync(path.join(tmpdir(), "roots-"));
  const withFile = (text: string) => {
    writeFileSync(path.join(directory, "root.crt"), text);
    return withFilesBeside(directory, provider({ caFile: "root.crt" })).sections;
  };
  try {
    expect(valuesIn(withFile(`\uFEFF${ofProvider.replaceAll("\n", "\r\n")}`))).toEqual([
      ofProvider,
    ]);
    const problems = problemsOf(withFile("-----BEGIN PRIVATE KEY-----\nc2VjcmV0\n"));
    expect(problems).toMatch(/^login.provider.caFile: expected only certificates/);
    expect(problems).not.toContain("c2VjcmV0");
  } finally {
    rmSync(directory, { recursive: true });
  }
});
