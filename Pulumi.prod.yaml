# yaml-language-server: $schema=config/stack.schema.json
# The production cluster: two VPS in Hillsboro and three VMs at home. First edit the lines marked "yours".
# docs/reference/configuration.md documents all keys.
# docs/pulumi/deploy.md#plain-pulumi lists the commands that set the secrets.
config:
  hybrid:cluster:
    name: hybrid
    # Yours: add the section hybrid:backup with bucket and endpoint. See docs/operate/backups.md.
    kubernetesVersion: v1.36.8

  hybrid:network:
    # Yours: the public address from which you use the Kubernetes API and the Talos API.
    adminCidrs:
      - 203.0.113.7/32

  hybrid:sites:
    vps:
      location: hil
      # Default: the newest Talos snapshot with matching labels. To use another one:
      # image: {source: snapshot, id: 123456}
    home:
      lanCidr: 10.2.0.0/16
      gateway: 10.2.0.1 # yours
      nameservers: [10.2.0.1] # yours
      # 1492 with PPPoE.
      underlayMtuBytes: 1500
      proxmox:
        endpoint: https://10.2.0.2:8006/ # yours
        # Unless its certificate is publicly trusted, `hybrid up` shows its fingerprint and adds its root as `ca`.
        # For plain Pulumi, copy /etc/pve/pve-root-ca.pem from the host:
        # caFile: pve-root-ca.pem # yours
        node: atlas # yours: name of the Proxmox node
        # Yours: `pvesm status` lists the datastores. With LVM instead of ZFS, use local-lvm for disks and volumes.
        imageDatastore: local
        diskDatastore: local-zfs
        volumeDatastore: local-zfs

  hybrid:nodes:
    # Galera and Vault run on the nodes with a local-path volume: two VPS and one home worker. If more nodes have
    # a volume, select these three with quorumMember: true.
    - name: talos-vps-cp-0
      site: vps
      role: controlplane
      serverType: cpx31
      localPathGiB: 40
      # Yours: an existing primary IP; `hcloud primary-ip list` shows its id. Remove the line to create a new one.
      primaryIpv4: { id: 1000001, address: 5.78.43.147 }
    - name: talos-vps-cp-1
      site: vps
      role: controlplane
      serverType: cpx31
      localPathGiB: 40
      primaryIpv4: { id: 1000002, address: 5.78.106.249 } # id: yours
    - name: talos-pve-cp-0
      site: home
      role: controlplane
      address: 10.2.1.1
      vmId: 2101
      cores: 4
      memoryMiB: 8192
      systemDiskGiB: 64
    - name: talos-pve-worker-0
      site: home
      role: worker
      address: 10.2.2.1
      vmId: 2201
      cores: 8
      memoryMiB: 16384
      systemDiskGiB: 128
      localPathGiB: 40
    - name: talos-pve-gpu-0
      site: home
      role: worker
      address: 10.2.2.2
      vmId: 2202
      cores: 8
      memoryMiB: 32768
      systemDiskGiB: 128
      # RTX 5090. `lspci -nnv -s 01:00` on atlas shows device and subsystem, and
      # `readlink /sys/bus/pci/devices/0000:01:00.0/iommu_group` the group.
      gpu:
        pciPath: "0000:01:00"
        deviceId: "10de:2b85"
        subsystemId: "1043:8a30" # yours
        iommuGroup: 14 # yours

  hybrid:certificates:
    email: ops@example.org # yours

  hybrid:gateway:
    # Yours: host names of your services.
    hostnames:
      - www.example.org
      - ai.example.org

  hybrid:dns:
    # Yours: the name servers to which your registrar delegates the zone, each with its VPS. After a change here,
    # change them at the registrar, too.
    nameServers:
      - { host: ns1.example.org, node: talos-vps-cp-0 }
      - { host: ns2.example.org, node: talos-vps-cp-1 }
    zones:
      - name: example.org
        # Static records. ExternalDNS creates the records of gateway.hostnames.
        records:
          - { name: "@", type: CAA, values: ['0 issue "letsencrypt.org"', '0 iodef "mailto:ops@example.org"'] }
          - { name: "@", type: MX, ttlSeconds: 3600, values: [10 mail.example.net.] }
          - { name: "@", type: TXT, ttlSeconds: 3600, values: ["v=spf1 mx -all"] }
          - { name: _dmarc, type: TXT, ttlSeconds: 3600, values: ["v=DMARC1; p=reject"] }

  hybrid:vault:
    flavor: openbao

  hybrid:inference:
    # Yours: one of gateway.hostnames. Remove the line if you do not need the model server.
    hostname: ai.example.org
    memoryMiB: 16384
    # docs/features/inference.md lists the GPU memory of each model. A preview rejects models that do not fit.
    models:
      - { name: "qwen3:14b", weightsMiB: 8871, cacheKiBPerToken: 160 }
      - { name: "nomic-embed-text:v1.5", weightsMiB: 262, cacheKiBPerToken: 0 }
