import { placeholderProblems } from "../../../config/checks/input/placeholders";
import { printedFix } from "../../../config/problems/printedFix";
import { type Check, ok, problem } from "../checks/check";

/** Checks that the stack file has no documentation address and no example domain. */
export const placeholders: Check = {
  name: "placeholders",
  run: ({ settings, stack }) => {
    const findings = placeholderProblems(settings).map((placeholder) =>
      problem(`hybrid:${placeholder.path}`, placeholder.message, printedFix(placeholder, stack)),
    );
    return Promise.resolve(
      findings.length > 0 ? findings : [ok("stack file", "has no example values")],
    );
  },
};
