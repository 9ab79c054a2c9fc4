import { type AppInput, appSchema, type WrittenApp } from "../../config/sections/app";
import { cleanArguments } from "../../config/sections/values/cleanForm";

export * from "../../config/sections/app";

/** An application from TypeScript in the form that `appSchema` validates. */
export const cleanApp = (app: WrittenApp): AppInput => cleanArguments(appSchema, app) as AppInput;
