import { writeFileSync } from "node:fs";
import path from "node:path";
import { type JsonObject, textAt } from "../../../base/json";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { parseStackFile } from "../../../platform/stackFile/stackText";
import { features } from "../../../platform/features";
import { StatusCluster } from "../../support/statusCluster";
import { LabError } from "../../../lab/lab";
import { type Bench, inRounds, ratioOf } from "../harness/bench";
import { hybridOf } from "../harness/hybrid";
import { renderApps } from "../grounds/program";
import { writeProject } from "./previewCost";
import { timed } from "./processorTime";
import { applications, grown } from "./growth";

/** A project whose kubeconfig leads to a stand-in with the rendered Deployments and their pods. */
async function projectWith(directory: string, count: number) {
  const text = grown(applications, count);
  const files = { "Pulumi.yaml": "{}", "package.json": "{}", "Pulumi.main.yaml": text };
  const cwd = writeProject(path.join(directory, String(count)), files);
  const settings = parseSettings(text, "main", () => undefined, cwd, features);
  const api = new StatusCluster(settings);
  for (const object of await renderApps(parseStackFile(text, features).sections)) {
    if (object["kind"] !== "Deployment") continue;
    const key = ["namespace", "name"].map((one) => textAt(object, "metadata", one)).join("/");
    api.set("deployments", key, object);
    api.set("pods", key, (object["spec"] as JsonObject)["template"] ?? {});
  }
  const served = await api.serve();
  writeFileSync(path.join(cwd, "kubeconfig"), served.kubeconfig);
  const measure = async () => {
    api.requests.length = 0;
    const command = [hybridOf(), "status"];
    const env = { ...process.env, KUBECONFIG: "" };
    const { code, output, cpuSeconds } = await timed(command, { cwd, env });
    if (code !== 0) throw new LabError(`${output}'hybrid status' failed with exit code ${code}`);
    return { cpuSeconds, requests: api.requests.length };
  };
  return { measure, served };
}

/** How the processor time and the requests of `hybrid status` grow with the applications. */
export const status: Bench = {
  name: "status",
  method: "The whole command runs against a stand-in for the API server.",
  run: async (directory, say) => {
    const { counts } = applications;
    say(`'hybrid status' with ${counts.join(" and ")} applications …`);
    const projects = [];
    try {
      for (const count of counts) projects.push(await projectWith(directory, count));
      // Fills the caches.
      await projects[0]?.measure();
      const [few = [], many = []] = await inRounds(projects.map(({ measure }) => measure));
      const compared = `\`hybrid status\` with ${counts[1]} applications, against ${counts[0]} applications`;
      return [
        { what: `Processor time of ${compared}`, value: ratioOf(many, few, "cpuSeconds") },
        {
          what: `API requests of ${compared}`,
          value: `${many[0]?.requests} against ${few[0]?.requests}`,
        },
      ];
    } finally {
      for (const { served } of projects) served.close();
    }
  },
};
