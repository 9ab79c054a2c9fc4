import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { text } from "node:stream/consumers";
import { nightlyScript } from "../../../platform/backups/components/claims/nightlyScript";
import { otherUserCode } from "../../../platform/backups/components/claims/podScripts";
import { claimClientLabel } from "../../../platform/backups/components/claims/pods";
import {
  podProgram,
  podTemplates,
  searchProgram,
} from "../../../platform/backups/components/claims/search";
import { clientCredentials } from "../../../platform/backups/components/credentials";
import { reportsOf } from "../../../platform/backups/model/reports";
import {
  type Json,
  type JsonObject,
  mergeJson,
  numberAt,
  objectsAt,
  textAt,
} from "../../../base/json";
import { run } from "../../../base/processes";
import { selfSigned } from "../../../simulation/certificates";

/* The script runs against a stub of the API. The drill `backup` has the real one. */

const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
const names = ["full", "idle", "broken"];

const earlier = (namespace: string, more: object): JsonObject => ({
  [`volumes.${namespace}.data`]: JSON.stringify({
    kind: "volumes",
    namespace,
    name: "data",
    ...more,
  }),
});

const ended = (exitCode: number, message: string): Json => ({
  status: {
    phase: "Failed",
    containerStatuses: [{ state: { terminated: { exitCode, message } } }],
  },
});

type Answer = (method: string, url: string, body: Json) => readonly [number, Json];

function stub(namespaces = names) {
  const state = {
    reports: {
      data: { ...earlier("broken", { lastSuccess: "then" }), ...earlier("gone", { error: "old" }) },
    } as Json,
    secrets: new Map<string, Json>(),
    pods: new Map<string, Json>(),
  };
  const answer: Answer = (method, url, body) => {
    const [resource = "", namespace = "", kind = "", name = ""] = url.split(/[/?]/).slice(3);
    if (resource === "persistentvolumeclaims") {
      const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
      const claim = (one: string) => ({
        metadata: { namespace: one, name: "data", uid: one },
        spec,
        status: { phase: "Bound" },
      });
      return [200, { items: namespaces.map(claim) }];
    }
    if (resource === "pods") return [200, { items: [] }];
    if (kind === "")
      return [200, { items: namespaces.map((one) => ({ metadata: { name: one, labels } })) }];
    if (name === "reports") return [200, (state.reports = mergeJson(state.reports, body))];
    if (kind === "secrets") state.secrets.set(namespace, body);
    if (kind !== "pods") return [200, {}];
    if (namespace === "full") return [403, { message: "exceeded quota" }];
    if (method === "POST") state.pods.set(namespace, body);
    if (method === "DELETE") state.pods.delete(namespace);
    if (method !== "GET") return [200, { metadata: { name: "pod" } }];
    if (namespace === "broken") return [200, ended(1, "first\nsecond\u001b[2J\n")];
    const user = numberAt(state.pods.get(namespace), "spec", "securityContext", "runAsUser");
    return [
      200,
      user === 1_001 ? { status: { phase: "Succeeded" } } : ended(otherUserCode, "1001:5\n"),
    ];
  };
  return { state, answer };
}

/** Each pause takes `PAUSE` seconds of the script's clock. */
async function runNightly(answer: Answer, variables: Readonly<Record<string, string>> = {}) {
  const tls = await selfSigned({ subject: "CN=api", names: ["127.0.0.1"] });
  const server = createServer(
    { cert: tls.certificatePem, key: tls.privateKeyPem },
    (request, response) => {
      void text(request).then((body) => {
        const [status, json] = answer(
          request.method ?? "",
          request.url ?? "",
          JSON.parse(body || "{}") as Json,
        );
        response.writeHead(status).end(JSON.stringify(json));
      });
    },
  ).listen(0, "127.0.0.1");
  await once(server, "listening");
  const directory = mkdtempSync(path.join(tmpdir(), "nightly-"));
  writeFileSync(path.join(directory, "ca.crt"), tls.certificatePem);
  writeFileSync(path.join(directory, "token"), "token");
  const env = {
    PATH: process.env["PATH"],
    TMPDIR: directory,
    KUBERNETES_SERVICE_HOST: "127.0.0.1",
    KUBERNETES_SERVICE_PORT: String((server.address() as AddressInfo).port),
    BACKUP_KEY: "key",
    SITE: "home",
    SEARCH: JSON.stringify({ skipped: [], defaultSite: "home", nodeSites: {} }),
    PODS: JSON.stringify(podTemplates("home")),
    SEARCH_PROGRAM: searchProgram,
    POD_PROGRAM: podProgram,
    PAUSE: "0",
    ...variables,
  };
  const script = `sleep() { ((SECONDS += PAUSE)); }\n${nightlyScript.replace(/^account=.*/m, 'account="$TMPDIR"')}`;
  return run("bash", ["-c", script], { env }).finally(() => {
    server.close();
    rmSync(directory, { recursive: true });
  });
}

it("backs up the other claims when one fails, reports each, and leaves no pod", async () => {
  const { state, answer } = stub();
  const { code, output } = await runNightly(answer);
  expect(output.trim().split("\n").sort()).toEqual([
    "claim broken/data: first; second [2J",
    "claim full/data: exceeded quota",
    "claim idle/data: backed up",
  ]);
  expect(code).toBe(1);
  const reports = reportsOf(state.reports).toSorted((a, b) => a.owner.localeCompare(b.owner));
  expect(
    reports.map(({ owner, error, lastSuccess, isGone }) => [owner, error, lastSuccess, isGone]),
  ).toEqual([
    ["broken", "first; second [2J", "then", false],
    ["full", "exceeded quota", undefined, false],
    ["gone", undefined, undefined, true],
    ["idle", undefined, expect.stringMatching(/^\d{4}-/), false],
  ]);
  expect([...state.pods.keys()]).toEqual([]);
  expect(atob(textAt(state.secrets.get("idle"), "data", "login"))).toBe(
    clientCredentials("key", "idle").login,
  );
});

it.each([
  ["shares", "1001:5", 1_001, ["65534 FINDS_USER", "1001 NEEDS_ALL"]],
  ["shares", "1001:5", 0, ["65534 FINDS_USER", "1001 NEEDS_ALL", "0 NEEDS_ALL"]],
  ["shares", "1001:5", 7, ["65534 FINDS_USER", "1001 NEEDS_ALL", "0 NEEDS_ALL", "1001"]],
  ["shares", "0:0", 0, ["65534 FINDS_USER", "65534 NEEDS_ALL", "0 NEEDS_ALL"]],
  ["idle", "0:0", 0, ["65534 FINDS_USER", "65534"]],
])(
  "in %s, with files of %s that only %d can read, tries %j",
  async (namespace, owner, reader, expected) => {
    const { answer } = stub([namespace]);
    const tried: string[] = [];
    const { code } = await runNightly((method, url, body) => {
      if (method === "POST") {
        const [container] = objectsAt(body, "spec", "containers");
        const variables = objectsAt(container, "env").map((one) => textAt(one, "name"));
        const user = numberAt(body, "spec", "securityContext", "runAsUser");
        tried.push([user, ...variables.filter((name) => /^(FINDS|NEEDS)_/.test(name))].join(" "));
      }
      if (method !== "GET" || !url.includes("/pods/")) return answer(method, url, body);
      const [user, variable] = tried.at(-1)?.split(" ") ?? [];
      if (variable === undefined) return [200, ended(3, "lacks files")];
      return [
        200,
        user === String(reader) ? { status: { phase: "Succeeded" } } : ended(otherUserCode, owner),
      ];
    });
    expect([tried, code]).toEqual([expected, expected.at(-1)?.includes(" ") ? 0 : 1]);
  },
);

describe("a backup of several days", () => {
  const key = "volumes.idle.data";
  const running = (status = "True"): Json => ({
    status: { phase: "Running", conditions: [{ type: "Ready", status }] },
  });
  const succeeded = { status: { phase: "Succeeded" } };

  /** @param looks the answers for the pods of `idle`; the last one repeats */
  async function night(looks: readonly Json[], variables: object, pods: readonly Json[] = []) {
    const { state, answer } = stub();
    const calls: string[] = [];
    const { code, output } = await runNightly(
      (method, url, body) => {
        if (url.startsWith("/api/v1/pods")) return [200, { items: pods }];
        if (!url.includes("/idle/pods")) return answer(method, url, body);
        const look = looks[calls.filter((one) => one === "GET").length] ?? looks.at(-1) ?? {};
        calls.push(method);
        if (method !== "GET") return answer(method, url, body);
        return typeof look === "string" ? [403, { message: look }] : [200, look];
      },
      { PAUSE: String(7 * 3_600), ...variables },
    );
    const report = reportsOf(state.reports).find(({ owner }) => owner === "idle");
    return { code, output, report, changes: calls.filter((one) => one !== "GET") };
  }

  const left = mergeJson(running(), {
    metadata: {
      namespace: "idle",
      name: "left",
      labels: claimClientLabel,
      creationTimestamp: "2020-01-01T00:00:00Z",
      ownerReferences: [{ kind: "PersistentVolumeClaim", uid: "idle" }],
    },
  });

  it("goes on after the job, which a command does not take for a backup", async () => {
    const { code, output, report, changes } = await night([running()], { ONLY: key });
    expect([code, report, changes]).toEqual([1, undefined, ["POST"]]);
    expect(output).toContain("idle/data: its backup goes on");
  });

  it("gets no second pod in the next night, and holds back no other claim", async () => {
    const { output, report, changes } = await night([running()], {}, [left]);
    expect([report, changes]).toEqual([undefined, []]);
    expect(output).toContain("claim full/data");
  });

  it("is followed by a new backup when it ends", async () => {
    const { code, changes } = await night([running(), succeeded], { ONLY: key }, [left]);
    expect([code, changes]).toEqual([0, ["POST", "DELETE"]]);
  });

  const copying = {
    status: { phase: "Pending", initContainerStatuses: [{ state: { running: {} } }] },
  };

  it.each([
    [[copying, copying, succeeded], undefined],
    [[copying], "the copy of its databases does not end"],
    [["no answer", "no answer", succeeded], undefined],
    [["no answer"], "no answer"],
    [['pods "pod" not found', succeeded], 'pods "pod" not found'],
    [[running("False")], "its node does not answer"],
  ])("after %j, has the error %s", async (looks, error) => {
    const { report } = await night(looks, { ONLY: key, PAUSE: "1000" });
    expect(report).toEqual(
      expect.objectContaining(error ? { error } : { lastSuccess: expect.any(String) as string }),
    );
  });
});
