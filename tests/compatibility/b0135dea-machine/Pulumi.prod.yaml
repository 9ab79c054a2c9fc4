encryptionsalt: v1:b852D4UFLG0=:v1:fy9aPTdIBsUAn6Gn:tBCM+G1hLI9M3GaOXqmRsDPPBr6oDw==
config:
  hybrid:cluster:
    name: machine
    gate:
      pollSeconds: 0.2
      settleSeconds: 0.2
  hybrid:sites:
    home:
      lanCidr: 127.121.1.0/24
      gateway: 127.121.1.1
      nameservers:
        - 127.121.1.1
  hybrid:nodes:
    - name: home-0
      site: home
      role: controlplane
      workloads: true
      address: 127.121.1.10
      cores: 4
      memoryMiB: 15700
      localPathGiB: 20
      machine:
        mac: "02:00:00:00:00:01"
        disk:
          wwid: eui.0000000000000001
          sizeGiB: 476
        volumesGiB: 350
  hybrid:certificates:
    email: ops@example.org
  hybrid:gateway:
    hostnames:
      - www.example.org
  hybrid:sharedStorage:
    server: 127.121.1.3
    path: /tank/shared
  hybrid:apps:
    - use: nextcloud
      hostname: cloud.example.org
      shared:
        /var/www/html: nextcloud
  hybrid:sealingCertificate:
    secure: v1:b6kqqkW0wAADun/o:nW8aYcNbBUFWnLMJK07AKfRAY71KjiLHyAenKYXHT1i3Eq7XtNe1/NlMsHvGyjSRGuJCncRZelNJflfcDzPsNXXIet2aCXcjXtZP0vTu0Q==
  hybrid:sealingPrivateKey:
    secure: v1:3Vugu0HPq23r8/FJ:M92pr7wVXcJwEBNZrmYXpQw0P2iJStOVYFZDGj09ffZsywfC4Nqid2D3neqxRojT0aG53J5OKpeAtIorAPe1Btr79Jo58OXYJ5azdSWFlQ==
  hybrid:hcloudToken:
    secure: v1:9s2fs/+ktM8wtA7l:R9iTMocYqNawL8pF5HYm7Y7TfPP9yxVZshCMTmsSAt7j2wsV7uTghtwqfaca2uYdKf84viJyRF/xCQiZ0GK8gjhs8S9L6gC0VEBI1EqgXYI=
  hybrid:hcloudCsiToken:
    secure: v1:zOv3Y5s/8MNhTLDE:F5j+TJfpVEKgH4bumWZNmKKQck+ujtOXDIUmqpKMz59TYJdG8UsEIWbbJz6dtaYfAPuadVpZ7A/T1Q5eh7GKLULYmHUK1X1clDSTD1HiR8I=
  hybrid:proxmoxApiToken:
    secure: v1:0lJjcbwe4AOpmIST:j6qYk2GDyYh1ZkVK8R46qRyNCtg4e1SKbD+nCcU2Vg+Sak0lrlBXp/Tx8ZeIfKVFwwmHw94eoCtyjBFRjJpekXw5B9bC9Q==
