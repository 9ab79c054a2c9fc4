import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { text } from "node:stream/consumers";
import { nightlyScript } from "../../../components/backup/claims/nightlyScript";
import { otherUserCode } from "../../../components/backup/claims/podScripts";
import { podProgram, podTemplates, searchProgram } from "../../../components/backup/claims/search";
import { clientCredentials } from "../../../components/backup/credentials";
import { reportsOf } from "../../../config/backups/reports";
import { type Json, type JsonObject, mergeJson, numberAt, textAt } from "../../../config/json";
import { run } from "../../../config/processes";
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

function stub() {
  const state = {
    reports: {
      data: { ...earlier("broken", { lastSuccess: "then" }), ...earlier("gone", { error: "old" }) },
    } as Json,
    secrets: new Map<string, Json>(),
    pods: new Map<string, Json>(),
  };
  const answer = (method: string, url: string, body: Json): readonly [number, Json] => {
    const [resource = "", namespace = "", kind = "", name = ""] = url.split(/[/?]/).slice(3);
    if (resource === "persistentvolumeclaims") {
      const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
      const claim = (one: string) => ({
        metadata: { namespace: one, name: "data" },
        spec,
        status: { phase: "Bound" },
      });
      return [200, { items: names.map(claim) }];
    }
    if (resource === "pods") return [200, { items: [] }];
    if (kind === "")
      return [200, { items: names.map((one) => ({ metadata: { name: one, labels } })) }];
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

it("backs up the other claims when one fails, reports each, and leaves no pod", async () => {
  const { state, answer } = stub();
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
  };
  const script = `sleep() { :; }\n${nightlyScript.replace(/^account=.*/m, 'account="$TMPDIR"')}`;
  const { code, output } = await run("bash", ["-c", script], { env }).finally(() => {
    server.close();
    rmSync(directory, { recursive: true });
  });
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
