import { objectsAt, textAt } from "../../../../base/json";
import { becomesReady, type PodDrill } from "../../grounds/realNode/pods/podDrill";
import { busyboxImage } from "../../grounds/realNode/pods/busyboxImage";
import {
  deploy,
  type Entry,
  firstLogin,
  otherPassword,
  restartWith,
  stop,
} from "../../grounds/realNode/ready-made/deployment";
import { postgresImage, query } from "../../grounds/realNode/ready-made/postgres";
import { Provider } from "../../grounds/realNode/ready-made/provider";
import { bearer, Visitor } from "../../grounds/realNode/ready-made/visitor";
import { synapseImage } from "../../grounds/realNode/ready-made/images";

const hostname = "matrix.example.org";
const entry: Entry = { use: "synapse", hostname };
const api = "/_matrix/client/v3";

/** Logs in as a client does. @returns the user's id and access token */
async function logIn(
  browser: Visitor,
  provider: Provider,
  name: string,
): Promise<readonly [string, string]> {
  const redirectUrl = encodeURIComponent("https://client.example.org/");
  const { location } = await browser.send(
    `${api}/login/sso/redirect/oidc-login?redirectUrl=${redirectUrl}`,
  );
  const page = await browser.send(provider.authorize(location, { name, groups: ["users"] }));
  const [, token] = /loginToken=([\w-]+)/.exec(page.body) ?? [];
  const session = (
    await browser.send(`${api}/login`, { body: { type: "m.login.token", token } })
  ).json();
  return [textAt(session, "user_id"), textAt(session, "access_token")];
}

export const synapse: PodDrill = {
  name: "synapse",
  description:
    "Synapse has its administrator, no registration, PostgreSQL and the login, and delivers a message",
  images: [synapseImage, busyboxImage, postgresImage],
  run: async (context) => {
    await deploy(context, entry);
    await context.step("it starts while the provider is down", () =>
      becomesReady(context, "synapse"),
    );
    const provider = new Provider(
      "app-synapse",
      `https://${hostname}/_synapse/client/oidc/callback`,
    );
    await provider.start(context.stage.authority);
    try {
      const client = await Visitor.of(context, "synapse", hostname);
      const withPassword = (user = "", password = "") =>
        client.send(`${api}/login`, {
          body: { type: "m.login.password", identifier: { type: "m.id.user", user }, password },
        });
      const { user, password } = await firstLogin(context, entry);
      const headers = bearer(textAt((await withPassword(user, password)).json(), "access_token"));
      const users = "/_synapse/admin/v2/users";
      context.check(
        "the first password administers",
        await client.statusOf(users, { headers }),
        200,
      );
      context.check("a wrong password", (await withPassword(user, "admin")).status, 403);
      const account = { username: "eve", password: "password-1", auth: { type: "m.login.dummy" } };
      context.check(
        "a stranger registers",
        await client.statusOf(`${api}/register`, { body: account }),
        403,
      );

      const [alice, token] = await logIn(client, provider, "alice");
      context.check("the first login creates an account", alice, `@alice:${hostname}`);
      const asAlice = { headers: bearer(token) };
      context.check("it does not administer", await client.statusOf(users, asAlice), 403);
      const [namesake] = await logIn(client, provider, "admin");
      context.check("a person named admin gets another account", namesake, `@admin1:${hostname}`);

      const created = await client.send(`${api}/createRoom`, {
        headers,
        body: { invite: [alice] },
      });
      const room = `${api}/rooms/${encodeURIComponent(textAt(created.json(), "room_id"))}`;
      await client.send(`${room}/join`, { ...asAlice, body: {} });
      const message = { msgtype: "m.text", body: "hello" };
      await client.send(`${room}/send/m.room.message/1`, { headers, method: "PUT", body: message });
      const newest = async (): Promise<string> => {
        const events = (await client.send(`${room}/messages?dir=b&limit=1`, asAlice)).json();
        return textAt(objectsAt(events, "chunk")[0], "content", "body");
      };
      context.check("a message arrives", await newest(), "hello");
      context.check("a stranger reads it", await client.statusOf(`${room}/messages?dir=b`), 401);
      const stored = "SELECT count(*) FROM events WHERE type = 'm.room.message'";
      context.check("in PostgreSQL", await query(context, "synapse", stored), "1");

      const delegation = (await client.send("/.well-known/matrix/server")).json();
      context.check("the address for other servers", delegation, { "m.server": `${hostname}:443` });
      const keys = async (): Promise<string> =>
        /"verify_keys":.*?\}\}/.exec((await client.send("/_matrix/key/v2/server")).body)?.[0] ?? "";
      const before = await keys();
      context.check("its signing key", before.includes("ed25519:"), true);

      const files = { "/config/own.yaml": "max_upload_size: 200M" };
      await restartWith(context, { ...entry, ...otherPassword, files });
      await context.eventually("a new pod has the session and the message", "hello", newest);
      context.check("and the signing key", await keys(), before);
      context.check("the stored password stays", (await withPassword(user, password)).status, 200);
      context.check(
        "the stack file sets the size of uploads",
        (await client.send("/_matrix/client/v1/media/config", asAlice)).json(),
        { "m.upload.size": 200 * 2 ** 20 },
      );
    } finally {
      provider.stop();
    }
    await stop(context, "synapse");
  },
};
