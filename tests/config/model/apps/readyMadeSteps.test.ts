import { execFileSync } from "node:child_process";
import { readyMadeEntries } from "../../../../platform/readyMade/entries";
import type { EntryFacts, ReadyMade } from "../../../../platform/readyMade/entry";
import { inventree } from "../../../../platform/readyMade/inventree";
import { nextcloud } from "../../../../platform/readyMade/nextcloud";

const settingsOf = (entry: ReadyMade, facts: Partial<EntryFacts> = {}) =>
  entry.settings({
    name: "app",
    hostname: "app.example.org",
    own: {},
    files: [],
    variables: [],
    gatewayNetworks: [],
    database: true,
    login: false,
    smtp: false,
    sharedStorage: false,
    inferenceHostname: undefined,
    hasModelKeys: false,
    homeNetwork: undefined,
    siblings: [],
    ...facts,
  });

it.each([
  [{ installed: false, needsDbUpgrade: false }, ["maintenance:install"]],
  [{ installed: true, needsDbUpgrade: true }, ["upgrade"]],
  [{ installed: true, needsDbUpgrade: false }, []],
])("completes a Nextcloud with the status %j by %j", (status, commands) => {
  const steps = settingsOf(nextcloud)["setup"] as readonly { name: string; script: string }[];
  const step = steps.find(({ name }) => name === "install");
  const php =
    'php() { [ $1 != -d ] || shift 2; if [ "$2" = status ]; then echo "$STATUS"; else echo "$2"; fi; }';
  const output = execFileSync(
    "/bin/sh",
    ["-ec", `${php}\n${step?.script.replaceAll("/var/www", "/nonexistent") ?? ""}`],
    {
      env: { STATUS: JSON.stringify(status), TRUSTED_HOSTNAMES: "app.example.org" },
      encoding: "utf8",
    },
  );
  expect(output.trim().split("\n")).toEqual([...commands, "config:system:set"]);
});

it.each([
  [{ login: true }, true],
  [{ login: false }, false],
  [{ login: true, variables: ["INVENTREE_EMAIL_HOST"] }, false],
  [{ login: true, relay: { security: "tls", hasUser: true, from: "a@example.org" } }, false],
] as const)("discards the mail of an InvenTree with %j: %s", (facts, isDiscarded) => {
  const { env = {} } = settingsOf(inventree, facts);
  expect("INVENTREE_EMAIL_BACKEND" in env).toBe(isDiscarded);
});

it("passes a secret as an option only where Gitea has no other way", () => {
  const option =
    /(?:[a-z-]+ --username \w+ )?(?<!\w)--?[a-z-]+[= ]\\?"?[\w:=]*\$[({]?\w*(?:PASSWORD|SECRET|TOKEN|KEY)\b/g;
  const found = Object.entries<ReadyMade>(readyMadeEntries).flatMap(([name, entry]) =>
    (JSON.stringify(settingsOf(entry, { login: true })).match(option) ?? []).map(
      (text) => `${name} ${text.split(/[= ]/)[0]}`,
    ),
  );
  expect(new Set(found)).toEqual(new Set(["gitea change-password", "gitea --secret"]));
});
