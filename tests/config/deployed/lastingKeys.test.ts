import { bcrypt } from "../../../base/secrets/bcrypt";
import { changedKeyProblems, type KeyValues } from "../../../config/deployed/changes/changedKeys";
import { deriveText } from "../../../base/secrets/derive";
import { keptSecretsIn } from "../../../migrations/state/keptSecrets";
import { parseState } from "../../../base/pulumi/state";
import { recordedText } from "../../support/recordedState";

it("hashes a password as crypt(3) does", () => {
  expect(bcrypt(`${"a".repeat(71)}b`, Buffer.from("0123456789abcdef"))).toBe(
    "$2a$10$KBCwKxOzLha2MUDgW0PjXe0geFrec1F5gdhCPwSfQu3VGIH22QJki",
  );
});

describe("a key of an application", () => {
  const secret = { namespace: "diary", name: "program", key: "KEY" };
  const key = { purpose: "app", name: "diary/KEY", length: 20, secret };
  const of = (number: number, length = 20): string =>
    deriveText("seed", key.purpose, key.name, number, length);
  const other = "o".repeat(20);
  const both = (value: string) => ({ stated: value, live: value });
  const problemsOf = (values: Partial<KeyValues>): string => {
    const none = { kept: undefined, stated: undefined, live: undefined };
    const all = { number: 1, seed: "seed", wasGenerated: true, ...none, ...values };
    return changedKeyProblems(key, all)
      .map(({ message, fix }) => `${message} ${fix}`)
      .join();
  };

  it.each<[string, Partial<KeyValues>]>([
    ["is new", {}],
    ["is unchanged", both(of(1))],
    ["is newer than the state", { live: of(1) }],
    ["is that of an earlier release", { kept: other, seed: undefined, ...both(other) }],
    ["gets a higher number and another length", { number: 2, ...both(of(1, 30)) }],
    ["gets a higher number after an earlier release", { number: 2, kept: other, ...both(other) }],
    ["gets its old number again", both(of(2))],
    ["replaces a stored secret", { ...both(other), wasGenerated: false }],
  ])("is accepted if it %s", (_, values) => {
    expect(problemsOf(values)).toBe("");
  });

  it.each<[string, Partial<KeyValues>, RegExp]>([
    ["the state lacks its earlier value", { live: other, wasGenerated: false }, /would change KEY/],
    ["the state lacks the seed", { seed: undefined, live: of(1) }, /would change KEY/],
    ["the seed was replaced", { seed: "new", ...both(of(1)) }, /would change KEY/],
    ["the seed and the number are new", { seed: "new", number: 2, live: of(1) }, /would change/],
    ["the state has an earlier value too", { kept: other, live: of(1) }, /would change KEY/],
    ["it was rotated after the state", { stated: of(1), live: of(3) }, /'app\/diary\/KEY: 3'/],
    ["its length changes", both(of(1, 30)), /expected the length 30, got 20/],
    ["it returns with another length", { kept: "k".repeat(24) }, /'generate: 24'/],
  ])("is refused if %s", (_, values, message) => {
    expect(problemsOf(values)).toMatch(message);
    expect(problemsOf(values)).not.toContain(values.live ?? values.kept);
  });
});

it("does not take the digest salt of news for a key of the application news-digest", () => {
  const app = "urn:pulumi:main::hybrid::hybrid:app:App";
  const urns = [
    `${app}::c-app-news`,
    `${app}::c-app-news-digest`,
    `${app}$random:index/randomPassword:RandomPassword::c-app-news-digest-salt`,
    `${app}$random:index/randomPassword:RandomPassword::c-app-news-digest-KEY`,
  ];
  const kept = keptSecretsIn(Object.fromEntries(urns.map((urn) => [urn, {}])), "c-auth");
  expect([...kept.keys()]).toEqual(["c-app-news-digest-KEY"]);
});

it("keeps the passwords of 0.3.0 on which data depends, and no others", () => {
  const { resources } = parseState(recordedText("f328bef9", "state.json")).deployment;
  const byUrn = Object.fromEntries(resources.map(({ urn, type }) => [urn, { type }]));
  const kept = [...keptSecretsIn(byUrn, "hybrid-auth").keys()];
  const ofApps = resources
    .filter(({ urn }) => urn.includes("App$random") && !urn.endsWith("-digest-salt"))
    .map(({ urn }) => urn.split("::").at(-1));
  expect(ofApps).toContain("hybrid-app-git-SECRET_KEY");
  const ofLogin = ["token", "secret-key", "first-password"].map((noun) => `hybrid-login-${noun}`);
  expect(kept.toSorted()).toEqual([...ofApps, ...ofLogin, "hybrid-monitoring-admin"].toSorted());
});

it("keeps no password of another cluster's PersistentAuth", () => {
  const auth = "urn:pulumi:s::p::hybrid:secrets:PersistentAuth";
  const password = `${auth}$random:index/randomPassword:RandomPassword`;
  const urns = [
    `${auth}::other-auth`,
    `${password}::other-auth-dns-api-key`,
    `${password}::app-KEY`,
  ];
  const kept = keptSecretsIn(Object.fromEntries(urns.map((urn) => [urn, {}])), "own-auth");
  expect([...kept.keys()]).toEqual(["app-KEY"]);
});
