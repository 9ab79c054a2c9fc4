export {
  forCode,
  isInCode,
  warn,
  worded,
  wordedError,
  wordForCode,
} from "../../../config/problems/wording";
