import { objectsAt } from "../../../../base/json";
import { becomesReady, type PodDrill, shellOf } from "../../grounds/realNode/pods/podDrill";
import type { Image } from "../../grounds/realNode/images";
import { deploy, imageOf, stop } from "../../grounds/realNode/ready-made/deployment";
import { answerIn, model, modelServerImages, question, withModelServer } from "./modelServer";
import { postgresImage } from "../../grounds/realNode/ready-made/postgres";
import { bearer, Visitor } from "../../grounds/realNode/ready-made/visitor";

const hostname = "llm.example.org";

const image: Image = {
  name: imageOf("litellm"),
  debian: ["libstdc++6"],
  pypi: [
    // The entry uses no feature of the commercial edition, which is an optional import.
    // The extras are the migrations of the database.
    "without=litellm-enterprise,litellm-proxy-extras",
    // PyPI lacks the pinned patch release.
    "litellm[proxy]==1.108.33",
    "--no-compile",
    "prisma==0.11.0",
  ],
  // It needs the engines of Prisma for a database, and no package registry has them.
  entrypoint: ["env", "-u", "DATABASE_URL", "litellm"],
  env: { SSL_CERT_FILE: "/etc/ssl/certs/ca-certificates.crt" },
};

export const liteLlm: PodDrill = {
  name: "models litellm",
  description: "LiteLLM, without its database, needs its key, and answers from the cluster's model",
  images: [image, postgresImage, ...modelServerImages],
  run: (context) =>
    withModelServer(context, async () => {
      await deploy(context, { use: "litellm", hostname });
      await context.step("it starts", () => becomesReady(context, "litellm"));
      const client = await Visitor.of(context, "litellm", hostname);
      const body = question(`local/${model}`);
      const ask = (headers = {}) => client.send("/v1/chat/completions", { body, headers });
      context.check("a stranger asks the model", (await ask()).status, 401);
      // Without a database, it cannot look the key up.
      context.check("a wrong key", (await ask(bearer("sk-1234"))).status, 400);
      const inPod = shellOf(context, "litellm", "deployment/litellm", "litellm");
      const headers = bearer(`sk-${await inPod('echo "$MASTER_KEY"')}`);
      const models = objectsAt((await client.send("/v1/models", { headers })).json(), "data");
      const names = models.map(({ id }) => id).filter((id) => id !== "local/*");
      context.check("its models", names, [`local/${model}`]);
      context.check("the answer", answerIn((await ask(headers)).json()), "Paris");
      await stop(context, "litellm");
    }),
};
