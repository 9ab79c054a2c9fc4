# yaml-language-server: $schema=config/stack.schema.json
# A complete hybrid cluster: two VPS in Hillsboro, three VMs at home, and the services of a household.
# docs/start/shapes.md explains it. Edit the lines marked "yours", and every name below example.org.
config:
  hybrid:cluster:
    name: hybrid
  hybrid:network:
    adminCidrs: [203.0.113.7/32] # yours: the public address of your connection
  hybrid:sites:
    vps: { location: hil }
    home: # yours: all values
      lanCidr: 10.2.0.0/16
      gateway: 10.2.0.1
      nameservers: [10.2.0.1]
      proxmox: { endpoint: "https://10.2.0.2:8006/", node: atlas }
      extensions: [siderolabs/qemu-guest-agent, siderolabs/nfs-utils, siderolabs/zfs, siderolabs/gvisor]
  hybrid:nodes:
    - { name: vps-0, site: vps, role: controlplane, serverType: cpx31, localPathGiB: 40 }
    - { name: vps-1, site: vps, role: controlplane, serverType: cpx31, localPathGiB: 40 }
    - { name: home-0, site: home, role: controlplane, address: 10.2.1.1, vmId: 2101, cores: 4, memoryMiB: 8192 }
    - { name: home-1, site: home, role: worker, address: 10.2.2.1, vmId: 2201, cores: 8, memoryMiB: 32768, localPathGiB: 40 }
    - name: gpu-0
      site: home
      role: worker
      address: 10.2.2.2
      vmId: 2202
      cores: 8
      memoryMiB: 32768
      gpu: { pciPath: "0000:01:00", deviceId: "10de:2b85", subsystemId: "1043:8a30", iommuGroup: 14 } # yours
  hybrid:sharedStorage: { server: 10.2.0.2, path: /tank/shared } # yours: an NFS export

  # Names and certificates
  hybrid:certificates: { email: ops@example.org }
  hybrid:gateway:
    hostnames: [ai.example.org]
  hybrid:dns:
    nameServers:
      - { host: ns1.example.org, node: vps-0 }
      - { host: ns2.example.org, node: vps-1 }
    zones:
      - name: example.org

  # Backups of everything
  hybrid:backup: { bucket: hybrid-backups, endpoint: "https://s3.example.net" } # yours

  # The platform
  hybrid:login:
    hostname: login.example.org
    people:
      - { username: me, email: me@example.org, groups: [admins] }
  hybrid:monitoring:
    hostname: grafana.example.org
    logsGiB: 100
    alerts: { ntfy: true, heartbeat: true }
  hybrid:gitops: { url: "https://git.example.org/me/cluster.git", path: cluster }
  hybrid:harbor: { hostname: registry.example.org }
  hybrid:inference:
    hostname: ai.example.org
    memoryMiB: 16384
    models:
      - { name: "qwen3:14b", weightsMiB: 8871, cacheKiBPerToken: 160 }

  hybrid:apps:
    - { use: website, hostname: www.example.org, replicas: 2, files: { /public/index.html: "<h1>Hello</h1>" } }
    # Work
    - { use: gitea, hostname: git.example.org, database: { site: home } }
    - { use: attic, hostname: nix.example.org }
    - { use: bazel-remote, hostname: bazel.example.org }
    - { use: firecrawl }
    - { use: guacamole, hostname: desk.example.org, database: { site: home }, egress: ["10.2.0.10:3389"] } # yours: the desktops, with the port of RDP
    # The household
    - { use: synapse, hostname: matrix.example.org, database: { site: home } }
    - { use: paperless, hostname: papers.example.org, database: { site: home } }
    - { use: syncthing, hostname: sync.example.org }
    - { use: inventree, hostname: parts.example.org, database: { site: home } }
    # Media
    - { use: jellyfin, hostname: media.example.org, gpu: true }
    - { use: seerr, hostname: requests.example.org }
    - { use: radarr, hostname: radarr.example.org, login: { groups: [admins] } }
    - { use: sonarr, hostname: sonarr.example.org, login: { groups: [admins] } }
    - { use: prowlarr, hostname: prowlarr.example.org, login: { groups: [admins] } }
    - { use: bazarr, hostname: bazarr.example.org, login: { groups: [admins] } }
    - { use: qbittorrent, hostname: torrents.example.org, login: { groups: [admins] }, vpn: { provider: protonvpn } }
