import type { FeatureLab } from "../../lab/kubernetes/models/model";
import { metricsServer } from "./images";

/** The chart's APIService is left out: no pod of the lab could serve it, and every discovery would fail. */
const models: FeatureLab = { [metricsServer.name]: {} };

export default models;
