import { statusThrough } from "../../../cli/health/status/clusterStatus";
import { exitCodeOfReport } from "../../../cli/health/status/report";
import { statusScreen } from "../../../cli/health/status/screen";
import { modelAnnotation } from "../../../components/gpuInference/names";
import type { JsonObject } from "../../../base/json";
import { settings } from "../../support/settings";
import { ago, StatusCluster } from "../../support/statusCluster";

const name = "library/Small:1";
const base = settings({ inference: { models: [{ name, weightsMiB: 1, cacheKiBPerToken: 1 }] } });
const line = (gpus: number, list = ""): string =>
  `hybrid: inference_gpu_found ${gpus} models ${list}\n`;
const running = (seconds: number): JsonObject => ({
  state: { running: { startedAt: ago(seconds) } },
});
const lastState = { terminated: { exitCode: 1, message: "file does not exist\n" } };

it.each<[string, string, JsonObject | undefined, string, number, RegExp]>([
  ["is listed", line(1) + line(1, "small:1 "), undefined, "ready", 0, /: healthy/],
  ["has no GPU", line(0, "small:1 "), undefined, "ready", 1, /found no GPU/],
  ["was deleted", line(1, "small:10 "), undefined, "failed", 1, /ollama pull/],
  ["has a silent server", "", undefined, "unknown", 3, /not fully checked/],
  ["is downloading", line(1), running(5), "downloading", 3, /is downloading/],
  ["is refused", line(1), { ...running(1), lastState }, "failed", 1, /file does not exist/],
  ["continues its download", line(1), { ...running(900), lastState }, "downloading", 3, /Waiting/],
])("judges a model that %s", async (_, log, download, state, code, text) => {
  const api = new StatusCluster(base);
  const server = { name: "inference", ready: true, containerID: "containerd://1" };
  api.set("pods", "inference/inference", { status: { containerStatuses: [server] } });
  api.logs.set("inference", log);
  api.set("jobs", "inference/pull", {
    metadata: { annotations: { [modelAnnotation]: name } },
    status: download ? {} : { completionTime: ago(600) },
  });
  if (download)
    api.set("pods", "inference/pull", {
      metadata: { labels: { "job-name": "pull" } },
      status: { conditions: [{ type: "Ready", status: "True" }], containerStatuses: [download] },
    });
  const { report } = await statusThrough(api, { stack: "main", settings: base });
  expect([report.models, exitCodeOfReport(report)]).toEqual([[{ name, state }], code]);
  expect(statusScreen(report)).toMatch(text);
});

it("fails at once if Kubernetes refuses the pod of a download", async () => {
  const api = new StatusCluster(base);
  api.set("jobs", "inference/pull", {
    metadata: { uid: "pull", creationTimestamp: ago(5), annotations: { [modelAnnotation]: name } },
  });
  api.set("warnings", "inference/pull", {
    type: "Warning",
    reason: "FailedCreate",
    message: "exceeded quota",
    involvedObject: { uid: "pull" },
  });
  const { report } = await statusThrough(api, { stack: "main", settings: base });
  expect(report.models).toEqual([{ name, state: "failed" }]);
  expect(statusScreen(report)).toContain("exceeded quota");
});
