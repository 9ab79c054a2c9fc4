# yaml-language-server: $schema=node_modules/hybrid/config/stack.schema.json
# One VM at home runs everything. Each reboot is downtime. docs/start/shapes.md compares the shapes.
config:
  hybrid:cluster:
    name: one-vm
  hybrid:sites:
    home: # yours: all values
      lanCidr: 192.168.1.0/24
      gateway: 192.168.1.1
      nameservers: [192.168.1.1]
      proxmox: { endpoint: "https://192.168.1.2:8006/", node: pve }
  hybrid:nodes:
    - name: home-0
      site: home
      role: controlplane
      workloads: true
      address: 192.168.1.10 # yours: a free address
      vmId: 2100
      cores: 4
      memoryMiB: 12288
      localPathGiB: 20
  hybrid:certificates:
    email: ops@example.org # yours
  hybrid:gateway:
    hostnames: [www.example.org] # yours; its certificate needs a step of docs/applications/host-names.md#from-the-internet
