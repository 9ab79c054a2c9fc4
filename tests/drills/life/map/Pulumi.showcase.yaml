# The cluster of the picture in docs/operate/everyday.md#status, and of the drill `map`.
config:
  hybrid:cluster: { name: homelab }
  hybrid:network: { adminCidrs: [203.0.113.7/32] }
  hybrid:sites:
    vps: { location: fsn1 }
    home:
      lanCidr: 192.168.1.0/24
      gateway: 192.168.1.1
      nameservers: [192.168.1.1]
      proxmox: { endpoint: "https://192.168.1.2:8006/", node: pve }
  hybrid:nodes:
    - { name: vps-0, site: vps, role: controlplane, serverType: cx33, localPathGiB: 20, primaryIpv4: { id: 1000001, address: 203.0.113.10 } }
    - { name: vps-1, site: vps, role: controlplane, serverType: cx33, localPathGiB: 20, primaryIpv4: { id: 1000002, address: 203.0.113.11 } }
    - { name: home-0, site: home, role: controlplane, workloads: true, address: 192.168.1.10, vmId: 2100, cores: 4, memoryMiB: 8192 }
    - { name: home-1, site: home, role: worker, address: 192.168.1.11, vmId: 2101, cores: 8, memoryMiB: 16384, localPathGiB: 20 }
    - name: gpu-0
      site: home
      role: worker
      address: 192.168.1.12
      vmId: 2102
      cores: 8
      memoryMiB: 32768
      systemDiskGiB: 128
      gpu: { pciPath: "0000:01:00", deviceId: "10de:2b85", subsystemId: "1043:8a30", iommuGroup: 14 }
  hybrid:certificates: { email: ops@example.org }
  hybrid:gateway: { hostnames: [ai.example.org] }
  hybrid:dns:
    nameServers:
      - { host: ns1.example.org, node: vps-0 }
      - { host: ns2.example.org, node: vps-1 }
    zones: [{ name: example.org }]
  hybrid:inference:
    hostname: ai.example.org
    memoryMiB: 16384
    models: [{ name: "qwen3:14b", weightsMiB: 8871, cacheKiBPerToken: 160 }]
  hybrid:apps:
    - { name: blog, image: "registry.example.org/blog:1.4.0", site: vps, port: 8080, replicas: 2, memoryMiB: 64, hostname: www.example.org }
    - { name: status, image: "registry.example.org/status:2.1.0", site: vps, port: 8080, memoryMiB: 64, hostname: status.example.org }
    - { name: wiki, image: "registry.example.org/wiki:3.0.2", site: home, port: 8080, memoryMiB: 512, hostname: wiki.example.org }
    - { name: photos, image: "registry.example.org/photos:1.9.0", site: home, port: 8080, memoryMiB: 2048, user: 1000, volumes: { /data: 200 }, hostname: photos.example.org }
    - { use: gitea, site: home, hostname: git.example.org }
    - { use: jellyfin, hostname: media.home.example.org, access: home }
