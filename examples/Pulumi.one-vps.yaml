# yaml-language-server: $schema=node_modules/hybrid/config/stack.schema.json
# One VPS runs everything. Each reboot is downtime. docs/start/shapes.md compares the shapes.
config:
  hybrid:cluster:
    name: one-vps
  hybrid:network:
    adminCidrs: [203.0.113.7/32] # yours: the public address of your connection
  hybrid:sites:
    vps: { location: fsn1 }
  hybrid:nodes:
    - { name: vps-0, site: vps, role: controlplane, serverType: cx33, localPathGiB: 20 }
  hybrid:certificates:
    email: ops@example.org # yours
  hybrid:gateway:
    hostnames: [www.example.org] # yours
