import type { FeatureLab } from "../../lab/kubernetes/models/model";
import { harborChart } from "./chart";

/** No Harbor runs in the lab. */
const models: FeatureLab = { [harborChart.name]: {} };

export default models;
