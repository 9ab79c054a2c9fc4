import { parseDocument } from "yaml";
import { carriedResources, carriedSettings } from "../../../cli/commands/restore/move/keys";
import {
  moveProblems,
  ownerIdProblems,
  publicNotes,
} from "../../../cli/commands/restore/move/move";
import {
  isReal,
  referenceOf,
  resourceNameOf,
  type Resource,
} from "../../../cli/stack/state/resources";
import { root } from "../../../base/root";
import type { Settings } from "../../../config/sections/settings";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { features } from "../../../platform/features";
import { exampleText } from "../../support/examples";
import { newSealingPair } from "../../support/sealingPairs";
import { recordedState } from "./recorded";

const backup = { bucket: "backups", endpoint: "https://s3.example.net" };

function stackOf(name: string, sections: object = {}): Settings {
  const file = parseDocument(exampleText("hybrid"));
  for (const [key, value] of Object.entries({ cluster: { name }, backup, ...sections }))
    file.setIn(["config", `hybrid:${key}`], value);
  return parseSettings(file.toString(), name, () => undefined, root, features);
}

const wiki = (database: unknown): object => ({
  apps: [
    {
      name: "wiki",
      image: "ghcr.io/me/wiki:1.0.0",
      site: "home",
      user: 1_000,
      port: 8080,
      database,
    },
  ],
});

describe("a move", () => {
  it("carries each generated key under its new name, and no authority", () => {
    const carried = carriedResources(
      recordedState,
      { stack: "prod", cluster: "hybrid" },
      { stack: "next", cluster: "big" },
    );
    const isKey = ({ type }: Resource): boolean => type.startsWith("random:");
    const keys = recordedState.deployment.resources.filter(isKey);
    expect(carried.filter(isReal).map((key) => [resourceNameOf(key), key.outputs])).toEqual(
      keys
        .filter(isReal)
        .map((key) => [resourceNameOf(key).replace(/^hybrid/, "big"), key.outputs]),
    );
    const known = carried.flatMap((resource) => [resource.urn, referenceOf(resource)]);
    expect(
      carried
        .flatMap(({ parent, provider }) => [parent, provider])
        .filter((link) => link && !known.includes(link)),
    ).toEqual([]);
    expect(JSON.stringify(carried)).not.toMatch(/urn:pulumi:prod|kubeconfig/);
  });

  it("carries an owner's RandomId, and not that of a machine", () => {
    const type = "random:index/randomId:RandomId";
    const resources = [`hybrid:cluster:TalosNode$${type}::old-home-0`, `${type}::own`].map(
      (end) => ({ type, urn: `urn:pulumi:old::hybrid::${end}`, custom: true }),
    );
    const state = { ...recordedState, deployment: { ...recordedState.deployment, resources } };
    const names = { stack: "old", cluster: "old" };
    expect(carriedResources(state, names, names).map(resourceNameOf)).toEqual(["own"]);
  });

  it("replaces the sealing key, adds missing secrets, and copies no token of a vendor", () => {
    const settings = stackOf("old");
    const secrets = {
      sealingPrivateKey: "old",
      "apps:a": "old",
      "apps:b": "old",
      hcloudToken: "old",
    };
    const edits = carriedSettings(
      { settings, secrets },
      { settings, secrets: { sealingPrivateKey: "new", "apps:b": "new" } },
    );
    expect(edits).toEqual({ changes: [], secrets: { sealingPrivateKey: "old", "apps:a": "old" } });
  });

  it("keeps the sealing key of the new stack as a former key, also in a repeated move", async () => {
    const settings = stackOf("old");
    const [old, fresh] = await Promise.all([newSealingPair(), newSealingPair()]);
    const from = {
      settings,
      secrets: { sealingCertificate: old.certificate, sealingPrivateKey: old.key },
    };
    const to = {
      settings,
      secrets: { sealingCertificate: fresh.certificate, sealingPrivateKey: fresh.key },
    };
    const { secrets } = carriedSettings(from, to);
    expect(secrets).toEqual({
      sealingCertificate: old.certificate,
      sealingPrivateKey: fresh.key + old.key,
    });
    expect(carriedSettings(from, { settings, secrets }).secrets).toEqual({});
  });

  it("accepts a prefix that only starts like the old one", () => {
    expect(
      moveProblems(stackOf("old", wiki("postgres")), stackOf("older", wiki("postgres"))),
    ).toEqual([]);
  });

  it.each([
    ["hybrid:backup.prefix", {}, { backup: { ...backup, prefix: "old" } }],
    ["hybrid:appBackups.prefix", { appBackups: { ...backup } }, { appBackups: { ...backup } }],
    [
      "hybrid:cluster.name",
      {},
      { cluster: { name: "old" }, backup: { ...backup, prefix: "other" } },
    ],
    ["remove 'site'", wiki("postgres"), wiki({ site: "home" })],
    ["set it to false", wiki(false), wiki("postgres")],
    ["hybrid:vault.unseal.by", {}, { vault: { unseal: { by: "shamir" } } }],
  ])("refuses with %s", (text, from, to) => {
    expect(moveProblems(stackOf("old", from), stackOf("new", to))).toEqual([
      expect.stringContaining(text),
    ]);
  });
});

it.each([
  [1, "example.org", "copied"],
  [0, "example.net", "copied"],
  [0, "example.org", undefined],
])("a move has %i problems with the zone %s and the owner ID %s", (count, zone, ownerId) => {
  const at = (name: string, id?: string) => ({
    dns: { provider: { name: "cloudflare", zones: [name], ...(id && { ownerId: id }) } },
  });
  const [from, to] = [
    stackOf("old", at("example.org", "copied")),
    stackOf("new", at(zone, ownerId)),
  ];
  expect(ownerIdProblems(from, to, [])).toHaveLength(count);
});

it("lists what a move from home to a cluster with a VPS publishes", () => {
  const apps = [
    {
      name: "git",
      image: "git:1.0.0",
      site: "home",
      port: 80,
      hostname: "git.example.org",
      ports: [{ port: 22, publish: true }],
    },
    { use: "jellyfin", access: "home", ports: [{ port: 8096, publish: true }] },
  ];
  const home = parseSettings(exampleText("one-vm"), "old", () => undefined, root, features);
  const withVps = stackOf("new", { apps });
  expect(publicNotes(home, withVps)[0]).toMatch(
    /public: www.example.org, git.example.org, port 22\/tcp\.$/,
  );
  expect([...publicNotes(withVps, withVps), ...publicNotes(home, home)]).toEqual([]);
});
