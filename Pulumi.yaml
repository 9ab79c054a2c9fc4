name: hybrid
description: One Talos Kubernetes cluster across Hetzner Cloud and a Proxmox home.
# `main` in package.json is start.js, which runs the TypeScript sources without a build.
runtime:
  name: nodejs
  options:
    # Pulumi's own compilation takes longer than the preview itself.
    typescript: false

# docs/reference/configuration.md documents every section and secret of a stack file. They are not declared here: Pulumi
# would validate them before the program, one at a time and without nested keys.
