import { type ReadyMade, rewritten } from "./entry";
import { keysOf, type MediaAddress, mediaSiblings, sharedMedia } from "./media";

/** Bazarr rewrites its file, so the step edits it. An existing password and existing connections stay. */
const configure = (
  hasProxy: boolean,
  managers: readonly MediaAddress[],
): string => `python3 - <<'EOF'
import hashlib, os, pathlib, sys
sys.path.append("/app/bin/libs")
import yaml

file = pathlib.Path("/config/config/config.yaml")
settings = (file.exists() and yaml.safe_load(file.read_text())) or {}
auth = settings.setdefault("auth", {})
auth["type"] = ${hasProxy ? "None" : 'auth.get("type") or "form"'}
if not auth.get("password"):
    auth.update(username="admin", password=hashlib.md5(os.environ["ADMIN_PASSWORD"].encode()).hexdigest())
settings.setdefault("analytics", {"enabled": False})
for use, host, port, key in ${JSON.stringify(managers.map((manager) => [manager.use, manager.host, manager.port, manager.keyVariable]))}:
    manager = settings.setdefault(use, {})
    if not manager.get("apikey"):
        manager.update(ip=host, port=port, apikey=os.environ[key])
        settings.setdefault("general", {})["use_" + use] = True
file.parent.mkdir(exist_ok=True)
new = file.with_suffix(".new")
new.write_text(yaml.safe_dump(settings))
new.replace(file)
EOF`;

export const bazarr: ReadyMade = {
  title: "Bazarr",
  purpose: "subtitles for Radarr and Sonarr",
  repositories: [
    "ghcr.io/home-operations/bazarr",
    "lscr.io/linuxserver/bazarr",
    "docker.io/linuxserver/bazarr",
    "ghcr.io/hotio/bazarr",
  ],
  lowestSafe: [
    {
      versions: ["1.6.3"],
      advisory: "CVE-2026-130156",
      impact: "whoever reaches its API can read and write its files",
    },
  ],
  login: "proxy",
  isForAdministrators: true,
  // In 1.5, its own login does not cover all routes.
  openToStrangers: "download its log",
  firstLogin: {
    user: "admin",
    secret: "ADMIN_PASSWORD",
    isReplacedByLogin: true,
    note: "Choose languages and providers under Settings.",
  },
  limits: () => ({ files: { "/config/config/config.yaml": rewritten }, port: "BAZARR__PORT" }),
  settings: (facts) => {
    const managers = mediaSiblings(facts, "radarr", "sonarr");
    return {
      image: "ghcr.io/home-operations/bazarr:1.6.3",
      site: "home",
      port: 6767,
      secrets: { ADMIN_PASSWORD: { generate: 24 } },
      setup: [
        { name: "configure", script: configure(facts.login, managers), secrets: keysOf(managers) },
      ],
      calls: managers.map(({ name }) => name),
      volumes: { "/config": 1 },
      sqlite: ["/config/db/*.db"],
      shared: sharedMedia,
      user: 1000,
      memoryMiB: 256,
      memoryLimitMiB: 1024,
      health: "/api/system/ping",
    };
  },
};
