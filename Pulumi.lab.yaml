# yaml-language-server: $schema=config/stack.schema.json
# The cluster of `hybrid lab --stack lab`: the production cluster with local addresses. Edit it like your own stack file, for
# example to add a node or to change its size.
config:
  hybrid:cluster:
    name: lab
    kubernetesVersion: v1.36.8
    # Short timeouts, because simulated nodes do not reboot.
    gate:
      timeoutSeconds: 300
      pollSeconds: 0.2
      settleSeconds: 0.2

  hybrid:network:
    # Public address of the simulated home network.
    adminCidrs:
      - 203.0.113.7/32

  hybrid:sites:
    vps:
      location: hil
    home:
      lanCidr: 127.20.1.0/24
      gateway: 127.20.1.254
      nameservers: [127.20.1.254]
      proxmox:
        endpoint: https://127.20.1.253:8006/
        node: atlas
        imageDatastore: local
        diskDatastore: local-zfs
        volumeDatastore: local-zfs

  hybrid:nodes:
    - name: lab-vps-cp-0
      site: vps
      role: controlplane
      serverType: cpx31
      localPathGiB: 40
    - name: lab-vps-cp-1
      site: vps
      role: controlplane
      serverType: cpx31
      localPathGiB: 40
    - name: lab-pve-cp-0
      site: home
      role: controlplane
      address: 127.20.1.1
      vmId: 2101
      cores: 4
      memoryMiB: 8192
      systemDiskGiB: 64
    - name: lab-pve-worker-0
      site: home
      role: worker
      address: 127.20.1.11
      vmId: 2201
      cores: 8
      memoryMiB: 16384
      systemDiskGiB: 128
      localPathGiB: 40
    - name: lab-pve-gpu-0
      site: home
      role: worker
      address: 127.20.1.12
      vmId: 2202
      cores: 8
      memoryMiB: 32768
      systemDiskGiB: 128
      gpu:
        pciPath: "0000:01:00"
        deviceId: "10de:2b85"
        subsystemId: "1043:8a30"
        iommuGroup: 14

  hybrid:certificates:
    email: ops@example.org
    environment: staging

  hybrid:gateway:
    hostnames:
      - www.example.org
      - ai.example.org

  hybrid:dns:
    nameServers:
      - { host: ns1.example.org, node: lab-vps-cp-0 }
      - { host: ns2.example.org, node: lab-vps-cp-1 }
    zones:
      - name: example.org
        dnssec: true
        records:
          - { name: "@", type: CAA, values: ['0 issue "letsencrypt.org"', '0 iodef "mailto:ops@example.org"'] }
          - { name: "@", type: MX, ttlSeconds: 3600, values: [10 mail.example.net.] }
          - { name: "@", type: TXT, ttlSeconds: 3600, values: ["v=spf1 mx -all"] }
          - { name: _dmarc, type: TXT, ttlSeconds: 3600, values: ["v=DMARC1; p=reject"] }

  hybrid:inference:
    # One of gateway.hostnames. Without it, the model server is not installed.
    hostname: ai.example.org
    memoryMiB: 16384
    # docs/features/inference.md lists the GPU memory of each model.
    models:
      - { name: "qwen3:14b", weightsMiB: 8871, cacheKiBPerToken: 160 }
      - { name: "nomic-embed-text:v1.5", weightsMiB: 262, cacheKiBPerToken: 0 }
