import { manyPorts, type Rejection, web } from "./fixture";

/** Invalid and conflicting networks, ports and URLs. */
export const rejectedNetworks: readonly Rejection[] = [
  [
    "a pod network with host bits",
    { network: { podCidr: "10.244.0.1/16" } },
    ['network.podCidr: expected a network without host bits, got "10.244.0.1/16"'],
  ],
  [
    "an admin network with host bits",
    { network: { adminCidrs: ["203.0.113.7/32", "2001:db8::7/64"] } },
    ['network.adminCidrs[1]: expected a network without host bits, got "2001:db8::7/64"'],
  ],
  [
    "a pod network inside the home LAN",
    { network: { podCidr: "10.2.128.0/17" } },
    [
      'network.podCidr: expected a network that overlaps no other, got "10.2.128.0/17", which overlaps hybrid:sites.home.lanCidr "10.2.0.0/16"',
    ],
  ],
  [
    "a service network that overlaps the pod network",
    { network: { serviceCidr: "10.244.0.0/20" } },
    [
      'network.serviceCidr: expected a network that overlaps no other, got "10.244.0.0/20", which overlaps hybrid:network.podCidr "10.244.0.0/16"',
    ],
  ],
  [
    "a reserved network that overlaps the service network",
    { network: { reservedCidrs: { vpn: "10.100.0.0/16" } } },
    [
      'network.reservedCidrs.vpn: expected a network that overlaps no other, got "10.100.0.0/16", which overlaps hybrid:network.serviceCidr "10.96.0.0/12"',
    ],
  ],
  [
    "an overlapping reserved network and an invalid one",
    { network: { reservedCidrs: { office: "192.168.0.0", vpn: "10.100.0.0/16" } } },
    [
      'network.reservedCidrs.office: expected an IPv4 or IPv6 network in CIDR notation, got "192.168.0.0"',
      'network.reservedCidrs.vpn: expected a network that overlaps no other, got "10.100.0.0/16", which overlaps hybrid:network.serviceCidr "10.96.0.0/12"',
    ],
  ],
  [
    "overlapping reserved networks",
    { network: { reservedCidrs: { office: "192.168.0.0/16", lab: "192.168.7.0/24" } } },
    [
      'network.reservedCidrs.lab: expected a network that overlaps no other, got "192.168.7.0/24", which overlaps hybrid:network.reservedCidrs.office "192.168.0.0/16"',
    ],
  ],
  [
    "a reserved network in the KubeSpan range",
    { network: { reservedCidrs: { vpn: "fd12:3456::/32" } } },
    [
      'network.reservedCidrs.vpn: expected a network that overlaps no other, got "fd12:3456::/32", which overlaps fd00::/8 (KubeSpan)',
    ],
  ],
  [
    "a reserved network with the metadata service",
    { network: { reservedCidrs: { meta: "169.254.0.0/16" } } },
    [
      'network.reservedCidrs.meta: expected a network that overlaps no other, got "169.254.0.0/16", which overlaps 169.254.0.0/16 (link-local: metadata service and Talos host DNS)',
    ],
  ],
  [
    "a service network on loopback",
    { network: { serviceCidr: "127.16.0.0/16" } },
    [
      'network.serviceCidr: expected a network that overlaps no other, got "127.16.0.0/16", which overlaps 127.0.0.0/8 (loopback)',
    ],
  ],
  [
    "a pod network in the multicast range",
    { network: { podCidr: "224.0.0.0/16" } },
    [
      'network.podCidr: expected a network that overlaps no other, got "224.0.0.0/16", which overlaps 224.0.0.0/4 (multicast)',
    ],
  ],
  [
    "a public pod network",
    { network: { podCidr: "8.8.0.0/16" } },
    [
      'network.podCidr: expected a network in 10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16, 100.64.0.0/10, got "8.8.0.0/16"; pods could not reach its public addresses',
    ],
  ],
  [
    "a pod network larger than /8",
    { network: { podCidr: "10.0.0.0/7" } },
    [
      'network.podCidr: expected a network that overlaps no other, got "10.0.0.0/7", which overlaps hybrid:sites.home.lanCidr "10.2.0.0/16"',
      'network.serviceCidr: expected a network that overlaps no other, got "10.96.0.0/12", which overlaps hybrid:network.podCidr "10.0.0.0/7"',
      'network.podCidr: expected /8 or smaller, got "10.0.0.0/7"',
      'network.podCidr: expected a network in 10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16, 100.64.0.0/10, got "10.0.0.0/7"; pods could not reach its public addresses',
    ],
  ],
  [
    "a pod network too small for its nodes",
    { network: { podCidr: "10.244.0.0/22" } },
    ['network.podCidr: expected /21 or larger, a /24 for each of 5 nodes, got "10.244.0.0/22"'],
  ],
  [
    "a service network too small",
    { network: { serviceCidr: "10.96.0.0/25" } },
    ['network.serviceCidr: expected a size from /12 to /24, got "10.96.0.0/25"'],
  ],
  [
    "a service network too large",
    { network: { serviceCidr: "10.64.0.0/10" } },
    ['network.serviceCidr: expected a size from /12 to /24, got "10.64.0.0/10"'],
  ],
  [
    "admin networks that contain the whole internet",
    { network: { adminCidrs: ["0.0.0.0/0", "::/0"] } },
    [
      'network.adminCidrs[0]: expected /8 or smaller, got "0.0.0.0/0"; the Kubernetes and Talos APIs must not be open to the internet',
      'network.adminCidrs[1]: expected /20 or smaller, got "::/0"; the Kubernetes and Talos APIs must not be open to the internet',
    ],
  ],
  [
    "two admin networks that together contain the whole internet",
    { network: { adminCidrs: ["0.0.0.0/1", "128.0.0.0/1"] } },
    [
      'network.adminCidrs[0]: expected /8 or smaller, got "0.0.0.0/1"; the Kubernetes and Talos APIs must not be open to the internet',
      'network.adminCidrs[1]: expected /8 or smaller, got "128.0.0.0/1"; the Kubernetes and Talos APIs must not be open to the internet',
    ],
  ],
  [
    "a private admin network",
    { network: { adminCidrs: ["192.168.1.0/24"] } },
    [
      'network.adminCidrs[0]: expected a public network, got "192.168.1.0/24", which is in 192.168.0.0/16 (private)',
    ],
  ],
  [
    "a private network and one with host bits for the Kubernetes API",
    { network: { kubernetesCidrs: ["0.0.0.0/0", "192.168.1.0/24", "198.51.100.7/24"] } },
    [
      'network.kubernetesCidrs[2]: expected a network without host bits, got "198.51.100.7/24"',
      'network.kubernetesCidrs[1]: expected a public network, got "192.168.1.0/24", which is in 192.168.0.0/16 (private)',
    ],
  ],
  [
    "more than 100 networks for the Kubernetes API",
    {
      network: {
        kubernetesCidrs: Array.from({ length: 100 }, (_, index) => `203.1.${index}.0/24`),
      },
    },
    [
      "network.kubernetesCidrs: expected at most 100 networks together with adminCidrs, got 101; a rule of a Hetzner firewall has a limit of 100 networks",
    ],
  ],
  [
    "a duplicate admin network",
    { network: { adminCidrs: ["203.0.113.7/32", "203.0.113.7/32"] } },
    [
      'network.adminCidrs[1]: expected a unique admin network, got "203.0.113.7/32", which hybrid:network.adminCidrs[0] uses',
    ],
  ],
  [
    "a published etcd port",
    {
      network: { publishedPorts: [...web, { protocol: "tcp", port: 2380, description: "etcd" }] },
    },
    ["network.publishedPorts[2]: expected a port of a public service, got 2380/tcp: etcd"],
  ],
  [
    "a published Kubernetes API port",
    { network: { publishedPorts: [...web, { protocol: "tcp", port: 6443, description: "API" }] } },
    [
      "network.publishedPorts[2]: expected a port of a public service, got 6443/tcp: the Kubernetes API, open to network.adminCidrs",
    ],
  ],
  [
    "a published VXLAN port",
    {
      network: { publishedPorts: [...web, { protocol: "udp", port: 8472, description: "VXLAN" }] },
    },
    [
      "network.publishedPorts[2]: expected a port of a public service, got 8472/udp: VXLAN, which runs over KubeSpan",
    ],
  ],
  [
    "a published KubeSpan port",
    {
      network: { publishedPorts: [...web, { protocol: "udp", port: 51820, description: "mesh" }] },
    },
    [
      "network.publishedPorts[2]: expected a port of a public service, got 51820/udp: KubeSpan, always open",
    ],
  ],
  [
    "a duplicate published port",
    { network: { publishedPorts: [...web, { protocol: "tcp", port: 443, description: "again" }] } },
    [
      'network.publishedPorts[2]: expected a unique published port, got "443/tcp", which hybrid:network.publishedPorts[1] uses',
    ],
  ],
  [
    "more than 100 admin networks",
    { network: { adminCidrs: Array.from({ length: 101 }, (_, index) => `203.0.${index}.0/24`) } },
    [
      "network.adminCidrs: expected at most 100 networks, got 101; a rule of a Hetzner firewall has a limit of 100 networks",
    ],
  ],
  [
    "more than 47 published ports without DNS",
    { network: { publishedPorts: manyPorts(48) }, dns: { zones: [] } },
    [
      "network.publishedPorts: expected at most 47 ports, got 48; a Hetzner firewall has a limit of 50 rules, of which the cluster needs 3",
    ],
  ],
  [
    "more than 45 published ports with DNS",
    { network: { publishedPorts: manyPorts(46) } },
    [
      "network.publishedPorts: expected at most 45 ports, got 46; a Hetzner firewall has a limit of 50 rules, of which the cluster needs 5",
    ],
  ],
  [
    "only IPv6 admin networks",
    { network: { adminCidrs: ["2001:db8:7::/64"] } },
    [
      'network.adminCidrs: expected at least one IPv4 network, got ["2001:db8:7::/64"]; a VPS has only an IPv4 address',
    ],
  ],
  [
    "an underlay MTU below 1360",
    { sites: { home: { underlayMtuBytes: 1_359 } } },
    [
      "sites.home.underlayMtuBytes: expected 1360 to 9000, got 1359; KubeSpan needs 1280 bytes and adds 80 to each packet",
    ],
  ],
  [
    "an underlay MTU above 9000",
    { sites: { vps: { underlayMtuBytes: 9_001 } } },
    ["sites.vps.underlayMtuBytes: expected 1360 to 9000, got 9001"],
  ],
  [
    "a gateway outside the home LAN",
    { sites: { home: { gateway: "10.3.0.1" } } },
    ['sites.home.gateway: expected an address in the home LAN 10.2.0.0/16, got "10.3.0.1"'],
  ],
  [
    "a gateway on the broadcast address",
    { sites: { home: { gateway: "10.2.255.255" } } },
    [
      'sites.home.gateway: expected a host address, got "10.2.255.255", the broadcast address of 10.2.0.0/16',
    ],
  ],
  [
    "a home LAN of two addresses",
    { sites: { home: { lanCidr: "10.2.0.0/31" } } },
    [
      'sites.home.lanCidr: expected /30 or larger, got "10.2.0.0/31", which has no address for a node in addition to the router',
    ],
  ],
  [
    "a home LAN without the home nodes",
    { sites: { home: { lanCidr: "10.3.0.0/16", gateway: "10.3.0.1" } } },
    [
      'nodes[2].address: expected an address in the home LAN 10.3.0.0/16, got "10.2.1.1"',
      'nodes[3].address: expected an address in the home LAN 10.3.0.0/16, got "10.2.2.1"',
      'nodes[4].address: expected an address in the home LAN 10.3.0.0/16, got "10.2.2.2"',
    ],
  ],
  [
    "a duplicate DNS resolver",
    { sites: { home: { nameservers: ["10.2.0.1", "10.2.0.1"] } } },
    [
      'sites.home.nameservers[1]: expected a unique DNS resolver, got "10.2.0.1", which hybrid:sites.home.nameservers[0] uses',
    ],
  ],
  [
    "a Proxmox endpoint with a password",
    { sites: { home: { proxmox: { endpoint: "https://root:hunter2@10.2.0.2:8006/" } } } },
    ["sites.home.proxmox.endpoint: expected a URL without user, password, query and fragment"],
  ],
  [
    "a Proxmox endpoint with a path",
    { sites: { home: { proxmox: { endpoint: "https://10.2.0.2:8006/api2/json" } } } },
    [
      'sites.home.proxmox.endpoint: expected a URL without a path, got the path "/api2/json"; the provider adds the path of the API',
    ],
  ],
  [
    "a mirror on another host of the upstream registry",
    { registryMirrors: { "docker.io": ["https://registry-1.docker.io"] } },
    [
      'registryMirrors["docker.io"][0]: expected a mirror, got "registry-1.docker.io", the registry itself, which is always the last endpoint',
    ],
  ],
  [
    "a mirror with the host of the upstream registry",
    { registryMirrors: { "ghcr.io": ["https://ghcr.io/v2"] } },
    [
      'registryMirrors["ghcr.io"][0]: expected a mirror, got "ghcr.io", the registry itself, which is always the last endpoint',
    ],
  ],
  [
    "a mirror with a token in its URL",
    { registryMirrors: { "ghcr.io": ["https://mirror.example.org/?token=hunter2"] } },
    ['registryMirrors["ghcr.io"][0]: expected a URL without user, password, query and fragment'],
  ],
  [
    "a duplicate mirror",
    {
      registryMirrors: { "ghcr.io": ["https://mirror.example.org", "https://mirror.example.org"] },
    },
    [
      'registryMirrors["ghcr.io"][1]: expected each mirror once, got "https://mirror.example.org" twice',
    ],
  ],
  [
    "a wildcard host name outside all zones",
    { gateway: { hostnames: ["*.example.net"] }, inference: { hostname: undefined } },
    [
      'gateway.hostnames[0]: expected a host name without a wildcard, got "*.example.net"; wildcard certificates need a zone in hybrid:dns',
    ],
  ],
  [
    "a duplicate host name",
    {
      gateway: { hostnames: ["www.example.org", "www.example.org"] },
      inference: { hostname: undefined },
    },
    [
      'gateway.hostnames[1]: expected a unique host name, got "www.example.org", which hybrid:gateway.hostnames[0] uses',
    ],
  ],
  [
    "more than 63 host names",
    {
      gateway: { hostnames: Array.from({ length: 64 }, (_, index) => `w${index}.example.org`) },
      inference: { hostname: undefined },
    },
    ["gateway.hostnames: expected at most 63 host names, got 64"],
  ],
  [
    "host names without published ports 80 and 443",
    { network: { publishedPorts: [] } },
    [
      "network.publishedPorts: expected 80/tcp in the list, got none; the Gateway needs it for HTTP-01 challenges",
      "network.publishedPorts: expected 443/tcp in the list, got none; the Gateway needs it for HTTPS",
    ],
  ],
];
