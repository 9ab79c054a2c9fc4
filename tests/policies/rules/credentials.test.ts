import { credentialsAreNotLiterals } from "../../../policies/rules/secrets/credentialsAreNotLiterals";
import { externalSecretsAreRefreshedAsAgreed } from "../../../policies/rules/secrets/externalSecretsAreRefreshedAsAgreed";
import { type Subject, unknown } from "../../support/violationsOf";
import { describeRule } from "../ruleTable";
import { deployment, manifest, release } from "../subjects";

const configMap = (data: unknown) => manifest("core/v1:ConfigMap", "app", { data });
const variable = (fields: object) =>
  deployment("web", { containers: [{ name: "c", env: [{ name: "DB_PASSWORD", ...fields }] }] });
const has = (subject: string, place: string): string =>
  `${subject}: has a credential in ${place}, expected a reference to a Secret`;
const pem = "-----BEGIN EC PRIVATE KEY-----\nabc\n-----END EC PRIVATE KEY-----";
const component = (inputs: Readonly<Record<string, unknown>>): Subject => ({
  type: "hybrid:secrets:Vault",
  name: "vault",
  inputs,
});

describeRule(credentialsAreNotLiterals, {
  accepts: [
    {
      of: "references",
      resources: [variable({ valueFrom: { secretKeyRef: { name: "db", key: "password" } } })],
    },
    { of: "an empty variable", resources: [variable({ value: "" })] },
    {
      of: "settings whose names are near",
      resources: [
        configMap({
          "role.json": '{"token_policies":["a"],"token_ttl":900,"secretKey":"db"}',
          "run.sh": 'VAULT_TOKEN=$(cat token)\nsed -n \'s/"root_token": "\\(.*\\)"/p\'',
          "litellm.yaml": 'api_key: os.environ/KEY\ntoken: "os.environ/TOKEN"',
          "switches.yaml": '{"claims_in_id_token": true, "a": 1}\nask_password: false',
          "empty.yaml": "password:\nname: a",
          "app.conf": "hash-credentials=yes\n# password=x\npassword=${DB_PASSWORD}",
          tokenPath: "/var/run/token",
        }),
      ],
    },
    {
      of: "code that reads a credential",
      resources: [
        configMap({
          "keys.js": "const apiKey = headers['x-api-key'];\nlet token = '';\nif (apiKey === token)",
        }),
      ],
    },
    {
      of: "names of Secrets in a chart's values",
      resources: [
        release("powerdns-operator", {
          credentials: { existingSecret: "a" },
          existingConfigSecretKey: "config.yaml",
          passwordSecretKeyRef: { name: "a", key: "password" },
        }),
      ],
    },
    {
      of: "a Secret",
      resources: [manifest("core/v1:Secret", "s", { stringData: { password: "x" } })],
    },
  ],
  reports: [
    {
      of: "a password in a ConfigMap",
      resources: [configMap({ password: "x" })],
      findings: [has("ConfigMap 'app'", "data.password")],
    },
    ...["db-password=x", "apiKey: x", 'token = "x"', "gmysql-password=x"].map((line) => ({
      of: `a line ${line}`,
      resources: [configMap({ "app.conf": `name=a\n${line}\n` })],
      findings: [has("ConfigMap 'app'", "data.app.conf")],
    })),
    ...["const apiKey = 'x';", '{"token": "x"}', 'secret_key="x"', `const key = \`${pem}\`;`].map(
      (line) => ({
        of: `code with ${line}`,
        resources: [configMap({ "keys.js": `import fs from 'fs';\n${line}\n` })],
        findings: [has("ConfigMap 'app'", "data.keys.js")],
      }),
    ),
    {
      of: "a private key in a ConfigMap",
      resources: [configMap({ "tls.pem": pem })],
      findings: [has("ConfigMap 'app'", "data.tls.pem")],
    },
    {
      of: "a variable",
      resources: [variable({ value: "x" })],
      findings: [has("Deployment 'apps/web'", "variable DB_PASSWORD of container 'c'")],
    },
    {
      of: "a chart's values, nested and in lists",
      resources: [
        release("proxmox-csi-plugin", {
          config: { clusters: [{ token_secret: "a", api_token: "x" }] },
        }),
      ],
      findings: [has("release 'proxmox-csi-plugin'", "values config.clusters[0].api_token")],
    },
    {
      of: "a component's inputs",
      resources: [component({ unseal: { privateKey: "x" }, note: pem })],
      findings: [
        has("'vault' (hybrid:secrets:Vault)", "unseal.privateKey"),
        has("'vault' (hybrid:secrets:Vault)", "note"),
      ],
    },
  ],
  leavesUnchecked: [
    {
      of: "an unknown text beside a password",
      resources: [configMap({ text: unknown, password: "x" })],
      findings: [has("ConfigMap 'app'", "data.password")],
    },
    {
      of: "an unknown value of a chart",
      resources: [release("vault", { server: { token: unknown } })],
    },
  ],
});

const external = (refreshInterval: unknown, namespace = "apps") =>
  manifest("external-secrets.io/v1:ExternalSecret", "s", { spec: { refreshInterval } }, namespace);
const refresh = (shown: string, expected: string, namespace = "inference"): string =>
  `ExternalSecret '${namespace}/s': refreshInterval is ${shown}, expected ${expected}`;

describeRule(externalSecretsAreRefreshedAsAgreed, {
  accepts: [
    ...["8760h", "1h", "1m", "0", undefined].map((interval) => ({
      of: `interval ${String(interval)}`,
      resources: [external(interval)],
    })),
    ...["1m", "60s", "0h1m0s", "30s"].map((interval) => ({
      of: `${interval} for API keys`,
      resources: [external(interval, "inference")],
    })),
    {
      of: "the configured interval",
      resources: [external("8760h0m0s")],
      config: { secretSeconds: 31_536_000 },
    },
  ],
  reports: [
    ...["8760h", "1h", "", "0"].map((interval) => ({
      of: `API keys with interval '${interval}'`,
      resources: [external(interval, "inference")],
      findings: [refresh(JSON.stringify(interval), "60 seconds at most")],
    })),
    {
      of: "API keys with the default interval",
      resources: [external(undefined, "inference")],
      findings: [refresh("nothing", "60 seconds at most")],
    },
    {
      of: "another interval than the configured one",
      resources: [external("1h")],
      config: { secretSeconds: 31_536_000 },
      findings: [refresh('"1h"', "31536000 seconds", "apps")],
    },
  ],
  leavesUnchecked: [{ of: "an unknown interval", resources: [external(unknown, "inference")] }],
});
