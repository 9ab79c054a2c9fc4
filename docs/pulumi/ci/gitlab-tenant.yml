# For the project of a tenant (docs/features/tenants.md#your-namespace). Builds the Dockerfile, pushes the image with the commit as
# its tag, and applies the files in $MANIFESTS through the tenant's agent. It needs no stored credential.
variables:
  IMAGE: $CI_REGISTRY_IMAGE:$CI_COMMIT_SHA
  MANIFESTS: deploy

build:
  stage: build
  image:
    name: docker.io/moby/buildkit:v0.26.3-rootless
    entrypoint: [""]
  variables:
    BUILDKITD_FLAGS: --oci-worker-no-process-sandbox
  script:
    - |
      export DOCKER_CONFIG="$(mktemp -d)"
      printf '{"auths":{"%s":{"auth":"%s"}}}' "$CI_REGISTRY" \
        "$(printf '%s:%s' "$CI_REGISTRY_USER" "$CI_REGISTRY_PASSWORD" | base64 | tr -d '\n')" >"$DOCKER_CONFIG/config.json"
    - >-
      buildctl-daemonless.sh build --frontend dockerfile.v0 --local context=. --local dockerfile=.
      --output "type=image,name=$IMAGE,push=true"

# Selects the agent, and stores the deploy token with which the nodes pull a private image.
.cluster:
  image:
    name: ghcr.io/helmfile/helmfile:v1.7.4 # has a shell, kubectl and Helm
    entrypoint: [""]
  before_script:
    - |
      context="${KUBE_CONTEXT:-$(kubectl config get-contexts --output name)}"
      if [ "$(echo "$context" | wc -w)" -ne 1 ]; then
        echo "expected one agent for this project, got '$context'. Fix: add the project to ci_access of the agent; with several agents, set KUBE_CONTEXT" >&2
        exit 1
      fi
      kubectl config use-context "$context"
    - |
      PULL_SECRET="registry-$CI_PROJECT_ID"
      if [ -n "${CI_DEPLOY_PASSWORD:-}" ]; then
        printf '{"auths":{"%s":{"auth":"%s"}}}' "$CI_REGISTRY" \
          "$(printf '%s:%s' "$CI_DEPLOY_USER" "$CI_DEPLOY_PASSWORD" | base64 | tr -d '\n')" >"${login:=$(mktemp)}"
        kubectl create secret docker-registry "$PULL_SECRET" --from-file=".dockerconfigjson=$login" --dry-run=client --output yaml |
          kubectl apply --server-side --force-conflicts --filename -
      fi

deploy:
  extends: .cluster
  stage: deploy
  environment: production
  resource_group: production
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  script:
    - |
      filled="$(mktemp -d)"
      for file in "$MANIFESTS"/*.yaml "$MANIFESTS"/*.yml; do
        [ ! -f "$file" ] || sed "s|\${IMAGE}|$IMAGE|g; s|\${PULL_SECRET}|$PULL_SECRET|g" "$file" >"$filled/${file##*/}"
      done
      if [ -z "$(ls "$filled")" ]; then
        echo "$MANIFESTS: expected YAML files, got none. Fix: add them, or set MANIFESTS to their directory" >&2
        exit 1
      fi
    - applied="$(kubectl apply --server-side --force-conflicts --filename "$filled" --output name)"
    - |
      for object in $applied; do
        echo "applied $object"
        case "$object" in deployment.*|statefulset.*) kubectl rollout status "$object" --timeout 5m ;; esac
      done
