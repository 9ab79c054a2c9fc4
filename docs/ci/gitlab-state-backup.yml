# Runs on a push to the default branch, on a daily schedule, and by hand before a large change.
variables:
  STACK: main

# Masked CI/CD variables: PULUMI_CONFIG_PASSPHRASE, PULUMI_BACKEND_URL, RCLONE_CONFIG_GDRIVE_TOKEN, and for a
# backend in a bucket AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
# Optional: GITHUB_TOKEN, for the plugins that Pulumi downloads through GitHub's API.
.state:
  image: node:24-bookworm
  # The runner reaches the home LAN and ports 6443 and 50000 of every node.
  tags: [home]
  # One job at a time; the others wait.
  resource_group: apply
  variables:
    RCLONE_CONFIG_GDRIVE_TYPE: drive
    RCLONE_CONFIG_GDRIVE_SCOPE: drive.file
    PULUMI_HOME: $CI_PROJECT_DIR/.pulumi-home
  cache:
    paths: [.pulumi-home/plugins]
  before_script:
    # GitLab does not guarantee the order of waiting jobs, so each applies the newest commit of the branch.
    - git fetch --depth 1 origin "$CI_DEFAULT_BRANCH" && git checkout --quiet --force FETCH_HEAD
    - npm ci
    - export PATH=$PWD/.tools/bin:$PWD/node_modules/.bin:$PATH
    - hybrid tools

apply:
  extends: .state
  rules:
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  timeout: 2h
  script:
    # Checked again: the state may have changed since the merge request, and a direct push had no check.
    - >-
      pulumi preview --stack "$STACK" --policy-pack policies --non-interactive
      --json --show-sames > plan.json ||
      { pulumi preview --stack "$STACK" --policy-pack policies --non-interactive; exit 1; }
    - hybrid plan-guard --overrides plan-guard.yaml plan.json
    - pulumi up --stack "$STACK" --policy-pack policies --yes --non-interactive
  # Also after a failed apply, which has changed the state too. GitLab ignores a failure here; the daily
  # job reports it.
  after_script:
    - export PATH=$PWD/.tools/bin:$PWD/node_modules/.bin:$PATH
    - hybrid state backup --stack "$STACK"

state-backup:
  extends: .state
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
    - if: $CI_PIPELINE_SOURCE == "web"
  timeout: 30m
  script:
    - hybrid state backup --stack "$STACK"
