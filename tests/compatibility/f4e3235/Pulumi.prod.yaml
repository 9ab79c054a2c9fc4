encryptionsalt: v1:3w0CHW3+wKg=:v1:5gvVejA8MYi10mj2:V8bFFUTaH7y98o62or/D6MuYXHKuNQ==
config:
  apps:smtpPassword:
    secure: v1:SAN9/EXzALCKC4ca:y+u+wSMDpTctW8xyePxaNxSHTbga3mwLmS/XzmHmQspl+1exQS4pOI3+evc4uHsSScnc1g==
  apps:ghcrToken:
    secure: v1:ADj3gZA3myHpQ/sI:eGSfXd+MzF2NyymCQkUKuIBXCRlOzPxMmvXdC+5hwe7nJq19Y3Udv8uQq2f1UliKfJpNSg==
  hybrid:backupAccessKeyId:
    secure: v1:x/0kViiy59g7nzdX:aztv/OEgYRth8ewxRobwN8AdogkrFWSXlI4eDYcNexsAs/js6GFwRF1liNYs0niWL95b/AlCY5ArD7UDXNisgipB+xuDTMCLf0QHvgIPmsw=
  hybrid:backupSecretKey:
    secure: v1:dwV53widfD2Pc+Td:/AIZMcWsEhEE5NllfSNZIcF390EdXNSx/5bdUxuwlQcenWkM83/DBeABka69nK+hZS+UxtNIPTckFQF4rUGtFReOkszCq3vCuCp8Ezx9j/4=
  hybrid:vaultOidcClientSecret:
    secure: v1:n+50I65SN7nc27Qm:RYgd63OUKNm+42Ri6Rv/DF5CwYlPRrCnjMdrKE92PUQBSMzD00BwKrvEc41jPLVfds2tKgDkndYj2cHRSjEo37ODvOmJHNd3jLKAooZvnC8=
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
      timeoutSeconds: 300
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
      memoryMiB: 16384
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
    oidc:
      issuer: https://id.example.org/
      clientId: vault
      groups:
        admin:
          - owners
        viewer:
          - family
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
    - use: registry
      hostname: registry.example.org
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
  hybrid:hcloudToken:
    secure: v1:YCAYKvVQZlCx8lNM:oXCtbQsvwbpAfTzrOJk91859NFl0Q6Nv9DjSbWviSayhJQqq4SFAq61H2ecA9s9BxW9LPDBR8Yu5+xRADEtFYIHKwTb1xW5EqVB1LkMEmJE=
  hybrid:hcloudCsiToken:
    secure: v1:+hNKHuDKd0K3Juti:SvCWxI5goeK6jFeHODDxl6xG8IvvZrfU4n4Ye5+gaDqbOhUqoZhN52252wjTV62b3ZaX48yM2fbNDvTgVKSir/5LwQSjDu61dAr0Nlj8xgw=
  hybrid:proxmoxApiToken:
    secure: v1:zYqs0Pcc+BnMI326:pSVjXZsyucE4YpS8ooRyqD3GzMoiBLy8c5owRqRpAz8BEjBE+18HwzFHUW6uUkP7QBHfhlLJqC6wMBqVXpCPYOmVFQU=
  hybrid:sealingCertificate:
    secure: v1:Lr2CAD+QNYmL+b8W:RTXdEpvo18834xmKpQPy2dvOPhgDrLGpfEmCF6tvPmxPRp1LxfIvGI+5TpozTaKPXknfE8HX4lnBK448/0VIVgGuXyPNIymNtOrXMVbaNQOaylfDxRRzbGa9MV0zImzvXVpCew/z9Q35wbafE/vBV91H4tNaneSXYXVZQfDPEpYiHYAckM171aAAvwo9L15Y5x0n1jo0c9TLYu0WAFrnzMw/96QAvQz1EbXZblwQcxTNKhs9/Id2F4+FVaFEVVDpyQtfw6kY3YU=
  hybrid:sealingPrivateKey:
    secure: v1:XEU1YoVrCJ415O3A:ehkIcqXYsIZSpZIJJMzEp4JfjnB130PhQL41QYLRHbL0lCFFLJlb93RCKyXwwglYM/acYg/xTD/UghO9Kp3Zr/PgCocwqTwSrslJCKUgtW9lSX+SWhoiJ1i4ZyI22AMaNQtn4MzV4S/tu+jjs6OKGKlsiyacH+QXS/2nOYD9gHW4CXzo7CzwTtcVkCVajA4SlBiJ4W/VRCji7U072C5PYikxhTnOgvzGGxwNbICHpSeuaM85ebF5cEXWZ87/3eMTxTHsKYM7yDo=
