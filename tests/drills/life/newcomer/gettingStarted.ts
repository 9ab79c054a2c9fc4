import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import {
  agree,
  burnHome,
  domain,
  type Estate,
  fieldOf,
  proxmoxToken,
} from "../../grounds/cluster/estate";
import { up } from "../../grounds/cluster/home";
import {
  addressesIn,
  blocksOf,
  deploy,
  describeCluster,
  firstLogin,
} from "../../grounds/gettingStarted";
import { requireEnd } from "../../harness/hybrid";
import { type Owner, prepareForLab, stack } from "../../harness/owner";
import { checkScreen, type OwnValues } from "./screens";

async function growsOn({ context }: Estate, owner: Owner, node: string): Promise<void> {
  const claim = () =>
    fieldOf(owner, "PersistentVolumeClaim", "home-assistant/config", "metadata", "uid");
  const before = await claim();
  const file = path.join(owner.project, `Pulumi.${stack}.yaml`);
  const suggested = blocksOf("text").find((text) => text.includes("#  - ")) ?? "none";
  writeFileSync(file, readFileSync(file, "utf8").replace(suggested, suggested.replace("#", "")));
  const edit = parse(blocksOf("yaml")[0] ?? "") as {
    "hybrid:dns": object;
    "hybrid:apps": object[];
  };
  owner.edit((document) => {
    document.setIn(["config", "hybrid:dns"], edit["hybrid:dns"]);
    document.setIn(["config", "hybrid:apps", 0], edit["hybrid:apps"][0]);
  });
  const end = await owner.hybrid(up(false), { isTerminal: true, at: agree });
  requireEnd(
    context,
    end,
    0,
    "becomes public",
    `jellyfin is at http://${node}:8096`,
    "Create these DNS records",
  );
  context.check("the addresses", await addressesIn(owner), {
    "home-assistant": ["https://house.example.org"],
    jellyfin: [`http://${node}:8096`],
  });
  context.check("the volume is the same", before !== "" && before === (await claim()), true);
}

/** From an empty folder to the address, then to a domain. It leaves Proxmox VE empty. */
export async function followGettingStarted(
  estate: Estate,
  owner: Owner,
  ownValues: OwnValues,
): Promise<void> {
  const { context } = estate;
  await describeCluster(context, owner, {
    "Address of the Proxmox host": estate.vendors.proxmox,
    "Proxmox API token": proxmoxToken(1),
    "Your e-mail address": `me@${domain}`,
  });
  prepareForLab(context, owner);

  const { output, address } = await deploy(context, owner, up(false).slice(1));
  checkScreen(context, "up-lan", output, ownValues);
  const tasks = /Left to you([^]*?)\r?\n\r?\n/.exec(output)?.[1] ?? "";
  context.check(
    "no task concerns a domain",
    tasks.match(/router|DNS|certificate|must lead|sheet/g),
    ["sheet"],
  );
  context.check("the status", await addressesIn(owner), { "home-assistant": [address] });
  const published = await fieldOf(
    owner,
    "Service",
    "home-assistant/home-assistant-home",
    "spec",
    "externalTrafficPolicy",
  );
  context.check("its Service keeps the addresses of clients", published, "Local");
  const { screen, password } = await firstLogin(context, owner, address);
  checkScreen(context, "password", screen.replace(password, "********"), ownValues);

  const node = new URL(address).hostname;
  await context.step("a suggested application, and a domain", () => growsOn(estate, owner, node));
  burnHome(estate);
}
