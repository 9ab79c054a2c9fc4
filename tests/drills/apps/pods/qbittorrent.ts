import { qbittorrent as entry } from "../../../../platform/readyMade/qbittorrent";
import { factsOf } from "../../../../platform/apps/model/readyMadeSettings";
import {
  addressOf,
  becomesReady,
  type PodDrill,
  shellOf,
} from "../../grounds/realNode/pods/podDrill";
import { generatedSecret } from "../../grounds/secrets";
import { deploy, remove, type SampleApp } from "./sampleApp";

const { image } = entry.settings(factsOf({ use: "qbittorrent" }, {}));

/** The node has no NFS server. */
const app: SampleApp = {
  name: "torrents",
  use: "qbittorrent",
  image,
  egress: "internet",
  shared: {},
  volumes: { "/media": 1 },
  stopSeconds: 20,
};

/** Writes a file and its torrent, and serves both. The torrent names that server as its seed. */
const seedScript = String.raw`mkdir /tmp/seed && cd /tmp/seed && echo hello >note && httpd -p 8000 && python3 -c '
import hashlib, sys
url = b"http://" + sys.argv[1].encode() + b":8000/"
info = b"d6:lengthi6e4:name4:note12:piece lengthi16384e6:pieces20:" + hashlib.sha1(b"hello\n").digest() + b"e"
open("note.torrent", "wb").write(b"d4:info" + info + b"8:url-list%d:%se" % (len(url), url))' "$(hostname -i)"`;

export const qbittorrent: PodDrill = {
  name: "qbittorrent",
  description: "qBittorrent needs its password, downloads a file, and keeps a changed password",
  images: [
    {
      name: image,
      debian: ["qbittorrent-nox", "python3"],
      entrypoint: ["qbittorrent-nox"],
      env: { HOME: "/config", XDG_CONFIG_HOME: "/config", XDG_DATA_HOME: "/config" },
      // As the image's file, it exempts private addresses from the login.
      texts: {
        "/defaults/qBittorrent.conf": String.raw`[LegalNotice]
Accepted=true
[BitTorrent]
Session\DHTEnabled=false
[Preferences]
Connection\ResolvePeerCountries=false
WebUI\AuthSubnetWhitelist=0.0.0.0/0
WebUI\AuthSubnetWhitelistEnabled=true
WebUI\LocalHostAuth=false
`,
      },
    },
  ],
  run: async (context) => {
    await deploy(context, [app]);
    await becomesReady(context, app.name);
    const base = `http://${await addressOf(context, app.name)}:8080/api/v2`;
    const post = (path: string, form: Record<string, string>, cookie = "") =>
      fetch(`${base}/${path}`, {
        method: "POST",
        body: new URLSearchParams(form),
        headers: { cookie, connection: "close" },
      });
    /** The cookie of a session; empty for a wrong password. */
    const logIn = async (text: string): Promise<string> => {
      const { headers } = await post("auth/login", { username: "admin", password: text });
      return headers.get("set-cookie")?.split(";")[0] ?? "";
    };
    const inPod = shellOf(context, app.name, `deployment/${app.name}`, app.name);
    await context.eventually("a stranger", 403, async () => (await post("app/version", {})).status);
    const local = await inPod("wget -qO- http://127.0.0.1:8080/api/v2/app/version");
    context.check("without the proxy, also one in the pod", local.includes("403"), true);
    context.check("the default password", await logIn("adminadmin"), "");
    const session = await logIn(generatedSecret(app.name, "ADMIN_PASSWORD", 24));
    context.check("the generated one", (await post("app/version", {}, session)).status, 200);

    context.check("a seed starts", await inPod(seedScript), "");
    await post("torrents/add", { urls: "http://127.0.0.1:8000/note.torrent" }, session);
    await context.eventually("the download", "hello", () => inPod("cat /media/downloads/note"));

    const changed = "changed by the owner";
    await post("app/setPreferences", { json: `{"web_ui_password": "${changed}"}` }, session);
    const proxy = { SOCKS5_HOST: "127.0.0.1", SOCKS5_USERNAME: '@a "b", c\\' };
    await deploy(context, [{ ...app, env: proxy }]);
    await context.eventually("a new pod", "127.0.0.1", () => inPod("echo $SOCKS5_HOST"));
    await becomesReady(context, app.name);
    const preferences = async (): Promise<unknown> => {
      const answer = await post("app/preferences", {}, await logIn(changed));
      const all = (await answer.json()) as Record<string, unknown>;
      return ["ip", "port", "username", "peer_connections"].map((key) => all[`proxy_${key}`]);
    };
    const expected = [proxy.SOCKS5_HOST, 1080, proxy.SOCKS5_USERNAME, true];
    await context.eventually("the changed password, and the proxy", expected, preferences, 30);
    await remove(context, app.name);
  },
};
