variables:
  STACK: main

# Masked CI/CD variables: PULUMI_CONFIG_PASSPHRASE, PULUMI_BACKEND_URL, HCLOUD_READ_TOKEN, NOTES_TOKEN (a
# project access token that can write notes), and for a backend in a bucket AWS_ACCESS_KEY_ID and
# AWS_SECRET_ACCESS_KEY.
# Optional: GITHUB_TOKEN, for the plugins that Pulumi downloads through GitHub's API.
preview:
  image: node:24-bookworm
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  timeout: 30m
  # A new commit cancels the preview of the previous one.
  interruptible: true
  variables:
    PULUMI_HOME: $CI_PROJECT_DIR/.pulumi-home
  cache:
    paths: [.pulumi-home/plugins]
  before_script:
    - npm ci
    - export PATH=$PWD/.tools/bin:$PWD/node_modules/.bin:$PATH
  script:
    - hybrid tools
    # Replaces the stack's Hetzner token by a read-only one. The preview shows an update of the provider.
    - printf %s "$HCLOUD_READ_TOKEN" | hybrid secret set hcloudToken --stack "$STACK"
    - >-
      pulumi preview --stack "$STACK" --policy-pack policies --non-interactive
      --json --show-sames > plan.json ||
      { pulumi preview --stack "$STACK" --policy-pack policies --non-interactive; exit 1; }
    # Exit code 1: the plan is refused. 2: the plan could not be checked.
    - hybrid plan-guard --overrides plan-guard.yaml --summary summary.md plan.json
  after_script:
    - >-
      test ! -f summary.md || curl -fsS --request POST --header "PRIVATE-TOKEN: $NOTES_TOKEN"
      --data-urlencode "body@summary.md"
      "$CI_API_V4_URL/projects/$CI_PROJECT_ID/merge_requests/$CI_MERGE_REQUEST_IID/notes"
