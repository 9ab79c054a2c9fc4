variables:
  STACK: main

# Give the variables of docs/pulumi/deploy.md#secrets-and-variables the environment scope `cluster`, so that the job `fork` lacks them.
# Optional: GITHUB_TOKEN, for the plugins that Pulumi downloads through GitHub's API.
preview:
  image: node:26-bookworm
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event" && $CI_MERGE_REQUEST_SOURCE_PROJECT_ID == $CI_MERGE_REQUEST_PROJECT_ID
  environment: { name: cluster, action: verify }
  timeout: 30m
  # A new commit cancels the preview of the previous one.
  interruptible: true
  # This job has secrets, so it takes no cache: the pipeline of a merge request can write any cache of the project.
  cache: []
  before_script:
    # GitLab gives each line all variables. The installation gets only these.
    - env -i PATH="$PATH" HOME="$HOME" npm ci --allow-git=root
    - export PATH=$PWD/.tools/bin:$PWD/node_modules/.bin:$PATH
  script:
    - hybrid tools
    - hybrid preview --stack "$STACK" --live --summary summary.md
  after_script:
    - >-
      test ! -f summary.md || echo "PRIVATE-TOKEN: $NOTES_TOKEN" |
      curl -fsS --header @- --data-urlencode "body@summary.md"
      "$CI_API_V4_URL/projects/$CI_PROJECT_ID/merge_requests/$CI_MERGE_REQUEST_IID/notes"

fork:
  image: node:26-bookworm
  # A runner of gitlab.com. Never run the code of a fork on a runner that reaches your cluster.
  tags: [saas-linux-small-amd64]
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event" && $CI_MERGE_REQUEST_SOURCE_PROJECT_ID != $CI_MERGE_REQUEST_PROJECT_ID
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
