# yaml-language-server: $schema=node_modules/hybrid/config/stack.schema.json
# Three VMs on three Proxmox hosts, without a VPS. The cluster survives the loss of any host. docs/start/shapes.md compares the shapes.
config:
  hybrid:cluster:
    name: home
  hybrid:sites:
    home: # yours: all values
      lanCidr: 10.0.3.0/24
      gateway: 10.0.3.1
      nameservers: [10.0.3.1]
      proxmox:
        # Use an address that outlives one host: no volume attaches while it is unreachable.
        endpoint: https://10.0.2.10:8006/
        node: pve-0
        vlanId: 3
        # HA needs datastores that all hosts share.
        ha: true
        imageDatastore: cephfs
        diskDatastore: ceph-vm-disks
        volumeDatastore: ceph-vm-disks
  hybrid:nodes:
    - name: home-0
      site: home
      role: controlplane
      workloads: true
      host: pve-0
      address: 10.0.3.16
      vmId: 1030
      cores: 8
      memoryMiB: 16384
      localPathGiB: 20
    - name: home-1
      site: home
      role: controlplane
      workloads: true
      host: pve-1
      address: 10.0.3.17
      vmId: 1031
      cores: 8
      memoryMiB: 16384
      localPathGiB: 20
    - name: home-2
      site: home
      role: controlplane
      workloads: true
      host: pve-2
      address: 10.0.3.18
      vmId: 1032
      cores: 8
      memoryMiB: 16384
      localPathGiB: 20
  hybrid:certificates:
    email: ops@example.org # yours
  hybrid:gateway:
    address: 10.0.3.19 # yours: a free address, outside the range of DHCP
    hostnames: [www.example.org] # yours; its certificate needs a step of docs/applications/host-names.md#from-the-internet
    # If your own reverse proxy terminates TLS:
    #proxy: { address: 10.0.3.2, tls: false }
