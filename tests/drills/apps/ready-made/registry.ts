import { registryLogin } from "../../../../catalog/registry";
import { settingsInput } from "../../../support/settings";
import { becomesReady, type PodDrill, restartsIn } from "../../grounds/realNode/pods/podDrill";
import { newImage } from "../../grounds/daemons/registry/image";
import { imageOf, replacePod, stop } from "../../grounds/realNode/ready-made/deployment";
import { basic, Visitor } from "../../grounds/realNode/ready-made/visitor";
import { password } from "../../grounds/secrets";
import { renderApps } from "../../grounds/program";

const hostname = "registry.example.org";
const repository = "/v2/me/site";
const headers = basic(registryLogin.username, password);

export const registry: PodDrill = {
  name: "registry",
  description: "the registry starts without its upstreams, needs its password, and keeps an image",
  images: [
    {
      name: imageOf("registry"),
      debian: ["docker-registry"],
      links: { "/bin/registry": "/usr/bin/docker-registry" },
    },
  ],
  run: async (context) => {
    await context.stage.apply(
      await renderApps(settingsInput({ apps: [{ use: "registry", hostname }] })),
    );
    await context.step("it starts", () => becomesReady(context, "registry"));
    const client = await Visitor.of(context, "registry", hostname);
    const upload = (as = {}) =>
      client.send(`${repository}/blobs/uploads/`, { method: "POST", headers: as });
    context.check("a stranger pushes", (await upload()).status, 401);
    context.check("a wrong password", (await upload(basic("admin", "admin"))).status, 401);

    const layer = "the only layer";
    const image = newImage(Buffer.from(layer));
    const statuses: number[] = [];
    for (const [digest, { mediaType, content }] of image.parts) {
      const target = /manifest|index/.test(mediaType)
        ? `${repository}/manifests/${digest === image.digest ? "1" : digest}`
        : `${(await upload(headers)).location}&digest=${digest}`;
      const call = {
        method: "PUT",
        body: content,
        headers: { ...headers, "content-type": mediaType },
      };
      statuses.push(await client.statusOf(target, call));
    }
    context.check("a push", statuses, [201, 201, 201, 201]);
    const blob = `${repository}/blobs/${image.layerDigest}`;
    context.check("a stranger pulls", await client.statusOf(blob), 401);
    context.check("restarts while no upstream answers", await restartsIn(context, "registry"), 0);

    await replacePod(context, "registry");
    await becomesReady(context, "registry");
    const read = async (path: string) => (await client.send(path, { headers })).body;
    await context.eventually("a new pod has the layer", layer, () => read(blob));
    context.check("and the tag", JSON.parse(await read(`${repository}/tags/list`)), {
      name: "me/site",
      tags: ["1"],
    });
    await stop(context, "registry");
  },
};
