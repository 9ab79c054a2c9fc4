encryptionsalt: v1:4LWLmT7ZYiQ=:v1:gf4s2cYwY0k6QLmG:a+bfGDeWY3FFVY9zHmBQz+CDeMJNBw==
config:
  hybrid:cluster:
    name: machine
    gate:
      pollSeconds: 0.2
      settleSeconds: 0.2
  hybrid:sites:
    home:
      lanCidr: 127.125.1.0/24
      gateway: 127.125.1.1
      nameservers:
        - 127.125.1.1
  hybrid:nodes:
    - name: home-0
      site: home
      role: controlplane
      workloads: true
      address: 127.125.1.10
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
    endpoint: https://127.125.0.250/
    recipients:
      - age1x69grj4gsckj2cj8jx9ffpzh4z2lcvenartwdvzqselnaswfl44qh3ycvt
  hybrid:sealingCertificate:
    secure: v1:CtA2liQF00/W3t2B:4kEPMu44NGg9AXsQhMUx5XTgD4YXvAdP2ihROEzVYnvaBl3++CmfTxhMMFtHFB8RS9TQ4dIelqOWGMdiVfJNJ3hmXRyi4sgvAbMnNN/YOw==
  hybrid:sealingPrivateKey:
    secure: v1:k7PlxFSxEmkp03+J:rRH4u8YyermzsovWm/cAtEKjfNmiT1HmRg7zhAwCDpEkB7ucdullw7AuEkxuklO2inqea6yTPJll+K0B+e/zuehAanF7o9g37vAcv8Vcdg==
  hybrid:backupAccessKeyId:
    secure: v1:eQwhNiWha9XPduqa:/I/mwPKUPbXoPc7YHQrnD/dqyxsG
  hybrid:backupSecretKey:
    secure: v1:Sgsw6TUMfud4ukpf:AEFx5Ey5N5WlMV0EXYvc/QibzZB2
  hybrid:hcloudToken:
    secure: v1:z4HYFJYmDAAdGOjJ:4pwiGQvj+1qpqJG9p9ZjZxYPpF2uCVL6WaUdZzG9UdvMH2JlPnoqBdzfDBUnbrv9HzLUzVsZ09Z1gWpXvMk5/lYeScgR/T9/xTgdz7RHhvw=
  hybrid:hcloudCsiToken:
    secure: v1:a5XODnDGNMsH2bmR:Ase82gg95s8a13dPGrX+4on4NGjfs8jpTX+O2/vFFxqxlNs/1hy7cL92R1FMEMAXNa6a2gyx0x9sIn6y/32anhDf85peXf65er6IksMkKxI=
  hybrid:proxmoxApiToken:
    secure: v1:HePcZ5iATvOhDWMp:5MHUy/bAQSgRIzUAy7Bq6IboIwbrW/glq06p3aKhF9BX4EacIzxGeG/hEjnHSAgyP9yyTXStLqbEem2351KR8CEhN+jTxA==
