import { App, type ClusterSettings, HybridCluster, setMocks } from "../../api";
import { allSecretKeys } from "../../config/names/coreSecrets";
import { allowancesIn } from "../../config/model/storage/allowanceQuota";
import { exampleInput } from "../support/examples";
import { ProgramGraph } from "../support/programGraph";
import { recordRequests } from "../support/recordProgram";

/* The resources of the allowances. `lab/tests/kubernetes/allowances.test.ts` tests their effect. */

const secrets = Object.fromEntries(allSecretKeys.map((key) => [key, `clear ${key}`]));
const wiki = {
  name: "wiki",
  image: "ghcr.io/me/wiki:1.0.0",
  site: "vps",
  user: 1000,
  volumes: { "/data": 10 },
} as const;
const hetznerVolumes = { wiki: { count: 1, totalGiB: 5 } };

function clusterOf(changes: object, example = "one-vps"): HybridCluster {
  const settings = { ...exampleInput(example), apps: [], ...changes } as unknown as ClusterSettings;
  return new HybridCluster("main", { settings, secrets });
}

const createWiki = ({ settings, kubernetes: provider, platform }: HybridCluster): App =>
  new App("app", { app: wiki, settings }, { provider, dependsOn: [...platform] });

async function graphOf(program: () => unknown): Promise<ProgramGraph> {
  const run = await setMocks();
  const requests = recordRequests();
  await program();
  await run.resources();
  return new ProgramGraph(requests.filter(({ kind }) => kind === "inputs"));
}

const quotaOf = (graph: ProgramGraph) => graph.one("ResourceQuota", "main-allowances-wiki");

const sourcesOf = (graph: ProgramGraph): readonly string[] =>
  allowancesIn(quotaOf(graph).properties).map(({ source, totalGiB }) => `${source} ${totalGiB}`);

it("creates the claim of an application in code after its quota, and that after the policies and the machine config", async () => {
  const graph = await graphOf(() => createWiki(clusterOf({})));
  expect(sourcesOf(graph)).toEqual(["application 10"]);
  expect(graph.dependencyNames(graph.one("PersistentVolumeClaim", "app-data"))).toContain(
    "main-allowances-wiki",
  );
  const policy = graph.one("ValidatingAdmissionPolicy", "main-allowances-hybrid-hetzner-claims");
  expect(graph.dependencyNames(quotaOf(graph))).toContain(policy.name);
  expect(policy.dependsOn.join()).toContain("ConfigurationApply");
});

it("adds a stated allowance to that of an application, in the same quota wherever the application is written", async () => {
  const inCode = await graphOf(() => createWiki(clusterOf({ hetznerVolumes })));
  const listed = await graphOf(() => createWiki(clusterOf({ hetznerVolumes, apps: [wiki] })));
  expect(sourcesOf(inCode)).toEqual(["application 10", "stated 5"]);
  expect(quotaOf(listed).properties).toEqual(quotaOf(inCode).properties);
});

it("gives its allowance to an application that is created after an await", async () => {
  const graph = await graphOf(async () => createWiki(await Promise.resolve(clusterOf({}))));
  expect(sourcesOf(graph)).toEqual(["application 10"]);
});

it("refuses such an application if its namespace also has a stated allowance", async () => {
  await graphOf(async () => {
    const cluster = await Promise.resolve(clusterOf({ hetznerVolumes }));
    expect(() => createWiki(cluster)).toThrow("create the application before the first await");
  });
});

it("lets the owner's resources wait for a stated allowance, and keeps its namespace", async () => {
  const graph = await graphOf(() => {
    const cluster = clusterOf({ hetznerVolumes: { team: hetznerVolumes.wiki } });
    createWiki(cluster);
  });
  expect(graph.one("App", "app").dependsOn.join()).toContain("Quota::main-allowances-team");
  const patch = graph.one("NamespacePatch", "main-allowances-team");
  expect(patch.properties["metadata"]).toEqual({ name: "team" });
  expect(patch.options?.retainOnDelete).toBe(true);
});

it("gives a cluster without Hetzner nothing of it", async () => {
  const graph = await graphOf(() => clusterOf({}, "home"));
  expect(JSON.stringify(graph.resources)).not.toMatch(/allowances|hybrid-hetzner|limitedResources/);
});
