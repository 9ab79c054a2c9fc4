# The stack file of the screens in this folder. The drill `newcomer` deploys it.
config:
  hybrid:cluster: { name: main }
  hybrid:sites:
    home: { lanCidr: 10.0.0.0/24, gateway: 10.0.0.1, nameservers: [10.0.0.1], proxmox: { endpoint: "https://10.0.0.2:8006/", node: pve } }
  hybrid:nodes:
    - { name: home-0, site: home, role: controlplane, workloads: true, address: 10.0.0.10, vmId: 200, cores: 4, memoryMiB: 12288, localPathGiB: 20 }
  hybrid:certificates: { email: me@example.org, environment: production }
  hybrid:dns: { target: 203.0.113.7 }
  hybrid:backup: { bucket: backups, endpoint: "https://s3.example.net" }
  hybrid:apps:
    - { use: immich, hostname: photos.example.org }
    - { use: vaultwarden, hostname: passwords.example.org }
    - { name: wiki, image: "ghcr.io/me/wiki:2.4.0", port: 8080, hostname: wiki.example.org }
