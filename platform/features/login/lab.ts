import type { FeatureLab } from "../../../lab/kubernetes/models/model";
import { authentik, serverName } from "./authentik/chart";
import { authentikPods } from "./requests";

/** No Authentik runs in the lab, so nothing applies the blueprint. */
const models: FeatureLab = {
  [authentik.name]: {
    objects: ({ namespace }) => [
      {
        apiVersion: "v1",
        kind: "Service",
        metadata: { name: serverName, namespace },
        spec: {
          selector: authentikPods.labels,
          ports: [{ name: "http", port: 80, targetPort: authentikPods.port }],
        },
      },
    ],
  },
};

export default models;
