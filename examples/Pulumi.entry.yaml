# yaml-language-server: $schema=node_modules/hybrid/config/stack.schema.json
# The cluster runs at home, and one VPS is its ingress node. docs/start/shapes.md compares the shapes.
config:
  hybrid:cluster:
    name: entry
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
    - { name: vps-0, site: vps, role: worker, serverType: cx23 }
    - name: home-0
      site: home
      role: controlplane
      workloads: true
      address: 192.168.1.10
      vmId: 2100
      cores: 4
      memoryMiB: 8192
      localPathGiB: 20
    - name: home-1
      site: home
      role: controlplane
      workloads: true
      address: 192.168.1.11
      vmId: 2101
      cores: 4
      memoryMiB: 8192
      localPathGiB: 20
    - name: home-2
      site: home
      role: controlplane
      workloads: true
      address: 192.168.1.12
      vmId: 2102
      cores: 4
      memoryMiB: 8192
      localPathGiB: 20
  hybrid:certificates:
    email: ops@example.org # yours
  hybrid:gateway:
    hostnames: [www.example.org] # yours
