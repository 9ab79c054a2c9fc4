# For a static site of a tenant (docs/features/tenants.md#self-service). Applies the files in infra/, and uploads $SITE to a bucket.
# It needs no stored credential: the job exchanges its ID token for the tenant's role.
variables:
  BUCKETS_URL: https://buckets.example.org
  TENANT: alice
  BUCKET: portfolio
  SITE: public

workflow:
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH

infra:
  stage: deploy
  image:
    name: ghcr.io/helmfile/helmfile:v1.7.4 # has a shell and kubectl
    entrypoint: [""]
  script:
    - kubectl config use-context "${KUBE_CONTEXT:-$(kubectl config get-contexts --output name)}"
    - kubectl apply --filename infra
    - kubectl wait --filename infra --for condition=Ready --timeout 10m

upload:
  stage: deploy
  needs: [infra]
  resource_group: site
  image:
    name: public.ecr.aws/aws-cli/aws-cli:2.31.0
    entrypoint: [""]
  id_tokens:
    ID_TOKEN: { aud: $BUCKETS_URL }
  script:
    - |
      export AWS_ENDPOINT_URL="$BUCKETS_URL" AWS_DEFAULT_REGION=us-east-1
      export AWS_ROLE_ARN="arn:aws:iam::role/tenant-$TENANT" AWS_WEB_IDENTITY_TOKEN_FILE="$(mktemp)"
      printf %s "$ID_TOKEN" >"$AWS_WEB_IDENTITY_TOKEN_FILE"
    - aws s3 sync --delete --no-progress "$SITE" "s3://$TENANT.$BUCKET"
