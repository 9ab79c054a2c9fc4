export { guarded, guardRun, orRefuse, refuse } from "../../../config/problems/refusal";
