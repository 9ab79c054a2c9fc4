import { type ReadyMade, rewritten } from "./entry";

/** Without a password, the web interface accepts everyone. A password that the owner has changed stays. */
const password = `grep -qs '<password>[^<]' "$STHOMEDIR/config.xml" ||
  echo "$ADMIN_PASSWORD" | syncthing generate --no-port-probing --gui-user=admin --gui-password=-`;

export const syncthing: ReadyMade = {
  title: "Syncthing",
  purpose: "file synchronization",
  repositories: ["docker.io/syncthing/syncthing", "lscr.io/linuxserver/syncthing"],
  lowestSafe: [
    {
      versions: ["2.2.0"],
      advisory: "CVE-2026-147690",
      impact: "an accepted device can read remnants of other folders",
    },
  ],
  tested: "2.0.15: a file synced between two instances",
  login: "proxy",
  firstLogin: { user: "admin", secret: "ADMIN_PASSWORD" },
  limits: () => ({
    root: "it becomes the user PUID, who cannot read the settings that root has created",
    files: { "/var/syncthing/config/config.xml": rewritten },
    data: "STHOMEDIR",
  }),
  settings: ({ hostname, hasLanAddress = false }) => ({
    image: "docker.io/syncthing/syncthing:2.2.0",
    site: "home",
    port: 8384,
    // Devices authenticate each other by their keys. Without these ports, they connect through public relays.
    ports: ["tcp", "udp"].map((protocol) => ({
      port: 22000,
      protocol,
      publish: hostname !== undefined || hasLanAddress,
    })),
    secrets: { ADMIN_PASSWORD: { generate: 24 } },
    setup: [{ name: "password", script: password }],
    volumes: { "/var/syncthing": 100 },
    sqlite: ["/var/syncthing/config/index-v2/*.db"],
    user: 1000,
    memoryMiB: 128,
    memoryLimitMiB: 1024,
    health: "/rest/noauth/health",
  }),
};
