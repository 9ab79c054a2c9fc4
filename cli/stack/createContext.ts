import type { Settings } from "../../config/schema";
import { thisMachine } from "../base/machine";
import { extended, type StackContext } from "./context";
import { openContext } from "./openContext";

/** A context for code that is not handed one. */
export const createContext = (directory: string, stack: string, settings: Settings): StackContext =>
  extended(
    openContext({ directory, stack, interruption: new AbortController().signal }, thisMachine),
    { settings },
  );
