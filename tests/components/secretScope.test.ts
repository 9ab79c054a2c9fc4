import { createHash } from "node:crypto";
import { parseDocument, type YAMLSeq } from "yaml";
import { type JsonObject, objectAt, templateText, textAt } from "../../base/json";
import { features } from "../../platform/features";
import { configOf, dummySetting, dummyStackFile } from "../../simulation/engine/dummyStack";
import { completeNames, completeText } from "../support/examples";
import { stackMocks } from "../support/featureExamples";
import { unwrapSecret } from "../support/record";
import { recordProgram } from "../support/recordProgram";

/* Whoever may edit an application or a tenant reads the Secrets of its namespace. */

const mailer = { image: "a:1", site: "home", smtp: true, user: 1000, memoryMiB: 16 };

function withMail(text: string): string {
  const file = parseDocument(text);
  const relay = { host: "smtp.example.net", username: "cluster", from: "cluster@example.org" };
  file.setIn(["config", "hybrid:smtp"], file.createNode(relay));
  const apps = file.getIn(["config", "hybrid:apps"]) as YAMLSeq;
  apps.add(file.createNode({ ...mailer, name: "mailer" }));
  const secrets = { SMTP_PASSWORD: { generate: 16 } };
  apps.add(file.createNode({ ...mailer, name: "own-account", secrets }));
  return file.toString();
}

/** Runs the program with another value for each secret. */
async function render(text: string) {
  const secrets = new Map<string, string>();
  const own = (name: string): string => {
    const value = createHash("sha1").update(name).digest("hex");
    secrets.set(name, value);
    return value;
  };
  const entries = Object.entries(configOf(dummyStackFile(text, undefined, features)));
  const given = entries.flatMap(([key, value]) =>
    typeof value === "string" ? [[key, value] as const] : [],
  );
  for (const [key, value] of given) secrets.set(key, value === dummySetting ? own(key) : value);
  const config = entries.map(
    ([key, value]) => [key, secrets.get(key) ?? templateText(value)] as const,
  );
  const { call, outputs } = await stackMocks();
  const { requests } = await recordProgram(Object.fromEntries(config), [...secrets.keys()], {
    ...(call && { call }),
    outputs: (args) => ({
      ...outputs?.(args),
      ...(args.type.startsWith("random:") && { result: own(args.name), base64: own(args.name) }),
    }),
  });
  const objects = requests
    .filter(({ custom, type }) => custom && type.startsWith("kubernetes:"))
    .map(({ properties, options }) => ({
      object: JSON.parse(JSON.stringify(properties), unwrapSecret) as JsonObject,
      isOfApp: options?.parent.startsWith("hybrid:app:App::") === true,
    }));
  return { secrets, objects };
}

describe.each(completeNames)("in the complete example %s", (example) => {
  /** For each secret, the namespaces of applications and tenants that have it. */
  const places = new Map<string, readonly string[]>();
  let mailers: readonly string[];

  beforeAll(async () => {
    const { secrets, objects } = await render(withMail(completeText(example)));
    const namespaceOf = (object: JsonObject): string => textAt(object, "metadata", "namespace");
    const ofApps = new Set(
      objects.flatMap(({ object, isOfApp }) => (isOfApp ? namespaceOf(object) : [])),
    );
    const texts = objects
      .map(({ object }) => [namespaceOf(object), JSON.stringify(object)] as const)
      .filter(
        ([namespace]) =>
          namespace !== "" && (ofApps.has(namespace) || namespace.startsWith("tenant-")),
      );
    const having = (text: string): readonly string[] =>
      [
        ...new Set(texts.filter(([, json]) => json.includes(text)).map(([namespace]) => namespace)),
      ].sort();
    for (const { object } of objects.filter((one) => namespaceOf(one.object) === "hybrid-backup")) {
      const data = objectAt(object, "stringData");
      for (const key of Object.keys(data)) secrets.set(`hybrid-backup/${key}`, textAt(data, key));
    }
    for (const [name, value] of secrets)
      places.set(name, having(JSON.stringify(value).slice(1, -1)));
    mailers = having('"secretKeyRef":{"key":"password","name":"smtp-credentials"}');
  });

  it("no application or tenant has a secret of the cluster", () => {
    const ofCluster = [...places].filter(
      ([name]) => /^hybrid:|^hybrid-backup\/|-auth-/.test(name) && name !== "hybrid:smtpPassword",
    );
    expect(ofCluster.map(([name]) => name)).toEqual(
      expect.arrayContaining(["hybrid:backupSecretKey", "hybrid-backup/key"]),
    );
    expect(ofCluster.filter(([, namespaces]) => namespaces.length > 0)).toEqual([]);
  });

  it("only the applications whose pods read the password of the relay have it", () => {
    expect(places.get("hybrid:smtpPassword")).toEqual(mailers);
    expect(mailers).toContain("mailer");
    expect(mailers).not.toContain("own-account");
  });

  it("a secret that a feature generates reaches one application at most", () => {
    const generated = [...places].filter(([name]) => !/^hybrid:|^apps:|^\w+-app-/.test(name));
    expect(generated.filter(([, namespaces]) => namespaces.length === 1)).not.toEqual([]);
    expect(generated.filter(([, namespaces]) => namespaces.length > 1)).toEqual([]);
  });
});
