# yaml-language-server: $schema=node_modules/hybrid/config/stack.schema.json
# Three VPS, without a home site. The cluster survives the loss of any one. docs/start/shapes.md compares the shapes.
config:
  hybrid:cluster:
    name: vps
  hybrid:network:
    adminCidrs: [203.0.113.7/32] # yours: the public address of your connection
  hybrid:sites:
    vps: { location: fsn1 }
  hybrid:nodes:
    - { name: vps-0, site: vps, role: controlplane, serverType: cx33, localPathGiB: 20 }
    - { name: vps-1, site: vps, role: controlplane, serverType: cx33, localPathGiB: 20 }
    - { name: vps-2, site: vps, role: controlplane, serverType: cx33, localPathGiB: 20 }
  hybrid:certificates:
    email: ops@example.org # yours
  hybrid:gateway:
    hostnames: [www.example.org] # yours
  # Optional: the cluster serves your zone.
  hybrid:dns:
    nameServers:
      - { host: ns1.example.org, node: vps-0 }
      - { host: ns2.example.org, node: vps-1 }
    zones:
      - name: example.org # yours
