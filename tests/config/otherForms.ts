import { node } from "./fixture";

const app = (keys: object): object => ({
  apps: [{ name: "a", image: "ghcr.io/me/a:1.0.0", site: "home", user: 1_000, ...keys }],
});

/** Keys of an application in another form, and in the clean one. */
export const appForms: readonly (readonly [written: object, clean: object])[] = [
  [
    { port: "8080", replicas: "2" },
    { port: 8080, replicas: 2 },
  ],
  [
    { memoryMiB: "2Gi", memoryLimitMiB: "2.5 GiB" },
    { memoryMiB: 2_048, memoryLimitMiB: 2_560 },
  ],
  [
    { volumes: { "/a/": "1Ti", "/b": "2048Mi" }, skipBackup: "/a/" },
    { volumes: { "/a": 1_024, "/b": 2 }, skipBackup: ["/a"] },
  ],
  [
    { cpuCores: "70m", startSeconds: "5m", stopSeconds: "45s" },
    { cpuCores: 0.07, startSeconds: 300, stopSeconds: 45 },
  ],
  [{ env: ["A=b=c", "B=", "C=1.10"] }, { env: { A: "b=c", B: "", C: "1.10" } }],
  [{ env: [{ name: "A", value: "b" }] }, { env: { A: "b" } }],
  [{ env: null, ports: null }, {}],
  [
    { port: 80, hostname: "Bücher.Example.ORG." },
    { port: 80, hostname: "xn--bcher-kva.example.org" },
  ],
  [
    { port: 80, hostname: ["bu\u0308cher.de", "straße.de"] },
    { port: 80, hostname: ["xn--bcher-kva.de", "xn--strae-oqa.de"] },
  ],
  [
    {
      ports: [
        22,
        "53/UDP",
        { port: "25", protocol: "TCP", publish: "yes" },
        { port: 26, publish: "2626" },
      ],
    },
    {
      ports: [
        { port: 22 },
        { port: 53, protocol: "udp" },
        { port: 25, protocol: "tcp", publish: true },
        { port: 26, publish: 2626 },
      ],
    },
  ],
  [
    { egress: ["192.168.1.20", "API.example.net"] },
    { egress: ["192.168.1.20/32", "api.example.net"] },
  ],
  [{ egress: "api.example.net" }, { egress: ["api.example.net"] }],
  [
    { command: "serve", args: ["--port", 80] },
    { command: ["serve"], args: ["--port", "80"] },
  ],
  [{ user: "1000:1000", site: "VPS" }, { site: "vps" }],
  [{ schedule: "@daily" }, { schedule: "0 0 * * *" }],
  [{ secrets: { A: { generate: "32" } } }, { secrets: { A: { generate: 32 } } }],
  [
    { containers: [{ name: "b", image: "b:1", env: ["A=b"], memoryMiB: "64Mi" }] },
    { containers: [{ name: "b", image: "b:1", env: { A: "b" } }] },
  ],
];

const zone = (record: object): object => ({
  dns: { zones: [{ name: "example.org", records: [{ name: "a", ...record }] }] },
});

/** Changes of the prod settings in another form, and in the clean one. */
export const otherForms: readonly (readonly [written: object, clean: object])[] = [
  ...appForms.map(([written, clean]) => [app(written), app(clean)] as const),
  [
    { cluster: { talosVersion: "1.13.9", allowDownPeerBypass: "false" } },
    { cluster: { talosVersion: "v1.13.9" } },
  ],
  [
    { cluster: { etcd: { electionMilliseconds: "3s" } } },
    { cluster: { etcd: { electionMilliseconds: 3_000 } } },
  ],
  [{ network: { adminCidrs: "203.0.113.9" } }, { network: { adminCidrs: ["203.0.113.9/32"] } }],
  [
    { network: { adminCidrs: ["203.0.113.9", "2001:db8::9"] } },
    { network: { adminCidrs: ["203.0.113.9/32", "2001:db8::9/128"] } },
  ],
  [{ sites: { vps: { location: "HIL" }, home: { nameservers: "10.2.0.1" } } }, {}],
  [
    node("vpsCp0", { site: "VPS", serverType: "CPX31", localPathGiB: "30Gi" }),
    node("vpsCp0", { localPathGiB: 30 }),
  ],
  [node("homeGpu0", { vmId: "2202", gpu: { pciPath: "01:00", deviceId: "10DE:2B85" } }), {}],
  [
    { gateway: { hostnames: ["*.Example.org", "AI.example.org."] } },
    { gateway: { hostnames: ["*.example.org", "ai.example.org"] } },
  ],
  [
    { registryMirrors: { "Docker.IO": "https://m.example.org" } },
    { registryMirrors: { "docker.io": ["https://m.example.org"] } },
  ],
  [
    zone({ type: "txt", ttlSeconds: "1h", values: [123] }),
    zone({ type: "TXT", ttlSeconds: 3_600, values: ["123"] }),
  ],
  [{ dns: { versions: { powerDns: "v5.0.7" } } }, { dns: { versions: { powerDns: "5.0.7" } } }],
  [{ vault: { refresh: { apiKeySeconds: "2m" } } }, { vault: { refresh: { apiKeySeconds: 120 } } }],
  [
    { policy: { budget: { totalEuros: "99.5" }, openPorts: "25/tcp" } },
    { policy: { budget: { totalEuros: 99.5 }, openPorts: ["25/tcp"] } },
  ],
];

export { app as withApp };
