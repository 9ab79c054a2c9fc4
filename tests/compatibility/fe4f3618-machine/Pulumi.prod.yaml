encryptionsalt: v1:dJvc+uc1V5k=:v1:HsUqot8bjdUHJefg:RMHkNuer4xvfVaW9u7PLs6B8+SKfPg==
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
    endpoint: https://127.121.0.250/
    recipients:
      - age1x69grj4gsckj2cj8jx9ffpzh4z2lcvenartwdvzqselnaswfl44qh3ycvt
  hybrid:sealingCertificate:
    secure: v1:U3Ups+Zyumg/bJ2b:1c9r4oR0DGc7i53a2bwdFmNr6fN7zuowvbI2gh5g7h2hRFYFmlVrIBADL1fu2JAuf64D5ZC59gWPfycdPz8Sh0xJaeIt7PWP7ux00Xp+9w==
  hybrid:sealingPrivateKey:
    secure: v1:AQVIHV0MHvXks254:gPLdtaPE9jAbEfPUD+FshIpNmbvMOiSiTdQwh/aamNlp1UI81oGmGT6JDGh5f6iuG/he+ClXaTuSp0u5LlEm7iVv4F3xNDKAa97Pvvn0bw==
  hybrid:backupAccessKeyId:
    secure: v1:d5KmUS+P0b98CtEY:D/bP/5bxi2WVNDVObwjYBpadw/rk
  hybrid:backupSecretKey:
    secure: v1:vevTARqxv40aXzX8:uGugXRkThoqFv7oH0Lvb8jC2TWif
  hybrid:hcloudToken:
    secure: v1:gVHYKlwTJWrygJNB:zvmV+XsY9UPheVSUMPmlN7+WwfEL3bS0i8vNY3mvue7ISp3+l3RNwKS69JZg9v6lCi10pThTTThgtWtlUdDUuaoCV/4vb0Mo+it11blw1oI=
  hybrid:hcloudCsiToken:
    secure: v1:ZeqVI87IR1YhfNkB:+L4hcOszbZPAZmZ+LRoD1LVjAD9xtjYrKBB0RU0k8BvzAOkfkSyN5/Q4nhTxQm31WyPfzQd5xvg36oy7WpJqJaNWFgmpRzAMhesn/zRzwSI=
  hybrid:proxmoxApiToken:
    secure: v1:unNXWl2bWZHAH+Sq:qonFFP+UM98WlvaJh6GLhUms/uO6K0RnpRKgKab/yXu+VEwlQNcjmUZKXnKlCOxe7Cwwuxj4xmK8HId/wsvFnTVx6jWoYw==
