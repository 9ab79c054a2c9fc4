apiVersion: constraints.gatekeeper.sh/v1beta1
kind: AllowedRegistries
metadata:
  name: own-registries
spec:
  match:
    kinds:
      - apiGroups: [""]
        kinds: [Pod]
  parameters:
    # Without the last slash, ghcr.io/me would also allow ghcr.io/meddler.
    prefixes: [ghcr.io/me/, registry.example.org/]
