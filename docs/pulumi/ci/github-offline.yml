name: offline preview
on:
  pull_request:
  # A new pull request reads only the cache of its base branch and of the default branch. This run writes it.
  push:
    branches: [main]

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
      - run: hybrid preview --stack "$STACK" --base "HEAD${GITHUB_BASE_REF:+^1}" --summary "$GITHUB_STEP_SUMMARY"
