import { scriptFile } from "../../base/kubernetes/scriptFile";
import { type EntryFacts, type ReadyMade, rewritten } from "./entry";
import { mediaDirectories, portsOf, sharedMedia } from "./media";

/**
 * The image's own file lets all private addresses in without a password, and the Gateway has one. qBittorrent rewrites
 * its file, so the step edits it. An existing password and an existing directory stay.
 */
const configure = (hasProxy: boolean): string => `python3 - <<'EOF'
${scriptFile(__dirname, "qbittorrentSettings.py", {
  LOCALHOST_AUTH: String(!hasProxy),
  DOWNLOADS: mediaDirectories.downloads,
})}EOF`;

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
