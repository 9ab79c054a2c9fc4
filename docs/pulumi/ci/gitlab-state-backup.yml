# Runs on a push to the default branch, on a daily schedule, and by hand before a large change.
variables:
  STACK: main

# Give the variables of docs/pulumi/deploy.md#secrets-and-variables the environment scope `cluster`.
# Optional: GITHUB_TOKEN, for the plugins that Pulumi downloads through GitHub's API.
.state:
  image: node:26-bookworm
  # The runner reaches the home LAN and ports 6443 and 50000 of every node.
  tags: [home]
  # One job at a time; the others wait.
  resource_group: apply
  environment: { name: cluster, action: access }
  variables:
    RCLONE_CONFIG_GDRIVE_TYPE: drive
    RCLONE_CONFIG_GDRIVE_SCOPE: drive.file
  # This job has secrets, so it takes no cache: the pipeline of a merge request can write any cache of the project.
  cache: []
  before_script:
    # GitLab does not guarantee the order of waiting jobs, so each applies the newest commit of the branch.
    - git fetch --depth 1 origin "$CI_DEFAULT_BRANCH" && git checkout --quiet --force FETCH_HEAD
    # GitLab gives each line all variables. The installation gets only these.
    - env -i PATH="$PATH" HOME="$HOME" npm ci --allow-git=root
    - export PATH=$PWD/.tools/bin:$PWD/node_modules/.bin:$PATH
    - hybrid tools

apply:
  extends: .state
  rules:
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  timeout: 2h
  script:
    # It checks the plan again, and backs up applications and the state.
    - hybrid up --stack "$STACK" --yes

state-backup:
  extends: .state
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
    - if: $CI_PIPELINE_SOURCE == "web"
  timeout: 30m
  script:
    - hybrid state backup --stack "$STACK"
