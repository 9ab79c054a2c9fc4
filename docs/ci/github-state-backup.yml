name: apply
on:
  push:
    branches: [main]
  # Daily, to detect a runner whose backups fail.
  schedule:
    - cron: "17 3 * * *"
  # Start it manually before a large change.
  workflow_dispatch:

permissions:
  contents: read

env:
  STACK: main

# A new run cancels the waiting one of its group. With two groups, a backup cannot cancel a deployment.
concurrency:
  group: apply-${{ github.event_name == 'push' }}

jobs:
  apply:
    # The runner reaches the home LAN and ports 6443 and 50000 of every node, and has git.
    runs-on: self-hosted
    timeout-minutes: 120
    # One job at a time. The other one waits.
    concurrency: apply
    env:
      PULUMI_BACKEND_URL: ${{ vars.PULUMI_BACKEND_URL }}
      PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
      # For a backend in a bucket.
      AWS_ACCESS_KEY_ID: ${{ secrets.AWS_ACCESS_KEY_ID }}
      AWS_SECRET_ACCESS_KEY: ${{ secrets.AWS_SECRET_ACCESS_KEY }}
    steps:
      # GitHub does not guarantee the order of waiting runs, so each applies the newest commit of the branch.
      - uses: actions/checkout@v6
        with:
          ref: ${{ github.ref_name }}
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: "24"
          cache: npm
      - run: npm ci && printf '%s\n' "$PWD/node_modules/.bin" "$PWD/.tools/bin" >> "$GITHUB_PATH"
      # The Kubernetes plugin leaves a kubeconfig there.
      - run: echo "TMPDIR=$RUNNER_TEMP" >> "$GITHUB_ENV"
      # The runner keeps the plugins in ~/.pulumi/plugins.
      - run: hybrid tools
      # Checked again: the state may have changed since the pull request, and a direct push had no check.
      - if: github.event_name == 'push'
        run: >-
          pulumi preview --stack "$STACK" --policy-pack policies --non-interactive
          --json --show-sames > plan.json ||
          { pulumi preview --stack "$STACK" --policy-pack policies --non-interactive; exit 1; }
        env:
          # Pulumi downloads a missing plugin through GitHub's API, which limits anonymous callers.
          GITHUB_TOKEN: ${{ github.token }}
      - if: github.event_name == 'push'
        run: hybrid plan-guard --overrides plan-guard.yaml plan.json
      - if: github.event_name == 'push'
        run: pulumi up --stack "$STACK" --policy-pack policies --yes --non-interactive
      # Also after a failed apply, which has changed the state too. The recipients are in backup.yaml;
      # the runner needs no age private key.
      - if: always()
        run: hybrid state backup --stack "$STACK"
        env:
          RCLONE_CONFIG: ${{ runner.temp }}/rclone.conf
          RCLONE_CONFIG_GDRIVE_TYPE: drive
          RCLONE_CONFIG_GDRIVE_SCOPE: drive.file
          RCLONE_CONFIG_GDRIVE_TOKEN: ${{ secrets.RCLONE_CONFIG_GDRIVE_TOKEN }}
