import type { ChildProcess } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { stripVTControlCharacters } from "node:util";
import { parse } from "yaml";
import { shapes } from "../../../cli/deploy/interview/questions";
import type { Report } from "../../../cli/health/status/report";
import { root } from "../../../config/base/root";
import {
  agree,
  burnHome,
  domain,
  type Estate,
  fieldOf,
  proxmoxToken,
} from "../../grounds/cluster/estate";
import { up } from "../../grounds/cluster/home";
import { type Conversation, requireEnd, types } from "../../harness/hybrid";
import { type Owner, prepareForLab, stack } from "../../harness/owner";
import { checkScreen, type OwnValues } from "./screens";

/* The commands, answers and edits come from the page. */

const keys = { enter: "\r", down: "\x1b[B", interrupt: "\x03" };

const page = (): string => readFileSync(path.join(root, "docs", "getting-started.md"), "utf8");

const blocksOf = (language: string): readonly string[] =>
  [...page().matchAll(new RegExp(`^ *\`\`\`${language}\n([^]*?)^ *\`\`\``, "gm"))].map(
    ([, text = ""]) => text,
  );

/** The keys for each row of the page's table, by the start of its question. */
function answersOf({ vendors }: Estate): Map<string, string> {
  const own: Readonly<Record<string, string>> = {
    "Address of the Proxmox host": vendors.proxmox,
    "Proxmox API token": proxmoxToken(1),
    "Your e-mail address": `me@${domain}`,
  };
  const labels = [Object.values(shapes).map(([label]): string => label), ["Home Assistant"]];
  const rows = [...page().matchAll(/^\| (.*?) +\| (.*?) +\|$/gm)].slice(2);
  return new Map(
    rows.map(([, question = "", answer = ""]) => {
      const label = /^choose "(.*?)"/.exec(answer)?.[1] ?? "";
      const place = Math.max(...labels.map((list) => list.indexOf(label)));
      return [question, own[question] ?? keys.down.repeat(place)];
    }),
  );
}

/** Types each answer once, and presses Enter at every other question. One that returns was refused. */
function answering(answers: Map<string, string>): Conversation {
  let [command, printed]: [ChildProcess | undefined, string] = [undefined, ""];
  const asked: string[] = [];
  return {
    at: {},
    onStart: (child) => (command = child),
    onOutput: (text) => {
      printed += text;
      const prompts = [...stripVTControlCharacters(printed).matchAll(/◆ {2}(.+)\r?\n/g)];
      for (const [, prompt = ""] of prompts.slice(asked.length)) {
        const [question = "", typed = ""] =
          [...answers].find(([one]) => prompt.startsWith(one)) ?? [];
        answers.delete(question);
        command?.stdin?.write(asked.includes(prompt) ? keys.interrupt : typed + keys.enter);
        asked.push(prompt);
      }
    },
  };
}

async function addressesIn(owner: Owner): Promise<Readonly<Record<string, readonly string[]>>> {
  const { applications } = JSON.parse((await owner.hybrid(["status", "--json"])).stdout) as Report;
  return Object.fromEntries(applications.map(({ name, urls }) => [name, urls]));
}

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
  const [init = [], deploy = [], password = [], ...others] = blocksOf("sh")
    .filter((text) => text.startsWith("hybrid "))
    .map((text) => text.trim().split(" ").slice(1));
  context.check("further commands of the page", others, []);
  const answers = answersOf(estate);
  const variables = { TERM: "xterm" };
  const asked = await owner.hybrid(init, {
    isTerminal: true,
    columns: 200,
    variables,
    ...answering(answers),
  });
  requireEnd(context, asked, 0, `The stack ${stack} is ready`);
  context.check("questions of the page that were not asked", [...answers.keys()], []);
  prepareForLab(context, owner);

  const deployed = await owner.hybrid([...deploy, ...up(false).slice(1)], {
    isTerminal: true,
    at: { ...agree, "temporary pods and volumes? [yes/no]": types("no\n") },
  });
  requireEnd(context, deployed, 0, "unencrypted");
  checkScreen(context, "up-lan", deployed.output, ownValues);
  const tasks = /Left to you([^]*?)\r?\n\r?\n/.exec(deployed.output)?.[1] ?? "";
  context.check(
    "no task concerns a domain",
    tasks.match(/router|DNS|certificate|must lead|sheet/g),
    ["sheet"],
  );
  const [, address = "", node = ""] =
    /home-assistant is at (http:\/\/([\d.]+):8123)/.exec(deployed.output) ?? [];
  context.check("the status", await addressesIn(owner), { "home-assistant": [address] });
  const published = await fieldOf(
    owner,
    "Service",
    "home-assistant/home-assistant-home",
    "spec",
    "externalTrafficPolicy",
  );
  context.check("its Service keeps the addresses of clients", published, "Local");
  const login = await owner.hybrid(password);
  requireEnd(context, login, 0, `${address}/`);
  checkScreen(
    context,
    "password",
    `$ hybrid ${password.join(" ")}\n${login.output.replace(/(password +)\w{24}/, "$1********")}`,
    ownValues,
  );

  await context.step("a suggested application, and a domain", () => growsOn(estate, owner, node));
  burnHome(estate);
}
