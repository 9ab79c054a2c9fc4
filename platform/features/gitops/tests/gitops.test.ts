import { createPrivateKey } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { DerivedKeys } from "../../../../components/shared/keys/derivedKeys";
import type { Plan } from "../../../../config/model/plans/plan";
import { isKept } from "../../../../config/model/plans/planObjects";
import { privateRoot } from "../../../../tests/support/privateRoot";
import { record } from "../../../../tests/support/record";
import { settings } from "../../../../tests/support/settings";
import { checkGitops } from "../check";
import component from "../component";
import { deployKeyOf } from "../deployKey";
import { planGitops } from "../plan";
import { knownHosts } from "../repository";
import { type Gitops, gitopsSchema } from "../schema";

/** The first test vector of RFC 8032. */
const seed = Buffer.from(
  "9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60",
  "hex",
).toString("base64");
const key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAINdamAGCsQq31Uv+08lkBzoO4XLz2qYjJa8CGmj3B1Ea";
const https = "https://git.example.org/me/cluster.git";
const ssh = "git@git.example.org:me/cluster.git";

const section = (input: object): Gitops => gitopsSchema.parse({ url: https, ...input });
const planOf = (input: object, core = settings()): Plan => planGitops(section(input), core);
const objectOf = ({ prerequisites = [], objects = [] }: Plan, kind: string) =>
  [...prerequisites, ...objects].find((one) => one.kind === kind);
const problemsOf = (input: object): string =>
  checkGitops(section(input), settings())
    .map(({ path, message, fix }) => `${path}: ${message}. Fix: ${fix}`)
    .join("\n");

describe("the repository", () => {
  it.each([
    [` ${https}\n`, https],
    ["HTTPS://Git.Example.org:8443/Me/x", "https://git.example.org:8443/Me/x"],
    [ssh, "ssh://git@git.example.org/me/cluster.git"],
    ["git@192.0.2.9:/srv/x.git", "ssh://git@192.0.2.9/srv/x.git"],
    ["ssh://git@git.example.org:2222/x.git", "ssh://git@git.example.org:2222/x.git"],
  ])("accepts %j", (url, expected) => {
    const isSsh = expected.startsWith("ssh");
    expect(problemsOf({ url, ...(isSsh && { hostKey: key }) })).toBe("");
    const spec = objectOf(planOf({ url }), "GitRepository")?.["spec"];
    expect(spec).toMatchObject({ url: expected });
    expect(Object.hasOwn(spec as object, "secretRef")).toBe(isSsh);
  });

  it.each([
    "https://me:s3cret@git.example.org/x.git",
    "https://s3cret@git.example.org/x.git",
    "https://git.example.org/x.git?token=s3cret",
    "https://me:s3cret/#@git.example.org/x.git",
    "https://me:12/s3cret@git.example.org/x.git",
    "http://me:s3cret@git.example.org/x.git",
    "ssh://git:s3cret@git.example.org/x.git",
    "me:s3cret@git.example.org:x.git",
    "git clone https://s3cret@git.example.org/x.git",
  ])("refuses %s, and does not print it", (url) => {
    expect(problemsOf({ url })).toMatch(/^gitops\.url: /);
    expect(problemsOf({ url })).not.toContain("s3cret");
  });

  it.each(["http://git.example.org/x.git", "git.example.org/x", "https://git.example.org", ""])(
    "refuses %j with the accepted forms",
    (url) => {
      expect(problemsOf({ url })).toContain(`'git@host:owner/repo.git', got "${url}"`);
    },
  );

  it.each(["ssh://git@git.example.org:me/x.git", "git@git.example.org/me/x.git"])(
    "refuses the mixed form %s, and prints it",
    (url) => {
      expect(problemsOf({ url })).toContain(`got "${url}"`);
    },
  );

  it.each([
    ["me/x/tree/main/cluster", "me/x"],
    ["me/x/src/branch/main", "me/x"],
    ["me/group/x/-/tree/main?ref_type=heads", "me/group/x"],
  ])("answers the web page %s with its repository", (page, repository) => {
    const url = `https://git.example.org/${repository}.git`;
    expect(problemsOf({ url: `https://git.example.org/${page}` })).toContain(`set url to ${url},`);
    expect(problemsOf({ url })).toBe("");
  });

  it("accepts a repository in a group that is named like a web page", () => {
    expect(problemsOf({ url: "https://git.example.org/me/group/tree/x.git" })).toBe("");
  });

  it("refuses a token in the user name, and does not print it", () => {
    expect(problemsOf({ username: "me:s3cret" })).toMatch(/^gitops\.username: .*gitopsToken/);
    expect(problemsOf({ username: "me:s3cret" })).not.toContain("s3cret");
  });

  it("refuses the key of the other protocol", () => {
    expect(problemsOf({ hostKey: key })).toContain("rm --path hybrid:gitops.hostKey");
    expect(problemsOf({ url: ssh, hostKey: key, username: "me" })).toContain("gitops.username");
  });

  it.each(["cluster/a", "./cluster/a/", "/cluster//a", " cluster/a\n"])(
    "reads the path %s",
    (path) => {
      expect(objectOf(planOf({ path }), "Kustomization")).toMatchObject({
        spec: { path: "./cluster/a" },
      });
    },
  );

  it.each([
    { path: "../x" },
    { path: "a/kustomization.yaml" },
    { branch: "refs/tags/v1" },
    { branch: "a b" },
    { branch: "a..b" },
    { branch: "" },
  ])("refuses %j", (input) => {
    expect(() => section(input)).toThrow(/such as/);
  });

  it("reads a full reference as its branch", () => {
    expect(section({ branch: "refs/heads/release/1.x" }).branch).toBe("release/1.x");
  });

  it("refuses a Kubernetes on which the chart fails", () => {
    const on = (kubernetesVersion: string) =>
      checkGitops(section({}), { cluster: { kubernetesVersion } });
    expect(on("v1.32.9")[0]?.message).toContain("v1.33.0 or newer, got v1.32.9");
    expect(on("v1.33.0")).toEqual([]);
  });
});

describe("hostKey", () => {
  const scan = `# git.example.org:22 SSH-2.0-OpenSSH_9.2\ngit.example.org ${key}\n`;

  it.each([
    key,
    scan,
    scan.replaceAll("\n", "\r\n"),
    scan.replaceAll("\n", " "),
    `|1|a=|b= ${key}`,
  ])("pins the key of %j for the host of the URL", (hostKey) => {
    expect(knownHosts(new URL("ssh://git.example.org/x"), hostKey)).toBe(
      `git.example.org ${key}\n`,
    );
  });

  it.each([
    ["ssh://git@Git.example.org:22/x", "git.example.org"],
    ["ssh://git@git.example.org:2222/x", "[git.example.org]:2222"],
  ])("names the server of %s as SSH does", (url, host) => {
    expect(knownHosts(new URL(url), scan)).toBe(`${host} ${key}\n`);
  });

  it.each([undefined, "", "SHA256:fingerprint", key.slice(0, -4), key.replace("ed25519", "rsa")])(
    "answers %j with the command that prints it",
    (hostKey) => {
      expect(problemsOf({ url: "ssh://git@git.example.org:2222/x", hostKey })).toContain(
        "output of: ssh-keyscan -p 2222 git.example.org",
      );
    },
  );
});

describe("the plan", () => {
  it("takes the domain from the section, then from the first zone, and else leaves it undefined", () => {
    const dns = { zones: [{ name: "Example.ORG." }] };
    const data = (input: object, core = settings({ dns })): unknown =>
      objectOf(planOf(input, core), "ConfigMap")?.["data"];
    expect(data({})).toMatchObject({ domain: "example.org", site: "home" });
    expect(data({ domain: "example.net" })).toMatchObject({ domain: "example.net" });
    const production = settings({
      dns: { zones: [] },
      certificates: { environment: "production" },
    });
    expect(data({ site: "vps" }, production)).toEqual({
      site: "vps",
      issuer: "letsencrypt-production",
    });
  });

  it("removes nothing that workloads need when it is switched off, and the guard after Flux", () => {
    const plan = planOf({}, settings({ sharedStorage: { server: "10.2.0.2", path: "/tank" } }));
    expect(objectOf(plan, "Kustomization")).toMatchObject({ spec: { deletionPolicy: "Orphan" } });
    expect(plan.releases?.[0]?.values["crds"]).toEqual({
      annotations: { "helm.sh/resource-policy": "keep" },
    });
    expect(plan.prerequisites?.filter(isKept).map(({ kind }) => kind)).toEqual(
      Array(10).fill("PersistentVolume"),
    );
    expect(plan.prerequisites?.map(({ kind }) => kind)).toContain(
      "ValidatingAdmissionPolicyBinding",
    );
  });
});

describe("the credentials", () => {
  async function created(input: object, core = settings()) {
    let outputs: pulumi.Inputs | undefined;
    const resources = await record(
      (opts) => {
        const parent = new pulumi.ComponentResource("test:index:Parent", "x", {}, opts);
        const secrets = { gitopsToken: pulumi.secret("t0ken\n") };
        const seed = pulumi.secret("seed");
        const keys = new DerivedKeys(seed);
        const context = { name: "x", own: section(input), settings: core, secrets, seed, keys };
        ({ outputs } = component({ requests: [], ...context, opts: { parent, dependsOn: [] } }));
      },
      { outputs: ({ type }) => (type.startsWith("random:") ? { base64: seed } : {}) },
    );
    const secret = resources.find(({ type }) => type.endsWith(":Secret"));
    return { outputs, data: secret?.inputs["stringData"] };
  }
  const asSecret = (value: object): object => ({
    [pulumi.runtime.specialSigKey]: pulumi.runtime.specialSecretSig,
    value,
  });

  it("are none for a public repository", async () => {
    expect(await created({})).toEqual({});
  });

  it("are a secret user and token for HTTPS", async () => {
    const { data } = await created({ username: "me" });
    expect(data).toEqual(asSecret({ username: "me", password: "t0ken" }));
  });

  it("have the private root only for a host name of the cluster", async () => {
    const ca = await privateRoot();
    const core = settings({ certificates: { acme: { directory: "https://ca.example.org/", ca } } });
    const own = { url: "https://www.example.org/me/cluster.git" };
    expect((await created(own, core)).data).toEqual(asSecret({ "ca.crt": ca }));
    expect(objectOf(planOf(own, core), "GitRepository")).toHaveProperty("spec.secretRef");
    expect(await created({}, core)).toEqual({});
  });

  it("are a secret key for SSH, whose public half is an output in clear", async () => {
    const { data, outputs } = await created({ url: ssh, hostKey: key });
    const identity = deployKeyOf(seed).privateKey;
    expect(createPrivateKey(identity).export({ format: "jwk" }).d).toBe(
      Buffer.from(seed, "base64").toString("base64url"),
    );
    expect(data).toEqual(asSecret({ identity, known_hosts: `git.example.org ${key}\n` }));
    const deployKey = outputs?.["deployKey"] as pulumi.Output<string>;
    expect(await pulumi.isSecret(deployKey)).toBe(false);
    expect(await new Promise((resolve) => deployKey.apply(resolve))).toBe(key);
  });
});
