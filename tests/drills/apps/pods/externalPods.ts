import { addressOf, becomesReady, type PodDrill } from "../../grounds/realNode/pods/podDrill";
import { generatedSecret } from "../../grounds/secrets";
import { appImage, deploy, remove } from "./sampleApp";

const labels = { app: "web" };
const container = {
  name: "web",
  image: appImage.name,
  envFrom: [{ secretRef: { name: "hybrid-env" } }],
};
const deployment = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "notes", namespace: "notes" },
  spec: {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [container] } },
  },
};

export const externalPods: PodDrill = {
  name: "external pods",
  description: "a pod from a manifest gets the variables and the requests of an entry without pods",
  images: [appImage],
  run: async (context) => {
    const env = { PORT: 9000, VERSION: "$(KEY)@$(HYBRID_HOSTNAME) $$ $$(KEY)" };
    const secrets = { KEY: { generate: 32 } };
    await deploy(context, [
      {
        name: "notes",
        workloads: "external",
        image: undefined,
        cpuCores: undefined,
        selector: labels,
        port: 9000,
        hostname: "notes.example.org",
        env,
        secrets,
      },
    ]);
    await context.stage.apply([deployment]);
    await becomesReady(context, "notes");
    const url = `http://${await addressOf(context, "notes", "hybrid-http")}/0`;
    const ask = (): Promise<string> => fetch(url).then((response) => response.text(), String);
    await context.eventually(
      "the answer of its Service",
      `${generatedSecret("notes", "KEY", 32)}@notes.example.org $$ $(KEY)`,
      ask,
    );
    await remove(context, "notes");
  },
};
