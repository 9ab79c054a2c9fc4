name: backups
# If a run fails, GitHub sends an email to the person who last changed this file.
on:
  schedule:
    - cron: "41 7 * * *"
  workflow_dispatch:

permissions:
  contents: read

env:
  STACK: main

jobs:
  backups:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v6
        with:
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
          key: backups-${{ runner.os }}-${{ runner.arch }}-${{ hashFiles('package-lock.json') }}
      - run: test -f node_modules/.package-lock.json || npm ci --allow-git=root
      - run: printf '%s\n' "$PWD/node_modules/.bin" "$PWD/.tools/bin" >> "$GITHUB_PATH"
      - run: hybrid tools
      # Exit code 3, for a check that could not run, fails the job too.
      - run: hybrid doctor --stack "$STACK" --only copies --only state-backup --only prices
        env:
          PULUMI_BACKEND_URL: ${{ vars.PULUMI_BACKEND_URL }}
          PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
          # For a backend in a bucket.
          AWS_ACCESS_KEY_ID: ${{ secrets.AWS_ACCESS_KEY_ID }}
          AWS_SECRET_ACCESS_KEY: ${{ secrets.AWS_SECRET_ACCESS_KEY }}
          RCLONE_CONFIG: ${{ runner.temp }}/rclone.conf
          RCLONE_CONFIG_GDRIVE_TYPE: drive
          RCLONE_CONFIG_GDRIVE_SCOPE: drive.file
          RCLONE_CONFIG_GDRIVE_TOKEN: ${{ secrets.RCLONE_CONFIG_GDRIVE_TOKEN }}
