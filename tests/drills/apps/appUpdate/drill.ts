import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import path from "node:path";
import { objectsAt, textAt } from "../../../../base/json";
import { backupTools, type Declaration } from "../../harness/declaration";
import { up } from "../../grounds/cluster/home";
import { stack } from "../../harness/owner";
import { isReady } from "../../../../lab/kubernetes/apiObject";
import {
  deployFirst,
  type Estate,
  initStack,
  objectsOf,
  withEstate,
} from "../../grounds/cluster/estate";
import { type Conversation, requireEnd } from "../../harness/hybrid";

type Answers = NonNullable<Conversation["at"]>;

/** The nodes of the lab cannot pull a tag that ends in `.404`. */
const tags: Readonly<Record<string, readonly string[]>> = {
  wiki: ["1.0.0", "1.1.0", "2.0.0"],
  blog: ["1.0.0", "1.0.404"],
};

async function update(estate: Estate, registry: string): Promise<void> {
  const { context } = estate;
  const owner = estate.newLaptop();
  const text = (): string => readFileSync(path.join(owner.project, `Pulumi.${stack}.yaml`), "utf8");
  const running = async (): Promise<readonly string[]> =>
    (await objectsOf(owner, "Pod"))
      .filter((pod) => isReady(pod) && textAt(pod, "metadata", "namespace") in tags)
      .map((pod) => textAt(objectsAt(pod, "spec", "containers")[0], "image").replace(/.*\//, ""))
      .sort();
  const command = (at: Answers, ...names: readonly string[]) =>
    owner.hybrid(["app", "update", ...names, ...up(false).slice(1)], { isTerminal: true, at });
  const answer = (word: string): Answers => ({
    "[yes/no]": ({ stdin }) => stdin?.write(`${word}\n`),
  });
  await context.step("the first deployment", async () => {
    const apps = Object.keys(tags).map((name) => ({
      name,
      image: `${registry}/${name}:1.0.0`,
      user: 1_000,
      port: 8080,
    }));
    await initStack(estate, owner, { shape: "one-vm", sections: { apps } });
    await deployFirst(estate, owner);
  });
  const before = text();
  await context.step("the owner declines, and then presses Ctrl-C", async () => {
    requireEnd(
      context,
      await command(answer("no")),
      1,
      "1.0.0 → 1.1.0",
      "2.0.0 is a new major version",
    );
    context.check("the file is as before", text() === before, true);
    const { output } = await command(answer("\x03"));
    context.check("the file is as before", text() === before || output, true);
  });
  let way = "";
  await context.step("one of two new versions fails", async () => {
    const end = await command(answer("yes"));
    requireEnd(context, end, 1, "the image does not exist");
    way = end.output;
    const edited = before.replace("wiki:1.0.0", "wiki:1.1.0").replace("blog:1.0.0", "blog:1.0.404");
    context.check("only the tags have changed", text() === edited, true);
  });
  await context.step("the printed way back", async () => {
    const [, image] = /blog: set 'image: (\S+)'/.exec(way) ?? [];
    const [, ...words] = /and run:\s+(\S.*)/.exec(way)?.[1]?.trim().split(" ") ?? [];
    owner.edit((file) => {
      file.setIn(["config", "hybrid:apps", 1, "image"], image);
    });
    requireEnd(context, await owner.hybrid([...words, ...up(true).slice(1)]), 0);
    await context.eventually("ready pods", ["blog:1.0.0", "wiki:1.1.0"], running);
  });
  await context.step("a major version, by the name of its application", async () => {
    requireEnd(context, await command(answer("yes"), "wiki"), 0, "1.1.0 → 2.0.0");
    await context.eventually("ready pods", ["blog:1.0.0", "wiki:2.0.0"], running);
  });
}

export const appUpdate: Declaration = {
  name: "app-update",
  description:
    "two applications get the versions of a registry; one fails, and goes back as printed",
  tools: backupTools,
  run: async (context) => {
    const server = createServer(({ url = "" }, response) => {
      const [, , name = "", kind = ""] = url.split("/");
      const answers: Readonly<Record<string, object>> = {
        tags: { tags: tags[name] },
        manifests: { config: { digest: `sha256:${"0".repeat(64)}` } },
        blobs: { created: "2026-01-01T00:00:00Z" },
      };
      response.end(JSON.stringify(answers[kind] ?? {}));
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const registry = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    await withEstate(context, (estate) => update(estate, registry)).finally(() => server.close());
  },
};
