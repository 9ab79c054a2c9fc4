import type { FeatureLab } from "../../lab/kubernetes/models/model";

const models: FeatureLab = {};

export default models;
