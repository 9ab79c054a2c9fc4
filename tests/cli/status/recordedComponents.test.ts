import { readFileSync } from "node:fs";
import path from "node:path";
import type { Report } from "../../../cli/health/status/report";
import { ApiError } from "../../../components/shared/kubernetes/connection";
import { closeFakes, deployedProject, FakeCluster } from "../../support/fakeCluster";
import { runHybrid } from "../../support/runHybrid";
import { asOfNow, componentFindings, type StatusRecord } from "../../support/statusRecords";

/* The whole command against what real etcd, Galera, OpenBao and kubelets left in tests/drills/life/componentStatus. */

const recordOf = (name: string): unknown =>
  JSON.parse(readFileSync(path.join(__dirname, "recorded", "components", `${name}.json`), "utf8"));

afterEach(closeFakes);

async function statusOf(name: string) {
  const responses = asOfNow(recordOf(name) as StatusRecord);
  const fake = await FakeCluster.start();
  fake.answer = (request) =>
    request.path.includes("/kube-public/") ? undefined : (responses[request.path] ?? { items: [] });
  const { stdout } = await runHybrid("status --json", { directory: deployedProject(fake) });
  return { report: JSON.parse(stdout) as Report, requests: fake.requests };
}

/** For each record: a row, its finding, and a part of its step. */
const cases: readonly (readonly [string, string, RegExp, string])[] = [
  ["etcdFull", "kubernetes", /^down: etcd refuses every write/, "etcd.md#etcd-is-full"],
  ["etcdMemberLost", "kubernetes", /^degraded: etcd has lost its member/, "#the-node-is-lost"],
  ["vaultSealed", "vault", /^degraded: openbao-\d is sealed/, "vault.md#vault-is-sealed"],
  ["linksCut", "vault", /^down: Vault is unsealed, but has no leader/, "#vault-has-no-leader"],
  ["linksCut", "dns", /^degraded: galera-2 is cut off/, "#a-galera-node-is-cut-off"],
  ["memberLost", "vault", /^degraded: openbao-\d is lost/, "hybrid replace-node"],
  ["memberLost", "dns", /^degraded: galera-\d is lost/, "hybrid replace-node"],
  ["quorumLost", "vault", /^down: Vault has lost its quorum/, "#two-vault-pods-are-lost"],
  ["quorumLost", "dns", /^down: Galera has no quorum/, "#two-galera-nodes-are-lost"],
  ["stateTransfer", "dns", /^starting: galera-2 copies the data/, "wait"],
  ["disksFull", "vault", /^degraded: the disk of openbao-2 on \S+ is full/, "#diskfillsup"],
  ["disksFull", "dns", /^degraded: the disk of galera-2 on \S+ is full/, "#diskfillsup"],
];

it.each(cases)(
  "names the failure %s in the row %s, and only reads",
  async (name, row, finding, step) => {
    const { report, requests } = await statusOf(name);
    const { problems = [] } = report.platform.find((other) => other.name === row) ?? {};

    expect(componentFindings(report, [row])[row]).toEqual([expect.stringMatching(finding)]);
    expect(problems.find(({ kind }) => kind !== "missing")?.next).toContain(step);
    expect(requests.filter((request) => !request.startsWith("GET "))).toEqual([]);
  },
);

it("finds nothing while all of them work", async () => {
  const { report } = await statusOf("working");
  const rows = ["kubernetes", "vault", "dns"];
  expect(Object.values(componentFindings(report, rows)).flat()).toEqual([]);
  expect(
    report.platform.filter(({ readyPods }) => readyPods === 3).map(({ name }) => name),
  ).toEqual(["dns", "vault"]);
});

it.each([
  [(recordOf("etcdNoQuorum") as { readyz: string }).readyz, true],
  ["[+]etcd ok\n[-]shutdown failed: reason withheld", false],
])(
  "tells a lost quorum of etcd from another failure of the API server",
  async (readyz, isOfEtcd) => {
    const fake = await FakeCluster.start();
    fake.answer = (request) => {
      throw new ApiError(500, "", request.path === "/readyz" ? readyz : "an internal error");
    };
    const { code, stderr } = await runHybrid("status", { directory: deployedProject(fake) });
    expect([code, stderr.includes("etcd.md#no-quorum")]).toEqual([1, isOfEtcd]);
  },
);
