# yaml-language-server: $schema=node_modules/hybrid/config/stack.schema.json
# Two VPS and two VMs. The cluster survives the loss of any node, and of the home site. docs/start/shapes.md compares the shapes.
config:
  hybrid:cluster:
    name: hybrid
  hybrid:network:
    adminCidrs: [203.0.113.7/32] # yours: the public address of your connection
  hybrid:sites:
    vps: { location: fsn1 }
    home: # yours: all values
      lanCidr: 192.168.1.0/24
      gateway: 192.168.1.1
      nameservers: [192.168.1.1]
      proxmox: { endpoint: "https://192.168.1.2:8006/", node: pve }
  hybrid:nodes:
    - { name: vps-0, site: vps, role: controlplane, serverType: cx33, localPathGiB: 20 }
    - { name: vps-1, site: vps, role: controlplane, serverType: cx33, localPathGiB: 20 }
    - name: home-0
      site: home
      role: controlplane
      address: 192.168.1.10
      vmId: 2100
      cores: 2
      memoryMiB: 4096
    - name: home-1
      site: home
      role: worker
      address: 192.168.1.11
      vmId: 2101
      cores: 8
      memoryMiB: 16384
      localPathGiB: 20
  hybrid:certificates:
    email: ops@example.org # yours
  hybrid:gateway:
    hostnames: [www.example.org] # yours
  # Optional: the cluster serves your zone.
  hybrid:dns:
    nameServers:
      - { host: ns1.example.org, node: vps-0 }
      - { host: ns2.example.org, node: vps-1 }
    zones:
      - name: example.org # yours
  # An application that only your LAN reaches (docs/applications/host-names.md#lan-applications):
  #hybrid:apps: [{ use: jellyfin, hostname: media.home.example.org, access: home }]
