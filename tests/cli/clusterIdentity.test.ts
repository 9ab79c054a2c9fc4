import { stacksWithCluster } from "../../cli/stack/selectStack";
import { ApiError } from "../../components/shared/kubernetes/connection";
import { authorityConfigMap, clusterMarkPath, originOf } from "../../config/names/clusterMark";
import { packageDirectory } from "../../base/root";
import { closeFakes, FakeCluster, fakeProject } from "../support/fakeCluster";
import { fakeContext, fakeMachine } from "../support/runHybrid";

const stackFile = (cluster: string, nodes: readonly string[], salt = "v1:own"): string =>
  `encryptionsalt: ${salt}\nconfig:\n  hybrid:cluster: { name: ${cluster} }\n  hybrid:nodes: ${JSON.stringify(nodes.map((name) => ({ name })))}\n`;

/** What a command may do in the cluster that it finds: `writes`, `reads`, or the refusal. */
async function outcome(files: Readonly<Record<string, string>>, given = "", stack = "main") {
  process.env["KUBECONFIG"] = given;
  const machine = fakeMachine();
  const { cluster } = fakeContext({ directory: fakeProject(files), stack }, machine);
  try {
    await cluster.list("/api/v1/pods");
  } catch (error) {
    return { may: "nothing", text: (error as Error).message };
  }
  return cluster.create("/api/v1/namespaces", { metadata: { generateName: "a-" } }).then(
    () => ({ may: "write", text: machine.printed.stderr }),
    (error: unknown) => ({ may: "read", text: (error as Error).message }),
  );
}

const refused = (text: string) => ({
  may: "nothing",
  text: expect.stringContaining(text) as string,
});

afterEach(() => {
  delete process.env["KUBECONFIG"];
  closeFakes();
});

describe("with the stack's credentials in keys/", () => {
  let [main, larger] = [] as unknown as [FakeCluster, FakeCluster];
  let files: Readonly<Record<string, string>>;
  beforeEach(async () => {
    [main, larger] = [await FakeCluster.start(), await FakeCluster.start({ stack: "larger" })];
    files = {
      "keys/main.kubeconfig": main.kubeconfig,
      "keys/larger.kubeconfig": larger.kubeconfig,
      kubeconfig: larger.kubeconfig,
    };
  });

  it("uses each stack's own cluster, whatever the file kubeconfig has", async () => {
    expect((await outcome(files)).text).toContain("using the cluster of the stack main at");
    expect([main.changes.length, larger.requests]).toEqual([1, []]);
    expect((await outcome(files, "", "larger")).may).toBe("write");
    expect([main.changes.length, larger.changes.length]).toEqual([1, 1]);
  });

  it("refuses a KUBECONFIG of the other stack, although the nodes have the same names", async () => {
    expect(await outcome(files, "kubeconfig")).toEqual({
      may: "nothing",
      text: "kubeconfig: expected the cluster of the stack main, got that of the stack larger. Fix: unset KUBECONFIG, or use --stack larger",
    });
  });

  it.each(["main", null])("refuses another authority with the mark %s", async (stack) => {
    const { kubeconfig } = await FakeCluster.start({ stack });
    expect(await outcome({ ...files, kubeconfig }, "kubeconfig")).toEqual(
      refused("If the cluster was built anew: hybrid credentials --stack main"),
    );
  });

  it("accepts a proxy with its own certificate if the cluster behind it has the authority", async () => {
    const proxy = await FakeCluster.start();
    proxy.set(`/api/v1/namespaces/kube-public/configmaps/${authorityConfigMap}`, {
      data: { "ca.crt": atob(main.secrets.certs.k8s.cert) },
    });
    expect((await outcome({ ...files, proxy: proxy.kubeconfig }, "proxy")).may).toBe("write");
  });

  it("takes no authority as proven that TLS does not check", async () => {
    const [own = "", other = ""] = [main, larger].map((one) => one.controlPlanes[0]?.address);
    const unchecked = main.kubeconfig.replace(
      `server: https://${own}:6443`,
      `server: https://${other}:6443\n      insecure-skip-tls-verify: true`,
    );
    expect(await outcome({ ...files, unchecked }, "unchecked")).toEqual(refused("stack larger"));
  });
});

describe("with only a kubeconfig", () => {
  const own = stackFile("hybrid", ["a"]);

  it.each([
    ["main", "v1:own", { may: "write" }],
    ["larger", "v1:own", refused("got that of the stack larger")],
    ["main", "v1:other", refused("got that of another project")],
  ])("compares the mark of %s with the salt %s", async (stack, salt, expected) => {
    const fake = await FakeCluster.start({ stack, controlPlanes: ["a"] });
    fake.set(clusterMarkPath, { data: { origin: originOf(stackFile("hybrid", [], salt)) } });
    const files = { "Pulumi.main.yaml": own, kubeconfig: fake.kubeconfig };
    expect(await outcome(files)).toMatchObject(expected);
  });

  // The contexts of the kubeconfig are named after the cluster `hybrid`, whose nodes are a and b.
  it.each([
    ["all nodes are equal", stackFile("hybrid", ["a", "b"]), "", "write"],
    ["the context names another cluster", stackFile("other", ["a", "b"]), "", "read"],
    ["the file has a further node", stackFile("hybrid", ["a", "b", "c"]), "", "read"],
    ["the cluster has a further node", stackFile("hybrid", ["a"]), "", "read"],
    ["each has a node that the other lacks", stackFile("hybrid", ["a", "c"]), "", "read"],
    ["no node is equal", stackFile("hybrid", ["c"]), "", "nothing"],
    ["only one node is equal", stackFile("small", ["a"]), "", "read"],
    [
      "another stack has all",
      stackFile("hybrid", ["a"]),
      stackFile("hybrid", ["a", "b"]),
      "nothing",
    ],
    [
      "the name is another stack's",
      stackFile("x", ["a", "b"]),
      stackFile("hybrid", ["a", "b"]),
      "nothing",
    ],
    [
      "two stacks are alike",
      stackFile("hybrid", ["a", "b"]),
      stackFile("hybrid", ["a", "b"]),
      "read",
    ],
    ["another stack file is broken", stackFile("hybrid", ["a", "b"]), "config: [", "write"],
  ])("compares the nodes of a cluster without a mark: %s", async (_, main, other, may) => {
    const { kubeconfig } = await FakeCluster.start({ stack: null, controlPlanes: ["a", "b"] });
    const files = { "Pulumi.main.yaml": main, ...(other && { "Pulumi.other.yaml": other }) };
    expect((await outcome({ ...files, kubeconfig })).may).toBe(may);
  });

  it("goes by the nodes alone if the owner has renamed the context", async () => {
    const fake = await FakeCluster.start({ stack: null, controlPlanes: ["a"] });
    const kubeconfig = fake.kubeconfig.replaceAll("hybrid-a", "home");
    expect((await outcome({ "Pulumi.main.yaml": own, kubeconfig })).may).toBe("write");
  });

  it.each([
    ["hybrid", "write"],
    ["another", "read"],
  ])("goes by the context for a role that may not list nodes: %s", async (cluster, may) => {
    const fake = await FakeCluster.start({ stack: null, controlPlanes: ["a"] });
    fake.answer = ({ path }) => {
      if (/nodes|kube-public/.test(path)) throw new ApiError(403, "Forbidden", "forbidden");
      return undefined;
    };
    const kubeconfig = fake.kubeconfig.replaceAll("hybrid-", "hybrid-login-");
    const files = { "Pulumi.main.yaml": stackFile(cluster, ["a"]), kubeconfig };
    expect((await outcome(files)).may).toBe(may);
  });

  it("takes no sample stack of a clone for the owner's", () => {
    expect(stacksWithCluster(packageDirectory)).toEqual([]);
  });

  it("names the cluster by its mark without a stack file, and asks for a stack among several", async () => {
    const { kubeconfig } = await FakeCluster.start({ stack: "larger" });
    expect((await outcome({ kubeconfig }, "", "")).text).toContain("of the stack larger at");
    const stacks = { "Pulumi.main.yaml": own, "Pulumi.larger.yaml": own };
    expect(await outcome({ ...stacks, kubeconfig }, "", "")).toEqual({
      may: "read",
      text: "--stack: missing, and no stack is selected. Fix: --stack <name>, with one of larger, main",
    });
  });
});
