apiVersion: test.gatekeeper.sh/v1alpha1
kind: Suite
tests:
  - name: own-registries
    template: template.yaml
    constraint: constraint.yaml
    cases:
      - name: allowed
        object: tests/allowed.yaml
        assertions:
          - violations: 0
      - name: refused
        object: tests/refused.yaml
        assertions:
          - violations: 1
            message: image ghcr.io/meddler/web
