# For the development of hybrid: the official plugins, charts, images and ISO. What could not be checked fails its job.
name: weekly
on:
  schedule:
    - cron: "23 4 * * 2"
  workflow_dispatch:
    inputs:
      talos_version:
        description: Release of Talos for the drill; empty for the default
        type: string
      apps:
        description: Further ready-made applications for the drill, such as jellyfin,gitea
        type: string

permissions:
  contents: read

jobs:
  change:
    uses: ./.github/workflows/change.yml

  conformance:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: "26"
          cache: npm
      # The runner's Pulumi would replace the pinned one.
      - run: sudo rm -f /usr/local/bin/pulumi*
      - name: Install the official plugins
        run: ./hybrid tools
      - if: ${{ !cancelled() }}
        run: make conformance

  official:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: "26"
          cache: npm
      - run: sudo rm -f /usr/local/bin/pulumi*
      - run: sudo tools/scripts/packages.sh official
      - name: Allow the user to use KVM
        run: |
          sudo tee /etc/udev/rules.d/99-kvm.rules <<<'KERNEL=="kvm", MODE="0666"'
          sudo udevadm control --reload-rules
          sudo udevadm trigger --settle --name-match=kvm
      - run: make drills NAME=official
        # Below the limit of the job, so that the output of a drill that hangs is uploaded.
        timeout-minutes: 160
        env:
          TALOS_VERSION: ${{ inputs.talos_version }}
          APPS: ${{ inputs.apps }}
          # Pulumi downloads a missing plugin through GitHub's API, which limits anonymous callers.
          GITHUB_TOKEN: ${{ github.token }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: official
          path: .tools/log/drills/official*
          include-hidden-files: true
