encryptionsalt: v1:uHcT3aXYPw8=:v1:ps0oQ1CqTxe0gSwv:bOyPCEfJ6FX2K+H4LDco2al7qisLqQ==
config:
  apps:smtpPassword:
    secure: v1:aQQY4wUK3I4jJSxH:Uili768wndZTnKXLlsGpzh2SmWe2
  apps:ghcrToken:
    secure: v1:UroNBkAWcq4Ne5js:j0cFkm6N0c1ujKDiUMknL8HR+uEM
  apps:vpnPrivateKey:
    secure: v1:R0N+myPGGzZXuzaC:x0dX9tlWiDj7yQbq1TNONi71k7BS
  hybrid:cluster:
    name: hybrid
    talosVersion: v1.13.9
    kubernetesVersion: v1.36.3
    etcd:
      snapshots:
        bucket: hybrid-backups
        endpoint: https://s3.example.net/
        recipients:
          - age1dt2xh0uzrlrkp338a60xttpgx89cr4ydf9qanf3c9qsmvg0p65lsxk0tj5
    gate:
      timeoutSeconds: 600
      pollSeconds: 0.2
      settleSeconds: 0.2
  hybrid:network:
    adminCidrs:
      - 203.0.113.7/32
  hybrid:sites:
    vps:
      location: hil
    home:
      lanCidr: 127.21.1.0/24
      gateway: 127.21.1.254
      nameservers:
        - 127.21.1.254
      proxmox:
        endpoint: https://127.21.1.253:8006/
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
      address: 127.21.1.1
      vmId: 2101
      cores: 4
      memoryMiB: 8192
      systemDiskGiB: 64
    - name: talos-pve-worker-0
      site: home
      role: worker
      address: 127.21.1.11
      vmId: 2201
      cores: 8
      memoryMiB: 32768
      systemDiskGiB: 128
      localPathGiB: 40
    - name: talos-pve-gpu-0
      site: home
      role: worker
      address: 127.21.1.12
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
    backup:
      bucket: hybrid-backups
      endpoint: https://s3.example.net/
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
    snapshots:
      bucket: hybrid-backups
      endpoint: https://s3.example.net/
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
      - https://mirror.example.net/v2/nvcr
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
    server: 127.21.1.253
    path: /tank/shared
  hybrid:appBackups:
    bucket: hybrid-backups
    endpoint: https://s3.example.net/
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
    - name: api
      image: ghcr.io/me/api:1.0.0
      site: vps
      port: 3000
      hostname: api.example.org
      user: 1000
      memoryMiB: 64
      volumes:
        /var/lib/api: 10
      env:
        WORKERS: 2
        PRICE: 5$$$$
        DATABASE_URL: postgres://api:$(KEY)@db.example.net/api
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
    - name: report
      image: ghcr.io/me/report:1.0.0
      site: home
      schedule: 0 3 * * *
      calls:
        - api
      egress: none
    - use: vaultwarden
      hostname: passwords.example.org
    - use: paperless
      hostname: papers.example.org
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
  hybrid:admission:
    requiredLabels:
      - owner
    gatekeeper: true
  hybrid:gitops:
    url: https://git.example.org/me/cluster.git
    branch: main
    path: cluster
  hybrid:hubble: {}
  hybrid:postgres:
    backup:
      bucket: hybrid-backups
      endpoint: https://s3.example.net
  hybrid:login:
    hostname: login.example.org
    people:
      - username: alice
        email: alice@example.org
        groups:
          - admins
  hybrid:monitoring:
    hostname: grafana.example.org
    alerts:
      ntfy: true
      heartbeat: true
  hybrid:telemetry:
    endpoint: https://otel.example.org:4318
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
  hybrid:hcloudToken:
    secure: v1:LtT3WHvg5ovgsDGr:Smv/33htktVGU7Nz9BufpUsq5bI2WTa50sIdLzSvxawS9JlEt/NmHcoFuB91vdl9t9HjgFnPFQfdRLDM7X8s7NYrLro/gxC8eUWlEu4WAmg=
  hybrid:hcloudCsiToken:
    secure: v1:u5oARdENSt6P3UoN:fiHqOZqq9yOudPf92cPgBaJioe/6MVnW81N5dF2VoUPGb4JTMzmHpccSZUdoDXikVFegjjgN7KeP+rQpVwkr3+BEOk4C8lJ2g8WR4GjbY5U=
  hybrid:proxmoxApiToken:
    secure: v1:oot3//7vwX8YRFOh:ZbMFajn1JfPBt/2b/uQLwcIAr71Wpt8Q0L18Kkg5d+id7FlmIqdM0l//hAvBy/rnfIs843FatnjLcU22I67YZ0u5X8Q=
  hybrid:sealingCertificate:
    secure: v1:SqU1Zd/3kvLx6QWG:Htu8FLyx1UDOhlCdwLYEUTT7p10WjTbtiAdDoyEHGjAhQKQiRzfIuhysNBilmWMY6bKYEy6EA/7qmJ+vBpaXU8OvwEf583F+H+VsrJNaTw0pz9ybpqmRooQiQl3BRup8Eg10eFjF5i3oxqBD5AhQbaroWxVsM3E0Kc2fxwcqX/zk24O2H0CM2FnolssePR1veZbJwQqHVK4cagNKTIhYPnQ2XBPkSIxrrP4snRP5urJ1Xn0Lpbtb/fxBtEz8pQzmRvmtzeDWIHw=
  hybrid:sealingPrivateKey:
    secure: v1:/lVukHxzwA3g85Ny:keUvEh7JlHBaftmptgA5Vk5U13JvT2H7DuaXV2FN5fUYs5i0sjrkQjB5/SAQuzvkzQQwu1+ISn/tPFVz3JgVXRfoawVNGZb+ur/KdHZ78iybM/BIt6MMKVsE4zNXezA6V6tgwueXBVS+z4339IvWtrZvzxFO+FpkwYJMnU8kUU4kbRe46nHaTgKTqaWWqCCug0ZtpW1suAHAjf5Avn97CAvWL5adW50j471oJu0W0yVFbXUBDJaextJDk4leiN3UechEReE7YAE=
  hybrid:backupAccessKeyId:
    secure: v1:z/P2QMjKy8caNma2:C2AWu2kpF5eab6ntBJbCQlzQb3ArnhieK+ndRuc7ReRviOa+/Vnfc9rdQs835U66rlw65y/4u9Me2has6orLXuCEjFimud66H0emSAVubvo=
  hybrid:backupSecretKey:
    secure: v1:hBgj1qry0aPvP4Yr:mpdDug84BgwjBT1gyuNKHotrCQiGhWARC1dgmnR/O07QrHfg06OrvqpH9WPIDhPat1+u41AynBWGsq1g6nCc2qGcdxfcD1Za1Ap/5R13NOI=
  hybrid:monitoringNtfyUrl:
    secure: v1:mn+nPYELiXqoC5wb:1Lvt3Nd0Owqc2vwAeIJaN6obhLOpOCUFgZvnCn5DJZV67UB7BTYcCGVr
  hybrid:monitoringHeartbeatUrl:
    secure: v1:JXysqa7dZNXrXRSd:5vz3PNxAnudw8yXRh+zZkG86nrenDE2RvGlbDIS4JgQj7Eb7E2x+eNPaL7+XG5U=
  hybrid:vaultTransitToken:
    secure: v1:hL3jKViOwaL4T1dY:k/aNGLOA1nbQhPLXAtCYE0aDTfGQ8EPWYYjwncPK7OxAoJynV9CX/sapQdHdYp/uOhBeXdtB6tgxu9l8wDD/gZ0Fo9SdPcNd4ajYgLB0R+Q=
  hybrid:vaultAwsAccessKeyId:
    secure: v1:Krb3iqYN/2nqXxux:Kq2lx1g4Xhh/ouHuJD0/SjX652c6J5pNWZujCJmzIa8zXXVEWm2+9noIGq4L4TfJfuaRhqleBwZQuJdDuBDWZBMTblnfaOx2je84uRtCTFk=
  hybrid:vaultAwsSecretAccessKey:
    secure: v1:dfb87o5uBX+gtJZ1:q/2+MlRAYt4Gpb6r6nuw7EOyva1stTDZUcsmeMKHQdwThp6wqR9bB+Z3/PukCaHRoks8sj8voPoojj9PzM/96/XvCA8w8KB0KV7tTGHytSA=
  hybrid:vaultGcpCredentials:
    secure: v1:woSLKuwCkoALNExU:Y0wgnalKJ8rzSyZVET6g7RHyK0DiJgpoPYsxxO5lynfnfvVE5hjCUbd8SsWWAtCHioaOAZyUfGXW0w/SczOwUOsKygA95OsVv5JVv5UjQh4=
  hybrid:vaultAzureClientSecret:
    secure: v1:NMZMIe4iNMr0ZoFB:E/zs4FqXJ4EZzQp/A+ki3YuFd/MXFLAY5RVCYPDaFS2WD4//AerkIxZ2RVo3eOOOOwjRdWn6CSVMFeMxUCkxiaN83MWfAnZGr33Jx54f56c=
  hybrid:vaultPostgresUrl:
    secure: v1:POXSBdkV0hT2w6cm:a3z06DYMpKdTkZNS0j+27lSk9tPdEITZQebOBqgjnkM5p4q9wMeisP4oLX4P5uG96Es3QuJSieMV0lE1cwAt6MZ7snhvLlYxsAoQFxs3Jdc=
  hybrid:telemetryAuthorization:
    secure: v1:xkqPBuk4HhiAoZgj:pMCCTbhxkcqxlg2B17I9ScT/kpC4
  hybrid:vaultOidcClientSecret:
    secure: v1:1lNkHGwZnM0CX31c:/9WSu2OWYtKSM7hzBBeexSbE2mPiLgyXjrzjeACcCbhoaiLpwNgHvO2PXABILqTolp4EVpHEy87Wl0ePSbFEj0/m2tb5y30+Q73dMNpMEeM=
