encryptionsalt: v1:MhygaVuUwgg=:v1:OGOHQaHOf7g8wZq8:jlH2GDv7Wx2AtC5H7pfGBWh30rvkjw==
config:
  hybrid:cluster:
    name: machine
    gate:
      pollSeconds: 0.2
      settleSeconds: 0.2
  hybrid:sites:
    home:
      lanCidr: 127.123.1.0/24
      gateway: 127.123.1.1
      nameservers:
        - 127.123.1.1
  hybrid:nodes:
    - name: home-0
      site: home
      role: controlplane
      workloads: true
      address: 127.123.1.10
      cores: 4
      memoryMiB: 15700
      localPathGiB: 20
      machine:
        mac: "02:00:00:00:00:01"
        disk:
          wwid: eui.0000000000000001
          sizeGiB: 476
        volumesGiB: 350
        kexec: false
        extensions:
          - siderolabs/i915
  hybrid:certificates:
    email: ops@example.org
  hybrid:gateway:
    hostnames:
      - www.example.org
  hybrid:sharedStorage:
    node: home-0
  hybrid:apps:
    - use: nextcloud
      hostname: cloud.example.org
      shared:
        /var/www/html/data: nextcloud
    - use: jellyfin
      access: home
      graphics: true
      ports:
        - port: 8096
          publish: true
      shared:
        /media: films:.
  hybrid:shares:
    films:
      node: home-0
      filesystem: 00000000-0000-4000-8000-000000000001
      backup: true
  hybrid:backup:
    bucket: hybrid-backups
    endpoint: https://127.123.0.250/
    recipients:
      - age1x69grj4gsckj2cj8jx9ffpzh4z2lcvenartwdvzqselnaswfl44qh3ycvt
  hybrid:sealingCertificate:
    secure: v1:2yWEFcyzL8niRz4a:Ukc7DdTN2AVtxV4lBPw6a3SPozUhCa2ytkCARxo2f3kxPk4YgKzUYUsy/kMrH1kE2sOo6HqXTU3uT/B6BcQ3R1KgzD0NzTlsOh74WJBaIA==
  hybrid:sealingPrivateKey:
    secure: v1:WBu/9SC5iFK9w9/N:kS3SXU7cmTr+Qvh9vh/o2wCUSxdQtjJw9HO88u+PrGYctUKIc4g5idE/E/bMPRcRRzg7XRB9zytur3K+lzIHMQThC8S+lvMBh56T3Gsf4w==
  hybrid:backupAccessKeyId:
    secure: v1:llzDSA16bHl0kjWS:HCRzmO2BsEZqauCki1Adizpa7Yzr
  hybrid:backupSecretKey:
    secure: v1:0TTFpYRFzralId3w:DFP4f9tM8DpHGnlRGBv9oyCXBhtq
  hybrid:hcloudToken:
    secure: v1:3CtRfw+Nh7DhqYbA:cZ5kfCTjzKq8CdJyHHOInIrJ3KE1eHr1KYFl8VAYT3IEmZFzSnuv6gC//pI/60+eXzYGTAe4ONWnozOCLrUL8j+DtkkHWsvcqkA62vpyJaU=
  hybrid:hcloudCsiToken:
    secure: v1:D6S3pcJckH2J/ZjN:Ordu3o+GM6TkvuLcFTAzICOd2ck03gTzM8DqgZfFi/n9hlYv41jN6knHGZAQNfiXmN8y4zQCtELwpFH0X7AaiDpxR4YBSm6diM+YooP4Q8I=
  hybrid:proxmoxApiToken:
    secure: v1:6emdMXFoZc3FzjUV:gJ6R9WIiH99Syq+NVn2NrRwGM2xq75OOPb6yF5icSdJLocprZROSOkM6dRuE629w4ivK1D0AjhqV/dZcQy6DvacBWGMFNw==
