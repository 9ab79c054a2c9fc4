export { ConfigError, formatProblem } from "../../config/configError";
export { joinProblems } from "../../config/joinProblems";
