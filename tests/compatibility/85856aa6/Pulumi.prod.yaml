encryptionsalt: v1:jYicqFetbpk=:v1:AVTp3iMaSGGk01ie:GDowl0hL/tnJZGebISa4Su6Kd+yzZw==
config:
  apps:smtpPassword:
    secure: v1:kmwzUo6NNmXnVDYA:gtLn6Cr8uOfQnkZZNs0FH4u1O2rT
  apps:ghcrToken:
    secure: v1:PUDlim0NAfl//1YW:ozBrvrMN533kWjPoe9nA9pG9eTcy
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
    secure: v1:izyxubzV9afV+jTO:Xlu+WqoxANX/JeD8UWILZq0jcq38pYrY5hdb64Dbl9zBCY1D/lbxolaqWnVd1UdaZP+rS1JQZtTpysdJeVjvR/5jYrFyh0QtU/vacrPy6iw=
  hybrid:hcloudCsiToken:
    secure: v1:A/EOFf+mYRVSakID:DbFlR+jAmvPNXfGEc7Is8gSlkKwiadsV6yV+1YOD97Gx55I8U1zCpNQ03/0zZJgBGzf1/v5WMS82WfWa3EBHAq77WfIxArREak10HAEFqZQ=
  hybrid:proxmoxApiToken:
    secure: v1:yUCrT3c1XmKD8Qcq:DGpzG1iz6v+XQOGzxVGkGXu65GHGhQnnN68wWapTurWJOxvpitB7vHu4Bpx8I5Ksy0mPjckBf2FERZK/4Xf8YSdGa1U=
  hybrid:sealingCertificate:
    secure: v1:v6EO9F1ssp13S/KH:TrrRHd2Jv7tqenAIz1lcpb21c8Z/ug4eEYT+BXQfzcZg2BdO201OFJqAyRQE3is8wrM71lHK+bppSUSNmM5QPtiSZug9r2wwkmRlMKauYrIguexXvNP+VdzMyb0hMYwIAfyBn8bgBrSqlu6NlaZ2YLA4K3+V9TgTEGX3Xxj0DouiLEYhNCIYCA7jJHHG2m+U5id3sjzW/q74Ul6fbCuErCAwXntS/sbxvp3N0tRZnraeyo1BCEKc+SFc7KaptmS2wg372NJ6/ds=
  hybrid:sealingPrivateKey:
    secure: v1:7lUJUESEDGmJ7tvL:pL50j57h1lGL5x1ePBjureEc/PIo7FIuTg7/efX/l2LBU0x7yKi29zNu0sziD+w7S49rpaNsxASs29BvSnCQ4sXhblfHb2G9pFoJo7dWO8PiW78ud/yjfXIEBiWbBijyHLC9KsFVIhGD/KQgXXhL1L98AH8n6j+b/P96J6O8AC9BC+c3C/ktXw4gc5b/uvLs2pE1v5W6hyOd0ipP1NDS0eXx8wBVg48/sYg6WKXz5C58avudCOn28mvVOe4IWZuvgpbzg9+NqeM=
  hybrid:backupAccessKeyId:
    secure: v1:BH7weNZTJLU0R8Kv:k/WEdr/pBWUMtymeg7xaWZJuwD5W6pBKqe5QYM2qDVJiXQbjdNJgneFcuRblySypQY2Cph6R2bOZoLeq/6V4qfWWH9GogPsaVmPtCAv2Y/Q=
  hybrid:backupSecretKey:
    secure: v1:UdxaD8jC0/0glBFQ:dxKlwhx5B1KsqEW6Y2zZXb5k/eLlzjuvVPeCMGZeiKm4rHF6GGCc7jNTukqkEG8HqsqW6f507hefxloRP3OoFX47acV/W23d89nPN0/Gsr4=
  hybrid:monitoringNtfyUrl:
    secure: v1:lkNkLOgnidUHcdB7:ymO0LL1GKQkvc8PUPhUaTG3q2PZWrOmrKzlnwt5GpIS1mTbEymlmxFbC
  hybrid:monitoringHeartbeatUrl:
    secure: v1:0LNaJoFCK1zJu2WG:lD+ZlfhNSPH9Z6MahpCmGWTZu1KcF/Y8EZ2dQfZmNKeeergUXYCnGKfjSSY2uhM=
  hybrid:vaultTransitToken:
    secure: v1:m9+hhw3tZ1dasovB:qz3TRIMJITLiqgqGev/cjICAnJqSivpsXIFM1bUHmwLpZ2CIKV7rsyzL7t/mwRhy1jZFCuMjkpo34umAzenuy21x58tXSfDKW3VNDrsxJfM=
  hybrid:vaultAwsAccessKeyId:
    secure: v1:DbkYHGzgJpQOdW47:Wel7eASBU30DIXgxFf1F/gx68OVxFSEbZA3HY82x34bgunovEcG3dDWEe6dODzdhR4UQUSUSeVSJXDstoOOr1+M+IqKEPCpqUE4LST+VZxA=
  hybrid:vaultAwsSecretAccessKey:
    secure: v1:Jn88DSFXjyOZAo8X:m1PBKcUlwEIfBZGEVg9N4zKlg+1RtduxcdLOuQKOj74AWRUMcSi6vFegE6ZkGLD+8bw0oeeX/NXU7iUvZ98nEbRxEmnYOckr8UZDp6zjvgw=
  hybrid:vaultGcpCredentials:
    secure: v1:JEI6orfoas12Q+NF:F0MyrZ62j+vjFQUJL0LB7vcOg5xPrgZX3n7abK10O/eAqoDEQc9RGzLVcOHHDHBvwsleAmuvYBWnoW0kG7TUc/oktSEbusFvqIsB2UO2MYg=
  hybrid:vaultAzureClientSecret:
    secure: v1:ouQs8PhteiNkjEWJ:4rBWsk2noY+1L499AOaXMfP1DIXF6V5HH1vDhFDbXd+XUCUy3zVHj1lubmar5yb/B1N8DI6HSBo4wPDDQY2puM4yaXisFH7AjrIBxl9eaVE=
  hybrid:vaultPostgresUrl:
    secure: v1:5yfhAQz1gw5/PKJ1:uhQHIY6OPkMZxzaoShX5ixx09tRqswBGNiWTl/Wrl78/rmsCauAGzN2ZgATaBAAc8I2t/ktSpAw8u7vuLaebFaiYExOkZLGEXQrzhqym3lw=
