# yaml-language-server: $schema=node_modules/hybrid/config/stack.schema.json
# One machine of your own runs everything, without Proxmox. Each reboot is downtime. See docs/start/machines.md.
config:
  hybrid:cluster:
    name: machine
  hybrid:sites:
    home: # yours: all values
      lanCidr: 192.168.1.0/24
      gateway: 192.168.1.1
      nameservers: [192.168.1.1]
  hybrid:nodes:
    - name: home-0
      site: home
      role: controlplane
      workloads: true
      address: 192.168.1.10 # yours: the address that the machine has now
      cores: 4
      memoryMiB: 15700
      localPathGiB: 20
      machine: # yours: 'hybrid node add' reads it
        mac: "02:00:00:00:00:01"
        disk: { wwid: eui.0000000000000001, sizeGiB: 476 }
        volumesGiB: 350
  hybrid:certificates:
    email: ops@example.org # yours
  hybrid:gateway:
    hostnames: [www.example.org] # yours; its certificate needs a step of docs/applications/host-names.md#from-the-internet
