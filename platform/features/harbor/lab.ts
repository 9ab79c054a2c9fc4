import type { FeatureLab } from "../../../lab/kubernetes/models/model";
import { harborChart } from "./chart";

/** No Harbor runs in the lab. `hybrid status` looks for the Service of its route. */
const models: FeatureLab = {
  [harborChart.name]: {
    objects: ({ namespace }) => [
      {
        apiVersion: "v1",
        kind: "Service",
        metadata: { name: "harbor", namespace },
        spec: { ports: [{ name: "http", port: 80, targetPort: 8080 }] },
      },
    ],
  },
};

export default models;
