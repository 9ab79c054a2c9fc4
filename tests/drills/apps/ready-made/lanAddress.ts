import { textAt } from "../../../../base/json";
import { exampleInput } from "../../../support/examples";
import { drillAddress, nodeAddress } from "../../grounds/realNode/network";
import { becomesReady, type Context, type PodDrill } from "../../grounds/realNode/pods/podDrill";
import {
  deployStack,
  type Entry,
  firstLoginIn,
  stop,
} from "../../grounds/realNode/ready-made/deployment";
import { logIn } from "../../grounds/realNode/ready-made/homeAssistant";
import { giteaImage } from "../../grounds/realNode/ready-made/images";
import { postgresImage } from "../../grounds/realNode/ready-made/postgres";
import { basic, bearer, Visitor } from "../../grounds/realNode/ready-made/visitor";
import { homeAssistantImage } from "./homeAssistant";

/* A cluster without a domain. The drill's process is a device in the LAN of the node. */

const hostname = "later.example.org";

function stackWith(app: Entry) {
  const { nodes, sites, ...sections } = exampleInput("one-vm") as {
    nodes: object[];
    sites: { home: object };
  };
  const lan = { lanCidr: "10.250.0.0/24", gateway: drillAddress, nameservers: [drillAddress] };
  return {
    ...sections,
    sites: { home: { ...sites.home, ...lan } },
    nodes: [{ ...nodes[0], address: nodeAddress(0) }],
    gateway: {},
    dns: { target: "myhome.example.net" },
    apps: [app],
  };
}

/** Starts an application as `hybrid init` writes it. @returns what `hybrid app password` prints */
async function start(context: Context, use: Entry["use"], port: number) {
  const name = `lan-${use}`;
  const sections = stackWith({ use, name, access: "home", ports: [{ port, publish: true }] });
  await deployStack(context, sections, [name]);
  await context.step("it starts", () => becomesReady(context, name));
  const { address = "", user = "", password = "" } = await firstLoginIn(context, sections, name);
  const { origin } = new URL(address);
  context.check("its address", origin, `http://${nodeAddress(0)}:${port}`);
  return { name, origin, user, password };
}

async function addDomain(context: Context, use: Entry["use"], name: string): Promise<Visitor> {
  await stop(context, name);
  await context.stage.kubectl("delete", "service", `${name}-home`, "-n", name);
  await deployStack(context, stackWith({ use, name, hostname }), [name]);
  await context.step("it starts with a host name", () => becomesReady(context, name));
  return Visitor.of(context, name, hostname);
}

export const homeAssistantInLan: PodDrill = {
  name: "lan-home-assistant",
  description:
    "Home Assistant logs its owner in at an address in the LAN, and later at a host name",
  images: [homeAssistantImage],
  run: async (context) => {
    const { name, origin, user, password } = await start(context, "home-assistant", 8123);
    const browser = Visitor.at(origin);
    await context.eventually("its first page", 200, () => browser.statusOf("/manifest.json"));
    context.check("a wrong password", await logIn(browser, user, "admin"), "invalid_auth");
    const headers = bearer(await logIn(browser, user, password));
    const path = "/api/config/automation/config/bell";
    const body = {
      alias: "Bell",
      triggers: [{ trigger: "homeassistant", event: "start" }],
      actions: [],
    };
    await context.eventually("the owner saves an automation", 200, () =>
      browser.statusOf(path, { headers, body }),
    );
    const forged = { headers: { ...headers, "x-forwarded-for": "127.0.0.1" } };
    context.check("a forged X-Forwarded-For", await browser.statusOf("/api/", forged), 400);

    const later = await addDomain(context, "home-assistant", name);
    const session = { headers: bearer(await logIn(later, user, password)) };
    await context.eventually("the same password opens the same data", "Bell", async () =>
      textAt((await later.send(path, session)).json(), "alias"),
    );
    await stop(context, name);
  },
};

export const giteaInLan: PodDrill = {
  name: "lan-gitea",
  description: "Gitea's form and links work at an address in the LAN, and later at a host name",
  images: [giteaImage, postgresImage],
  run: async (context) => {
    const { name, origin, user, password } = await start(context, "gitea", 3000);
    const browser = Visitor.at(origin);
    await context.eventually("its login page", 200, () => browser.statusOf("/user/login"));
    const forged = { headers: { "x-webauth-user": user, "x-forwarded-for": "127.0.0.1" } };
    context.check("a forged login header", await browser.statusOf("/-/admin", forged), 303);
    const _csrf = browser.cookie("_csrf")?.[1] ?? "";
    await browser.send("/user/login", {
      body: new URLSearchParams({ _csrf, user_name: user, password }),
    });
    context.check("the administrator logs in", await browser.statusOf("/-/admin"), 200);
    const headers = basic(user, password);
    const created = await browser.send("/api/v1/user/repos", { headers, body: { name: "notes" } });
    context.check("its links", textAt(created.json(), "clone_url"), `${origin}/${user}/notes.git`);

    const later = await addDomain(context, "gitea", name);
    await context.eventually(
      "the same repository",
      `https://${hostname}/${user}/notes.git`,
      async () =>
        textAt((await later.send(`/api/v1/repos/${user}/notes`, { headers })).json(), "clone_url"),
    );
    await stop(context, name);
  },
};
