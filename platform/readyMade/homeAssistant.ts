import { type ReadyMade, rewritten } from "./entry";

const port = 8123;

/**
 * It answers 400 to a proxy that it does not trust. The same setting in configuration.yaml is a trial, which it
 * reverts after five minutes. It migrates this first version of the file, and the owner's changes stay.
 */
const trustProxy = `mkdir -p /config/.storage
[ ! -e /config/.storage/http ] || exit 0
data='{"use_x_forwarded_for": true, "trusted_proxies": ["'"$HYBRID_PROXY_CIDR"'", "127.0.0.1/32"]}'
echo '{"version": 1, "minor_version": 1, "key": "http", "data": '"$data}" >/config/.storage/http.new
mv /config/.storage/http.new /config/.storage/http`;

/** Its first visitor would become the owner. After the last step of the onboarding, the path does not exist. */
const createOwner = `python3 -c '
import json, os, sys, urllib.error, urllib.request
url = "http://127.0.0.1:${port}/api/onboarding"
try:
    steps = json.load(urllib.request.urlopen(url))
except urllib.error.HTTPError as error:
    sys.exit(0 if error.code == 404 else str(error))
except OSError as error:
    sys.exit(str(error))
if not any(step["step"] == "user" and step["done"] for step in steps):
    user = {"name": "Administrator", "username": "admin", "password": os.environ["ADMIN_PASSWORD"]}
    body = json.dumps({**user, "client_id": os.environ["HYBRID_URL"] + "/", "language": "en"}).encode()
    urllib.request.urlopen(urllib.request.Request(url + "/users", body, {"Content-Type": "application/json"}))
'`;

export const homeAssistant: ReadyMade = {
  title: "Home Assistant",
  purpose: "home automation",
  repositories: [
    "ghcr.io/home-operations/home-assistant",
    "ghcr.io/home-assistant/home-assistant",
    "docker.io/homeassistant/home-assistant",
    "lscr.io/linuxserver/homeassistant",
  ],
  lowestSafe: [
    {
      versions: ["2026.7.0"],
      advisory: "CVE-2026-64824",
      impact: "the restore of a crafted backup can run code",
    },
  ],
  tested: "login of the owner, an automation",
  firstLogin: { user: "admin", secret: "ADMIN_PASSWORD" },
  limits: () => ({ files: { "/config/.storage/.+": rewritten } }),
  settings: ({ homeNetwork, own }) => ({
    // The official image needs root.
    image: "ghcr.io/home-operations/home-assistant:2026.8.3",
    site: "home",
    port,
    secrets: { ADMIN_PASSWORD: { generate: 24 } },
    setup: [
      { name: "proxy", script: trustProxy },
      { name: "owner", when: "beforeRoute", script: createOwner, mounts: [] },
    ],
    egress: ["internet", ...(homeNetwork === undefined ? [] : [homeNetwork])],
    volumes: { "/config": 10 },
    sqlite: ["/config/*.db"],
    // Only root can open a device.
    user: own["devices"] === undefined ? 1000 : 0,
    memoryMiB: 512,
    memoryLimitMiB: 2048,
    startSeconds: 600,
    health: "/manifest.json",
  }),
};
