import { readStackFile } from "../../../../platform/stackFile/stackFile";
import { backupTools, type Declaration } from "../../harness/declaration";
import { type Owner, stack } from "../../harness/owner";
import { app, up } from "../../grounds/cluster/home";
import {
  agree,
  burnHome,
  deployFirst,
  domain,
  type Estate,
  fieldOf,
  initStack,
  objectsOf,
  withEstate,
} from "../../grounds/cluster/estate";
import { checkEnd, requireEnd } from "../../harness/hybrid";

const target = "larger";

const secretsOf = (owner: Owner): Promise<readonly string[]> =>
  Promise.all(
    [
      ["wiki/program", "KEY"],
      ["wiki/program", "TOKEN"],
      ["databases/wiki-password", "password"],
      ["kube-system/sealed-secrets-key-fixed", "tls.key"],
    ].map(([name = "", key = ""]) => fieldOf(owner, "Secret", name, "data", key)),
  );

const authorityOf = (owner: Owner): Promise<string> =>
  fieldOf(owner, "ConfigMap", "default/kube-root-ca.crt", "data", "ca.crt");

const sections = {
  apps: [
    app("wiki", {
      volumes: { "/data": 1 },
      database: "postgres",
      secrets: { KEY: { generate: 32 }, TOKEN: { config: "token" } },
    }),
  ],
  // No pod of the lab contacts it.
  dns: { provider: { name: "cloudflare", zones: [domain] } },
};

async function move(estate: Estate, owner: Owner): Promise<void> {
  const { context, bucket } = estate;
  const [secrets, authority] = [await secretsOf(owner), await authorityOf(owner)];
  for (const folder of ["etcd", "volumes"]) await bucket.request("PUT", `main/${folder}/file`, "x");
  const files = await bucket.keys("main/");
  // The lab runs one cluster at a time.
  burnHome(estate);
  await initStack(estate, owner, { name: target, shape: "hybrid", sections });
  const args = ["restore", "--stack", stack, "--into", target];
  const undo = owner.edit((file) => {
    file.setIn(["config", "hybrid:backup", "prefix"], "main");
  }, target);
  checkEnd(context, await owner.hybrid([...args, "--yes"]), 1, "the old cluster has this folder");
  undo();

  const end = await owner.hybrid(args, { at: { ...agree, "serves? [yes/no]": agree["[yes/no]"] } });
  context.measure("its output", `\n${end.output}`);
  requireEnd(context, end, 0, `${target}: restored`);
  const same = (await secretsOf(owner)).map(
    (value, index) => value !== "" && value === secrets[index],
  );
  context.check(
    "generated key, stored secret, database password and sealing key are the same",
    same,
    [true, true, true, true],
  );
  context.check("the authority is the same", (await authorityOf(owner)) === authority, false);
  context.check("nodes", (await objectsOf(owner, "Node")).length, 4);
  context.check("the old folder", await bucket.keys("main/"), files);
  context.check(
    "the copies",
    (await bucket.keys(`${target}/`)).filter((key) => key.endsWith("/file")),
    [`${target}/volumes/file`],
  );
  context.check(
    "it has the DNS records",
    /ownerId: main-[0-9a-f]{12}$/m.test(readStackFile(owner.project, target)),
    true,
  );
  checkEnd(context, await owner.hybrid([...up(false), "--stack", target]), 0, "no changes");
  checkEnd(context, await owner.hybrid([...args, "--yes"]), 1, "never deployed");
}

export const restoreMove: Declaration = {
  name: "restore-move",
  description:
    "'hybrid restore' turns a cluster at home into a hybrid one, with its keys and new authorities",
  tools: backupTools,
  run: (context) =>
    withEstate(context, async (estate) => {
      const owner = estate.newLaptop();
      await context.step("a cluster on one VM", async () => {
        await initStack(estate, owner, {
          shape: "one-vm",
          sections: { ...sections, keyNumbers: { "app/wiki/KEY": 2 } },
        });
        const commands = ["apps:token", "dnsToken"].map(
          (key) => `echo ${"t".repeat(40)} | hybrid secret set ${key}`,
        );
        requireEnd(context, await owner.shell(commands.join("\n"), {}), 0);
        await deployFirst(estate, owner);
      });
      await context.step("it moves", () => move(estate, owner));
    }),
};
