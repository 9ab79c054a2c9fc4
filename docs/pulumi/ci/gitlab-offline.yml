variables:
  STACK: main

# GitLab merges included jobs of one name. A job with secrets must not get this cache, so keep the name unique.
offline-preview:
  image: node:26-bookworm
  # A runner of gitlab.com. Never run the code of a fork on a runner that reaches your cluster.
  tags: [saas-linux-small-amd64]
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  timeout: 30m
  # A new commit cancels the preview of the previous one.
  interruptible: true
  # The packages, the tools, and the charts that your code names.
  cache:
    key: { prefix: preview, files: [package-lock.json] }
    paths: [node_modules, .tools/cache]
    when: always
  script:
    # GitLab gives each line all variables. The installation gets only these.
    - test -f node_modules/.package-lock.json || env -i PATH="$PATH" HOME="$HOME" npm ci --allow-git=root
    - export PATH=$PWD/.tools/bin:$PWD/node_modules/.bin:$PATH HYBRID_CACHE=$PWD/.tools/cache
    # Only a pipeline of merged results has the first variable.
    - git fetch --depth 1 origin "${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}"
    - hybrid preview --stack "$STACK" --base FETCH_HEAD --summary summary.md
  artifacts:
    when: always
    expose_as: verdict
    paths: [summary.md]
