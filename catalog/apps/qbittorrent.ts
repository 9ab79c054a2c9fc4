import { type EntryFacts, type ReadyMade, rewritten } from "./entry";
import { mediaDirectories, portsOf, sharedMedia } from "./media";

/**
 * The image's own file lets all private addresses in without a password, and the Gateway has one. qBittorrent rewrites
 * its file, so the step edits it. An existing password and an existing directory stay.
 */
const configure = (hasProxy: boolean): string => String.raw`python3 - <<'EOF'
import base64, configparser, hashlib, os, pathlib

file = pathlib.Path("/config/qBittorrent/qBittorrent.conf")
settings = configparser.RawConfigParser(delimiters="=", strict=False)
settings.optionxform = str
settings.read(file if file.exists() else "/defaults/qBittorrent.conf", "utf-8")

def put(section, key, value, replaces=True):
    key = key.replace("/", "\\")
    if not settings.has_section(section):
        settings.add_section(section)
    if replaces or not settings.has_option(section, key):
        settings.set(section, key, value)

def text(variable):
    value = os.environ.get(variable, "").replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")
    return '"' + ("@" if value.startswith("@") else "") + value + '"'

salt = os.urandom(16)
digest = hashlib.pbkdf2_hmac("sha512", os.environ["ADMIN_PASSWORD"].encode(), salt, 100000)
hashed = b":".join(map(base64.b64encode, [salt, digest])).decode()
put("Preferences", "WebUI/Password_PBKDF2", '"@ByteArray(' + hashed + ')"', False)
put("Preferences", "WebUI/AuthSubnetWhitelistEnabled", "false")
put("Preferences", "WebUI/CSRFProtection", "true")
# The proxy of the login connects from 127.0.0.1.
put("Preferences", "WebUI/LocalHostAuth", "${String(!hasProxy)}")
if os.access("/media", os.W_OK):
    put("BitTorrent", "Session/DefaultSavePath", "${mediaDirectories.downloads}", False)
    os.makedirs("${mediaDirectories.downloads}", exist_ok=True)
if "SOCKS5_HOST" in os.environ:
    put("Network", "Proxy/Type", "SOCKS5")
    put("Network", "Proxy/IP", text("SOCKS5_HOST"))
    put("Network", "Proxy/Port", str(int(os.environ.get("SOCKS5_PORT", 1080))))
    put("Network", "Proxy/AuthEnabled", str("SOCKS5_USERNAME" in os.environ).lower())
    put("Network", "Proxy/Username", text("SOCKS5_USERNAME"))
    put("Network", "Proxy/Password", text("SOCKS5_PASSWORD"))
    for key in "HostnameLookupEnabled", "Profiles/BitTorrent", "Profiles/Misc", "Profiles/RSS":
        put("Network", "Proxy/" + key, "true")
    # The first start copies the second key over HostnameLookupEnabled.
    for key in "ProxyPeerConnections", "ProxyHostnameLookup":
        put("BitTorrent", "Session/" + key, "true")
file.parent.mkdir(exist_ok=True)
new = file.with_suffix(".edited")
with new.open("w", encoding="utf-8") as output:
    settings.write(output, space_around_delimiters=False)
new.replace(file)
EOF`;

/** With a proxy, the network policy allows no other host. All its ports are open, because it chooses one for each UDP relay. */
function proxyEgress({ own }: EntryFacts): readonly string[] | undefined {
  const host = (own["env"] as Readonly<Record<string, unknown>> | undefined)?.["SOCKS5_HOST"];
  if (typeof host !== "string" || own["vpn"] !== undefined) return undefined;
  if (/^\d+(\.\d+){3}$/.test(host)) return [`${host}/32`];
  return /^[\w-]+(\.[\w-]+)+$/.test(host) ? [host.toLowerCase()] : undefined;
}

export const qbittorrent: ReadyMade = {
  title: "qBittorrent",
  purpose: "BitTorrent client",
  repositories: [
    "ghcr.io/home-operations/qbittorrent",
    "docker.io/qbittorrentofficial/qbittorrent-nox",
    "lscr.io/linuxserver/qbittorrent",
    "docker.io/linuxserver/qbittorrent",
    "ghcr.io/hotio/qbittorrent",
  ],
  tested: "4.5.2: a download",
  login: "proxy",
  isForAdministrators: true,
  firstLogin: { user: "admin", secret: "ADMIN_PASSWORD" },
  missing: (facts) =>
    (facts.own["vpn"] ?? facts.own["egress"] ?? proxyEgress(facts)) === undefined
      ? [
          {
            key: "vpn",
            expected: "a VPN or a SOCKS5 proxy; without one, all peers see your address",
            edit: "add 'vpn: {provider: <name>}' (docs/applications/apps.md#vpn), 'env: {SOCKS5_HOST: <host without port>}', or 'egress: internet' for neither,",
          },
        ]
      : [],
  example: { vpn: { provider: "protonvpn" } },
  limits: () => ({ files: { "/config/.*/qBittorrent.conf": rewritten }, port: "QBT_WEBUI_PORT" }),
  settings: (facts) => {
    const egress = proxyEgress(facts);
    return {
      image: "ghcr.io/home-operations/qbittorrent:5.2.3",
      site: "home",
      ...portsOf("qbittorrent"),
      secrets: { ADMIN_PASSWORD: { generate: 24 } },
      setup: [{ name: "configure", script: configure(facts.login) }],
      ...(egress && { egress }),
      volumes: { "/config": 1 },
      shared: sharedMedia,
      user: 1000,
      memoryMiB: 256,
      // The page cache of its files counts too.
      memoryLimitMiB: 4096,
      // It saves the state of each torrent when it stops.
      stopSeconds: 120,
      health: "/",
    };
  },
};
