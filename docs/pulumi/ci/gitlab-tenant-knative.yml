# A variant of gitlab-tenant.yml (docs/features/serverless.md#functions-of-tenants). It deploys the image as a Knative
# Service, which has no pod while it is idle. Put both files into the project.
include:
  - local: gitlab-tenant.yml

variables:
  SERVICE: $CI_PROJECT_NAME
  KN_FLAGS: "" # such as --port 3000 --label owner=alice
  KN_RELEASE: https://github.com/knative/client/releases/download/knative-v1.23.0

deploy:
  script:
    - |
      tools="$(mktemp -d)"
      program="kn-linux-$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')"
      for file in "$program" checksums.txt; do
        curl --fail --silent --show-error --location --proto-redir '=https' --output "$tools/$file" "$KN_RELEASE/$file"
      done
      (cd "$tools" && grep " $program\$" checksums.txt | sha256sum -c - && chmod +x "$program")
    - >-
      "$tools/$program" service apply "$(printf '%s' "$SERVICE" | tr 'A-Z_.' 'a-z--')" --image "$IMAGE"
      ${CI_DEPLOY_PASSWORD:+--pull-secret "$PULL_SECRET"} $KN_FLAGS
