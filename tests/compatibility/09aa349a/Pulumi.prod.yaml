encryptionsalt: v1:oxq/QNzJZGQ=:v1:nIf4I6Xe2muQXkYs:GMiM1SO77QSZA3njFaLk4/48bMnA6A==
config:
  apps:smtpPassword:
    secure: v1:rpbTKr9f0At4pVE4:0+85WrYdb2CDzodfalEZZsD1aqSW
  apps:ghcrToken:
    secure: v1:VEVJ/m5iy68iidMQ:FbmhJZHF6u8HOtsLAWlVrDwPFQUD
  apps:vpnPrivateKey:
    secure: v1:KOKWQnkQZLufGWiS:fUAPYBdvw5682VYmfsE/gmwHFWgU
  hybrid:cluster:
    name: hybrid
    talosVersion: v1.14.8
    kubernetesVersion: v1.36.8
    gate:
      pollSeconds: 0.2
      settleSeconds: 0.2
  hybrid:network:
    adminCidrs:
      - 203.0.113.7/32
  hybrid:sites:
    vps:
      location: hil
    home:
      lanCidr: 127.124.1.0/24
      gateway: 127.124.1.254
      nameservers:
        - 127.124.1.254
      proxmox:
        endpoint: https://127.124.1.253:8006/
        node: atlas
        imageDatastore: local
        diskDatastore: local-zfs
        volumeDatastore: local-zfs
  hybrid:nodes:
    - name: talos-vps-cp-0
      site: vps
      role: controlplane
      serverType: cpx31
      localPathGiB: 40
    - name: talos-vps-cp-1
      site: vps
      role: controlplane
      serverType: cpx31
      localPathGiB: 40
    - name: talos-pve-cp-0
      site: home
      role: controlplane
      address: 127.124.1.1
      vmId: 2101
      cores: 4
      memoryMiB: 8192
      systemDiskGiB: 64
    - name: talos-pve-worker-0
      site: home
      role: worker
      address: 127.124.1.11
      vmId: 2201
      cores: 8
      memoryMiB: 65536
      systemDiskGiB: 128
      localPathGiB: 40
      extensions:
        - siderolabs/i915
    - name: talos-pve-gpu-0
      site: home
      role: worker
      address: 127.124.1.12
      vmId: 2202
      cores: 8
      memoryMiB: 32768
      systemDiskGiB: 128
      gpu:
        pciPath: "0000:01:00"
        deviceId: 10de:2b85
        subsystemId: 1043:8a30
        iommuGroup: 14
  hybrid:certificates:
    email: ops@example.org
    environment: production
  hybrid:gateway:
    hostnames:
      - ai.example.org
  hybrid:dns:
    databaseMemoryMiB: 512
    nameServers:
      - host: ns1.example.org
        node: talos-vps-cp-0
      - host: ns2.example.org
        node: talos-vps-cp-1
    zones:
      - name: example.org
        dnssec: true
        records:
          - name: "@"
            type: CAA
            values:
              - 0 issue "letsencrypt.org"
              - 0 iodef "mailto:ops@example.org"
          - name: "@"
            type: MX
            ttlSeconds: 3600
            values:
              - 10 mail.example.net.
          - name: "@"
            type: TXT
            ttlSeconds: 3600
            values:
              - v=spf1 mx -all
          - name: _dmarc
            type: TXT
            ttlSeconds: 3600
            values:
              - v=DMARC1; p=reject
  hybrid:vault:
    flavor: openbao
  hybrid:inference:
    hostname: ai.example.org
    memoryMiB: 16384
    models:
      - name: qwen3:14b
        weightsMiB: 8871
        cacheKiBPerToken: 160
      - name: nomic-embed-text:v1.5
        weightsMiB: 262
        cacheKiBPerToken: 0
  hybrid:registryMirrors:
    nvcr.io:
      - https://127.124.0.254/v2/nvcr
  hybrid:talosPatches:
    worker:
      - machine:
          sysctls:
            vm.max_map_count: "262144"
  hybrid:helmValues:
    reloader:
      reloader:
        logLevel: debug
  hybrid:sharedStorage:
    server: 127.124.1.253
    path: /tank/shared
  hybrid:apps:
    - name: www
      use: website
      replicas: 2
      hostname:
        - www.example.org
        - example.net
    - name: git
      use: gitea
      hostname: git.example.org
      ports:
        - port: 2222
          publish: true
    - use: jellyfin
      hostname: media.example.org
      shared:
        /media: films:.
      graphics: true
      node: talos-pve-worker-0
    - name: api
      image: ghcr.io/me/api:1.0.0
      site: vps
      port: 3000
      grpcPort: 3000
      hostname: api.example.org
      user: 1000
      memoryMiB: 64
      volumes:
        /var/lib/api: 10
      env:
        WORKERS: 2
        PRICE: 5$$$$
        DATABASE_URL: postgres://api:$(KEY)@127.124.0.253/api
      secrets:
        KEY:
          generate: 32
        TOKEN:
          vault: token
        SMTP_PASSWORD:
          config: smtpPassword
      pullSecret:
        registry: ghcr.io
        username: me
        config: ghcrToken
      files:
        /etc/api.conf: debug = false
      containers:
        - name: cache
          image: valkey/valkey:8.1.3
          memoryMiB: 32
          memoryLimitMiB: 32
      memoryLimitMiB: 64
    - name: report
      image: ghcr.io/me/report:1.0.0
      site: home
      schedule: 0 3 * * *
      calls:
        - api
      egress: none
    - use: prowlarr
      hostname: prowlarr.example.org
      login:
        groups:
          - admins
    - use: searxng
      scaleToZero: true
    - use: syncthing
      hostname: sync.example.org
    - use: qbittorrent
      vpn:
        provider: protonvpn
    - use: gitlab
      hostname: gitlab.example.org
      runner: true
    - use: immich
      hostname: photos.example.org
    - use: home-assistant
      hostname: home.example.org
      access: home
      usb:
        - /dev/serial/by-id/usb-ITead_Sonoff_Zigbee_3.0-if00-port0
      node: talos-pve-worker-0
    - name: wiki
      workloads: external
      site: home
      port: 3000
      hostname: wiki.example.org
    - use: nextcloud
      hostname: cloud.example.org
    - name: ledger
      image: docker.io/library/mariadb:11.8.9
      site: home
      user: 999
      ports:
        - port: 3306
      volumes:
        /var/lib/mysql: 5
      secrets:
        MARIADB_ROOT_PASSWORD:
          generate: 32
  hybrid:admission:
    requiredLabels:
      - owner
    gatekeeper: true
  hybrid:gitops:
    url: https://127.124.0.252/me/cluster.git
    branch: main
    path: cluster
  hybrid:hubble: {}
  hybrid:postgres: {}
  hybrid:login:
    hostname: login.example.org
    people:
      - username: alice
        email: alice@example.org
        groups:
          - admins
    secondFactor: admins
  hybrid:monitoring:
    hostname: grafana.example.org
    alerts:
      ntfy: true
      heartbeat: true
  hybrid:telemetry:
    endpoint: https://127.124.0.251:4318
    authorization: true
  hybrid:harbor:
    hostname: harbor.example.org
  hybrid:scan:
    schedule: 0 4 * * 0
  hybrid:tenants:
    - name: alice
      memoryGiB: 1
      hostnames:
        - alice.example.net
  hybrid:serverless:
    eventing: true
  hybrid:buckets:
    hostname: buckets.example.org
  hybrid:selfService:
    bucketGiB: 2
  hybrid:backup:
    bucket: hybrid-backups
    endpoint: https://127.124.0.250/
    recipients:
      - age1x69grj4gsckj2cj8jx9ffpzh4z2lcvenartwdvzqselnaswfl44qh3ycvt
  hybrid:remoteAccess:
    devices:
      - name: laptop
        role: admin
        address: 10.213.0.2
        publicKey: Q1TGymDO8jc60zFGGC9o+1YdnNCipU811t9gODVqkFA=
  hybrid:shares:
    films:
      server: 127.124.1.253
      path: /tank/films
      readOnly: true
  hybrid:smtp:
    host: smtp.example.net.localhost
    username: cluster@example.org
    from: cluster@example.org
  hybrid:hcloudToken:
    secure: v1:824axTk6G3PnUuLY:xKCXvk1p0d/IwaPK3TziwFS5/+h8zQjX0Vvpki//aCrSnP83Ov+i07DJktddCaGmTyti2EBK4cYwYz7KJQHColubOL0/0ZCNs66unI4j6HY=
  hybrid:hcloudCsiToken:
    secure: v1:n2cITX4xW+LPppse:4RK4FrIsx0ph1JTtzFPwoOemwcKwLzDwD0UuUVeGAkySHLHtT9IjQ1o/1lPtmMMIymdNnXSPsONIM9FKe5HMLlV55O7PBFfkM6E9CWKmMro=
  hybrid:proxmoxApiToken:
    secure: v1:Yg1Cs8xlvBc9ibpl:cgf0ZdVL7o3cNujcb7URVfVVP16gSRSj555+ZVskrtw3Hakt1zHdEtVWue+z4pUkg5mT226FRUcW5cFL3g5lBGp1HAkp9Q==
  hybrid:sealingCertificate:
    secure: v1:Pi5ssaRjUULzLAm/:NdyqoeeB4zJlxAO4IEYmmLbW6nfVXNk7AfcOGW0596ymz5yKkmJKb8qcrXzXnlf9Mt4wDd3AdVYhemBBMXfuDIe/4pyFPZlFlC0xgAMYQg==
  hybrid:sealingPrivateKey:
    secure: v1:LAsNUisToILZJe+M:mxEHwjd9JqPDAMtN+UdRJPafcWCL9LW8/KN8JyJ1beEbnL1dJdlD1rLga0Z1Ar2ipiIK4OVjKkO3ZPOb2GLmWix58lfbSB3exPh/TFgrvQ==
  hybrid:backupAccessKeyId:
    secure: v1:iydA6SFs80ozlbAE:2+0PYz91lsNMAh5w4ptDCNxA6jhX
  hybrid:backupSecretKey:
    secure: v1:mLb0CAktQHSyrqgl:aPPhvI+x4l4wMAja8Eokmjz5XWAs
  hybrid:smtpPassword:
    secure: v1:xeJI4fR1T6+HGGA3:VXz3dBq0w8okqiGgOv+NPZyLoubq
  hybrid:monitoringNtfyUrl:
    secure: v1:BYW1h6m/05wT+Uje:zcWizx4Gdo2nhctfvJ/vZlhdAWc58cHWXm6SKWdK1k7lyvQGLxHmxD4d
  hybrid:monitoringHeartbeatUrl:
    secure: v1:pDMGgOJVCvlik/3m:W/qOP87eQGyk2PbhOcMPzOzc7uTuF0G0EyibGk32NfURVmOkmqbKJPwwDkpRI3Q=
  hybrid:telemetryAuthorization:
    secure: v1:jXfQXXZ38jTczMpI:g69F+1dX6eQwXmGaZxkJi2pQZrcT
