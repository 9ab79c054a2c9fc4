export type { Part, ValidFields } from "../../../config/base/kubernetes/fields";
