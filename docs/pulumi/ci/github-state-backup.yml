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
    steps:
      # GitHub does not guarantee the order of waiting runs, so each applies the newest commit of the branch.
      - uses: actions/checkout@v6
        with:
          ref: ${{ github.ref_name }}
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: "26"
      # No pull request can write the caches that this job reads. Add no trigger of a pull request to this file.
      - uses: actions/cache@v5
        with:
          path: |
            node_modules
            ~/.cache/hybrid
            ~/.pulumi/plugins
          key: apply-${{ runner.os }}-${{ runner.arch }}-${{ hashFiles('package-lock.json') }}
      - run: test -f node_modules/.package-lock.json || npm ci --allow-git=root
      - run: printf '%s\n' "$PWD/node_modules/.bin" "$PWD/.tools/bin" >> "$GITHUB_PATH"
      - run: hybrid tools
      # Only a push deploys. `hybrid up` checks the plan again, and backs up applications and the state.
      - run: |
          if [ "$GITHUB_EVENT_NAME" = push ]; then
            hybrid up --stack "$STACK" --yes
          else
            hybrid state backup --stack "$STACK"
          fi
        env:
          PULUMI_BACKEND_URL: ${{ vars.PULUMI_BACKEND_URL }}
          PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
          # For a backend in a bucket.
          AWS_ACCESS_KEY_ID: ${{ secrets.AWS_ACCESS_KEY_ID }}
          AWS_SECRET_ACCESS_KEY: ${{ secrets.AWS_SECRET_ACCESS_KEY }}
          # Pulumi downloads a missing plugin through GitHub's API, which limits anonymous callers.
          GITHUB_TOKEN: ${{ github.token }}
          RCLONE_CONFIG: ${{ runner.temp }}/rclone.conf
          RCLONE_CONFIG_GDRIVE_TYPE: drive
          RCLONE_CONFIG_GDRIVE_SCOPE: drive.file
          RCLONE_CONFIG_GDRIVE_TOKEN: ${{ secrets.RCLONE_CONFIG_GDRIVE_TOKEN }}
