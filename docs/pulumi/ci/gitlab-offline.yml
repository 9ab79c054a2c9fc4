variables:
  STACK: main

preview:
  image: node:26-bookworm
  # A runner of gitlab.com. Never run the code of a fork on a runner that reaches your cluster.
  tags: [saas-linux-small-amd64]
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  timeout: 30m
  # A new commit cancels the preview of the previous one.
  interruptible: true
  script:
    # GitLab gives each line all variables. The installation gets only these.
    - env -i PATH="$PATH" HOME="$HOME" npm ci --allow-git=root
    - export PATH=$PWD/.tools/bin:$PWD/node_modules/.bin:$PATH
    # Only a pipeline of merged results has the first variable.
    - git fetch --depth 1 origin "${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}"
    - hybrid preview --stack "$STACK" --base FETCH_HEAD --summary summary.md
  artifacts:
    when: always
    expose_as: verdict
    paths: [summary.md]
