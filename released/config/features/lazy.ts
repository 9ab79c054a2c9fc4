export { lazy } from "../../../config/model/features/lazy";
