import type { Machine } from "../../cli/base/machine";
import type { UpContext } from "../../cli/deploy/up/context";
import { extended } from "../../cli/stack/context";
import { fakeContext, fakeMachine } from "./runHybrid";

/** The context of a deployment of the stack `main` without `--yes`, for a test of one of its steps. */
export const upContext = (
  parts: Partial<UpContext> = {},
  machine: Machine = fakeMachine(),
): UpContext =>
  extended(fakeContext({ stack: "main", ...parts }, machine), {
    logFile: parts.logFile ?? "/dev/null",
    consent: parts.consent ?? { yes: false, otherwise: "nothing was deployed" },
  });
