# It serves HTTP on port 8080, and its metrics at /metrics.
image: ""
# The Secret with its variables.
existingSecret: ""
nodeSelector: {}
# On a VPS: hcloud-volumes, with an entry for the namespace in hybrid:hetznerVolumes.
storageClass: proxmox
