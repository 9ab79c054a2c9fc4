import { mkdirSync } from "node:fs";
import { hostname } from "node:os";
import { images } from "../../../../catalog/images";
import { programOf } from "../../grounds/daemons/prerequisites";
import { type Host, Segment } from "../../grounds/daemons/segment";
import {
  becomesReady,
  type Context,
  type PodDrill,
  shellOf,
} from "../../grounds/realNode/pods/podDrill";
import { busyboxImage } from "../../grounds/realNode/pods/busyboxImage";
import {
  deployWith,
  type Entry,
  imageOf,
  sectionsOf,
  stop,
} from "../../grounds/realNode/ready-made/deployment";
import { giteaImage, synapseImage } from "../../grounds/realNode/ready-made/images";
import { postgresImage, query } from "../../grounds/realNode/ready-made/postgres";
import { clientSecret } from "../../grounds/realNode/ready-made/provider";
import { type Answer, Visitor } from "../../grounds/realNode/ready-made/visitor";
import type { Image } from "../../grounds/realNode/images";
import { drillAddress } from "../../grounds/realNode/network";
import { directory } from "../../grounds/daemons/vault/configuration";
import { replaceFile } from "../../grounds/daemons/vault/stage";
import { settingsOf } from "../../grounds/program";
import { createAuthority, serveTls } from "./gateway";
import { Keycloak, keycloakPort } from "./keycloak";
import { clientsIn, hostnames, type Name, realm } from "./stack";

/** Where the login of each application starts, and whether its last answer has let the person in. */
const applications = {
  website: { start: "/", isIn: async (visitor) => (await visitor.send("/")).body === "Hello" },
  gitea: {
    start: "/user/oauth2/login",
    isIn: async (visitor) => (await visitor.statusOf("/user/settings")) === 200,
  },
  synapse: {
    start:
      "/_matrix/client/v3/login/sso/redirect/oidc-login?redirectUrl=https://client.example.org/",
    isIn: (_visitor, { body }) => Promise.resolve(body.includes("loginToken=")),
  },
} satisfies Record<
  string,
  { start: string; isIn(visitor: Visitor, last: Answer): Promise<boolean> }
>;

type Use = keyof typeof applications;

const entry = (use: Use, keys: object = {}): Entry => ({
  use,
  hostname: `${use}.example.org`,
  ...keys,
});
const family = { login: { groups: ["family"] } };
const entries = [
  entry("website", { ...family, files: { "/public/index.html": "Hello", "/public/health": "ok" } }),
  entry("gitea", family),
  entry("synapse"),
];

const otherImages: readonly Image[] = [
  { name: images.caddy },
  { name: imageOf("website"), entrypoint: ["httpd", "-f", "-p", "8080", "-h", "/public"] },
  {
    name: images.oauth2Proxy,
    files: { "/proxy": programOf("oauth2-proxy") },
    entrypoint: ["/proxy"],
    user: "65532",
  },
];

/** @param session has the person's cookies of Keycloak @returns `in`, or who refuses */
async function logIn(context: Context, use: Use, name: Name, session: Visitor): Promise<string> {
  const visitor = await Visitor.of(context, use, `${use}.example.org`);
  const { start, isIn } = applications[use];
  let answer = await session.send((await visitor.send(start)).location);
  const form = /id="kc-form-login".*?action="([^"]+)"/s.exec(answer.body)?.[1];
  if (form !== undefined) {
    const body = new URLSearchParams({ username: name, password: name });
    answer = await session.send(form.replaceAll("&amp;", "&"), { body });
  }
  if (answer.body.includes("Access denied")) return "Keycloak refuses";
  if (!answer.location.includes("code=")) return `Keycloak: ${answer.status} ${answer.location}`;
  const last = await visitor.send(answer.location);
  if (await isIn(visitor, last)) return "in";
  const isRefused = /Forbidden|prohibited|not authorised|not allowed/i.test(last.body);
  return isRefused ? "refused" : `${use}: ${last.status} ${last.location}`;
}

async function startKeycloak(context: Context, host: Host): Promise<Keycloak> {
  // Java resolves the name of its machine.
  await replaceFile("/etc/hosts", `127.0.0.1 localhost ${hostname()}\n`);
  const keycloak = new Keycloak(host);
  await serveTls(drillAddress, {
    [hostnames.provider]: { host: host.address, port: keycloakPort },
  });
  const isSettled = async () => !keycloak.server.isRunning || !!(await keycloak.adminToken());
  await context.eventually("Keycloak has started", true, isSettled, 600);
  return keycloak;
}

export const groups: PodDrill = {
  name: "groups",
  description:
    "a website, Gitea and Synapse trust a private root, and refuse people outside their groups",
  images: [giteaImage, synapseImage, postgresImage, busyboxImage, ...otherImages],
  run: async (context) => {
    mkdirSync(directory, { recursive: true });
    // The images trust the authority of the stage, which stands for the public ones, and not this one.
    const ca = await createAuthority();
    const issuer = `https://${hostnames.provider}/realms/${realm}`;
    const login = { provider: { issuer, ca, restrictedClients: ["app-gitea"] } };
    const [host] = (await Segment.build([{ name: "provider", site: "vps" }])).hosts as [Host];
    const keycloak = await startKeycloak(context, host);
    await keycloak.createRealm(clientsIn(settingsOf(sectionsOf(entries, login))));
    for (const { use } of entries) await keycloak.setSecret(`app-${use}`, clientSecret);
    await deployWith(context, login, entries);
    for (const { use } of entries) await becomesReady(context, use);

    const newSession = (): Visitor => new Visitor(host.address, hostnames.provider, keycloakPort);
    const check = async (use: Use, expected: Partial<Record<Name, string>>): Promise<void> => {
      for (const [name, result] of Object.entries(expected)) {
        const attempt = () => logIn(context, use, name as Name, newSession());
        // Only the way in may need time.
        if (result === "in") await context.eventually(`${name} at ${use}`, result, attempt, 120);
        else context.check(`${name} at ${use}`, await attempt(), result);
      }
    };

    await context.step("the applications enforce their groups", async () => {
      await check("website", { bob: "in", carol: "refused", oscar: "refused" });
      await check("gitea", { bob: "in", carol: "refused", alice: "refused", oscar: "refused" });
      await check("synapse", { alice: "in", bob: "in", mallory: "refused", oscar: "refused" });
      const accounts = "SELECT split_part(name, ':', 1) FROM users ORDER BY 1";
      context.check(
        "Synapse's accounts",
        await query(context, "synapse", accounts),
        "@admin\n@alice\n@bob",
      );
      const roots = await shellOf(
        context,
        "gitea",
        "deployment/gitea",
        "gitea",
      )("cat $SSL_CERT_FILE");
      context.check(
        "the public roots stay",
        roots,
        (ca + context.stage.authority.certificatePem).trim(),
      );
    });
    await context.step("a person with an account leaves the groups", async () => {
      await keycloak.removeFromGroups("bob");
      for (const use of ["website", "gitea", "synapse"] as const)
        await check(use, { bob: "refused" });
    });
    await context.step("Gitea with two groups needs a restricted client", async () => {
      const withTwo = [entry("gitea")];
      await stop(context, "gitea");
      await deployWith(context, login, withTwo);
      await becomesReady(context, "gitea");
      await check("gitea", { carol: "in" });
      const session = newSession();
      const stranger = () => logIn(context, "gitea", "mallory", session);
      context.check("a stranger, as the preview warns", await stranger(), "in");
      for (const client of clientsIn(settingsOf(sectionsOf(withTwo, login))))
        if (client.title === "gitea") await keycloak.restrict(client);
      const refused = "Keycloak refuses";
      context.check("the stranger with a session of Keycloak", await stranger(), refused);
      await check("gitea", { alice: "in", carol: "in", mallory: refused, oscar: refused });
    });
  },
};
