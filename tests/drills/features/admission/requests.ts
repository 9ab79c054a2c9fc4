import { stringify } from "yaml";

/* What an owner sends with kubectl. Without a namespace, it goes to `default`. */

const tryPod = (options: string): string => `kubectl run trial ${options} --dry-run=server`;

export const allowedImage = "ghcr.io/me/web:1.0.0";
export const foreignImage = "example.org/me/web:1.0.0";
const password = "DB_PASSWORD=Xk29fjq83hfKq";

export const ordinaryPod: string = tryPod(`--image=${allowedImage}`);
export const foreignPod: string = tryPod(`--image=${foreignImage}`);
export const podWithPassword: string = tryPod(`--image=${allowedImage} --env=${password}`);
export const privilegedLabel =
  "kubectl label namespace default pod-security.kubernetes.io/enforce=privileged --dry-run=server";

/** It breaks a rule and the example's constraint. */
export const createFaultyDeployment = `kubectl create deployment web --image=${foreignImage} --dry-run=client --output yaml |
  kubectl set env --local --filename - --output yaml ${password} | kubectl create --filename -`;

/** A pod for `teamConstraint`. */
export const podWithoutTeam = `${ordinaryPod} --namespace teams`;
export const missingTeam = "the label team is missing";

/** A template with CEL beside its Rego, from which Gatekeeper can generate an admission policy. */
export const teamTemplate = (generateVAP?: true): string =>
  stringify({
    apiVersion: "templates.gatekeeper.sh/v1",
    kind: "ConstraintTemplate",
    metadata: { name: "needsteam" },
    spec: {
      crd: { spec: { names: { kind: "NeedsTeam" } } },
      targets: [
        {
          target: "admission.k8s.gatekeeper.sh",
          code: [
            {
              engine: "K8sNativeValidation",
              source: {
                generateVAP,
                validations: [
                  {
                    expression:
                      "has(variables.anyObject.metadata.labels) && 'team' in variables.anyObject.metadata.labels",
                    message: missingTeam,
                  },
                ],
              },
            },
            {
              engine: "Rego",
              source: {
                rego: `package needsteam\nviolation[{"msg": "${missingTeam}"}] { not input.review.object.metadata.labels.team }`,
              },
            },
          ],
        },
      ],
    },
  });

/** @param enforcementPoint default: all that Gatekeeper has by default */
export const teamConstraint = (enforcementPoint?: string): string =>
  stringify({
    apiVersion: "constraints.gatekeeper.sh/v1beta1",
    kind: "NeedsTeam",
    metadata: { name: "pods-need-team" },
    spec: {
      match: { kinds: [{ apiGroups: [""], kinds: ["Pod"] }], namespaces: ["teams"] },
      ...(enforcementPoint && {
        enforcementAction: "scoped",
        scopedEnforcementActions: [
          { action: "deny", enforcementPoints: [{ name: enforcementPoint }] },
        ],
      }),
    },
  });
