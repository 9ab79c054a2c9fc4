export { ConfigError, formatProblem } from "../../config/problems/configError";
export { joinProblems } from "../../config/joinProblems";
