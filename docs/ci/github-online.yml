name: online preview
on: pull_request

permissions:
  contents: read
  pull-requests: write

env:
  STACK: main

# A new commit cancels the preview of the previous one, and no other pull request's.
concurrency:
  group: ${{ github.workflow }}-${{ github.event.number }}
  cancel-in-progress: true

jobs:
  preview:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    env:
      PULUMI_BACKEND_URL: ${{ vars.PULUMI_BACKEND_URL }}
      PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
      # For a backend in a bucket.
      AWS_ACCESS_KEY_ID: ${{ secrets.AWS_ACCESS_KEY_ID }}
      AWS_SECRET_ACCESS_KEY: ${{ secrets.AWS_SECRET_ACCESS_KEY }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: "24"
          cache: npm
      - run: npm ci && printf '%s\n' "$PWD/node_modules/.bin" "$PWD/.tools/bin" >> "$GITHUB_PATH"
      # The Kubernetes plugin leaves a kubeconfig there.
      - run: echo "TMPDIR=$RUNNER_TEMP" >> "$GITHUB_ENV"
      - uses: actions/cache@v5
        with:
          path: ~/.pulumi/plugins
          key: pulumi-plugins-${{ runner.os }}-${{ runner.arch }}-${{ hashFiles('package-lock.json') }}
      - run: hybrid tools
      # Replaces the stack's Hetzner token by a read-only one. The preview shows an update of the provider.
      - run: printf %s "$HCLOUD_READ_TOKEN" | hybrid secret set hcloudToken --stack "$STACK"
        env:
          HCLOUD_READ_TOKEN: ${{ secrets.HCLOUD_READ_TOKEN }}
      - run: >-
          pulumi preview --stack "$STACK" --policy-pack policies --non-interactive
          --json --show-sames > plan.json ||
          { pulumi preview --stack "$STACK" --policy-pack policies --non-interactive; exit 1; }
        env:
          # Pulumi downloads a missing plugin through GitHub's API, which limits anonymous callers.
          GITHUB_TOKEN: ${{ github.token }}
      # Exit code 1: the plan is refused. 2: the plan could not be checked.
      - run: >-
          hybrid plan-guard --overrides plan-guard.yaml --summary summary.md plan.json
      - if: always()
        run: test ! -f summary.md || gh pr comment "$NUMBER" --edit-last --create-if-none --body-file summary.md
        env:
          GH_TOKEN: ${{ github.token }}
          NUMBER: ${{ github.event.number }}
