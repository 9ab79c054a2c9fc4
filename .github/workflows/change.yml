# For the development of hybrid. The pipelines for your cluster are in docs/pulumi/ci.
name: change
on:
  pull_request:
  push:
    branches: [main]
  workflow_call:

permissions:
  contents: read

# A new commit cancels the run of the previous one, only in a pull request.
concurrency:
  group: ${{ github.workflow }}-${{ github.event.number || github.run_id }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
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
      - run: sudo tools/scripts/packages.sh program
      - run: ./hybrid preview --stack prod --summary "$GITHUB_STEP_SUMMARY"
      - if: ${{ !cancelled() }}
        run: make test
