apiVersion: templates.gatekeeper.sh/v1
kind: ConstraintTemplate
metadata:
  name: allowedregistries
spec:
  crd:
    spec:
      names:
        kind: AllowedRegistries
      validation:
        openAPIV3Schema:
          type: object
          properties:
            prefixes:
              type: array
              items:
                type: string
  targets:
    - target: admission.k8s.gatekeeper.sh
      code:
        - engine: Rego
          source:
            version: v1
            rego: |
              package allowedregistries

              violation contains {"msg": message} if {
                some list in ["containers", "initContainers", "ephemeralContainers"]
                some container in input.review.object.spec[list]
                not strings.any_prefix_match(container.image, input.parameters.prefixes)
                message := sprintf("image %v: expected one of %v", [container.image, input.parameters.prefixes])
              }
