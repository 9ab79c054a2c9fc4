import { textAt } from "../../../../base/json";
import {
  becomesReady,
  type Context,
  type PodDrill,
  shellOf,
} from "../../grounds/realNode/pods/podDrill";
import {
  deploy,
  type Entry,
  firstLogin,
  imageOf,
  otherPassword,
  restartWith,
  stop,
} from "../../grounds/realNode/ready-made/deployment";
import { basic, Visitor } from "../../grounds/realNode/ready-made/visitor";

const hostname = "sync.example.org";
/** Without the proxy, its own password is all that protects it. */
const first: Entry = { use: "syncthing", hostname, login: false };
const second: Entry = { use: "syncthing", name: "peer" };

/** Logs in. @returns a function that calls the API, and the device's id */
async function session(context: Context, entry: Entry, name: string) {
  const { user, password } = await firstLogin(context, entry);
  const visitor = await Visitor.of(context, name, hostname);
  await visitor.send("/", { headers: basic(user, password) });
  const [header = "", token = ""] = visitor.cookie("CSRF-Token-") ?? [];
  const api = (path: string, body?: object, method?: string) =>
    visitor.send(`/rest/${path}`, {
      headers: { [`X-${header}`]: token },
      ...(body && { body }),
      ...(method && { method }),
    });
  return { name, api, id: textAt((await api("system/status")).json(), "myID") };
}

export const syncthing: PodDrill = {
  name: "syncthing",
  description: "Syncthing needs its password, keeps a changed one, and copies a file to another",
  images: [
    {
      name: imageOf("syncthing"),
      conda: ["syncthing=2.0.15"],
      entrypoint: ["syncthing"],
      env: {
        HOME: "/var/syncthing",
        STHOMEDIR: "/var/syncthing/config",
        STGUIADDRESS: "0.0.0.0:8384",
      },
    },
  ],
  run: async (context) => {
    await deploy(context, first, second);
    await becomesReady(context, "syncthing");
    await becomesReady(context, "peer");
    const stranger = await Visitor.of(context, "syncthing", hostname);
    const opens = async (password: string): Promise<number> =>
      stranger.statusOf("/rest/noauth/auth/password", { body: { username: "admin", password } });
    await stranger.send("/");
    const [header = "", token = ""] = stranger.cookie("CSRF-Token-") ?? [];
    const withToken = { headers: { [`X-${header}`]: token } };
    context.check(
      "a stranger reads the configuration",
      await stranger.statusOf("/rest/config", withToken),
      403,
    );
    context.check("a wrong password", await opens("admin"), 403);

    const one = await session(context, first, "syncthing");
    const other = await session(context, second, "peer");
    for (const [own, peer] of [
      [one, other],
      [other, one],
    ] as const) {
      const addresses = [`tcp://${peer.name}.${peer.name}:22000`];
      await own.api("config/devices", { deviceID: peer.id, addresses });
      const folder = {
        id: "notes",
        path: "~/notes",
        rescanIntervalS: 5,
        devices: [{ deviceID: peer.id }],
      };
      context.check(
        `the administrator of ${own.name} shares a folder`,
        (await own.api("config/folders", folder)).status,
        200,
      );
    }
    const shell = (name: string) => shellOf(context, name, `deployment/${name}`, name);
    await shell("syncthing")("mkdir -p ~/notes && echo hello >~/notes/note");
    await context.eventually("the file arrives", "hello", () => shell("peer")("cat ~/notes/note"));

    await one
      .api("config/gui", { password: "changed by the owner" }, "PATCH")
      .catch(() => undefined);
    await context.eventually("a changed password", 204, () => opens("changed by the owner"));
    await restartWith(context, { ...first, ...otherPassword });
    await context.eventually("the stored password stays", 204, () => opens("changed by the owner"));
    await Promise.all([stop(context, "syncthing"), stop(context, "peer")]);
  },
};
