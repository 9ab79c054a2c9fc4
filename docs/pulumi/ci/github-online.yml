name: online preview
on: pull_request

permissions:
  contents: read

env:
  STACK: main

# A new commit cancels the preview of the previous one, and no other pull request's.
concurrency:
  group: ${{ github.workflow }}-${{ github.event.number }}
  cancel-in-progress: true

jobs:
  preview:
    if: github.event.pull_request.head.repo.full_name == github.repository && github.actor != 'dependabot[bot]'
    permissions:
      contents: read
      pull-requests: write
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: "26"
          # This job has secrets, so it takes no cache: an earlier commit of the pull request could have written it.
          package-manager-cache: false
      - run: npm ci --allow-git=root
      - run: printf '%s\n' "$PWD/node_modules/.bin" "$PWD/.tools/bin" >> "$GITHUB_PATH"
      - run: hybrid tools
      - run: hybrid preview --stack "$STACK" --live --summary summary.md
        env:
          PULUMI_BACKEND_URL: ${{ vars.PULUMI_BACKEND_URL }}
          PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
          # For a backend in a bucket.
          AWS_ACCESS_KEY_ID: ${{ secrets.AWS_ACCESS_KEY_ID }}
          AWS_SECRET_ACCESS_KEY: ${{ secrets.AWS_SECRET_ACCESS_KEY }}
          # Pulumi downloads a missing plugin through GitHub's API, which limits anonymous callers.
          GITHUB_TOKEN: ${{ github.token }}
      - if: ${{ !cancelled() }}
        run: test ! -f summary.md || gh pr comment "$NUMBER" --edit-last --create-if-none --body-file summary.md
        env:
          GH_TOKEN: ${{ github.token }}
          NUMBER: ${{ github.event.number }}

  # These pull requests get no secrets, and cannot write a comment. Never run them on a self-hosted runner.
  fork:
    if: github.event.pull_request.head.repo.full_name != github.repository || github.actor == 'dependabot[bot]'
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
          # The checkout of a pull request is its merge commit, whose first parent is the base.
          fetch-depth: 2
      - uses: actions/setup-node@v6
        with:
          node-version: "26"
      # The packages, the tools, and the charts that your code names.
      - uses: actions/cache@v5
        with:
          path: |
            node_modules
            ~/.cache/hybrid
          key: preview-${{ runner.os }}-${{ runner.arch }}-${{ hashFiles('package-lock.json') }}-${{ hashFiles('*.ts', 'custom/**') }}
          restore-keys: preview-${{ runner.os }}-${{ runner.arch }}-${{ hashFiles('package-lock.json') }}-
      - run: test -f node_modules/.package-lock.json || npm ci --allow-git=root
      - run: printf '%s\n' "$PWD/node_modules/.bin" "$PWD/.tools/bin" >> "$GITHUB_PATH"
      - run: hybrid preview --stack "$STACK" --base HEAD^1 --summary "$GITHUB_STEP_SUMMARY"
