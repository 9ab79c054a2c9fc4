import * as pulumi from "@pulumi/pulumi";
import { projectDirectory } from "../../base/root";
import { withHelmValues } from "../../components/shared/helm/charts";
import { declarationsOf } from "../../components/shared/routing/declarations";
import { type CustomContext, runCustom } from "./custom";

/** Runs `custom/index.ts`, which can add applications until its result resolves. @returns that result */
export function runOwnCode(context: CustomContext): unknown {
  const { settings } = context;
  // The owner's code can install a chart of the catalogue, as `createGpuStack` does. Only later resources inherit
  // this transformation: the components have their own.
  pulumi.runtime.registerStackTransformation(withHelmValues(settings.helmValues));
  return (declarationsOf(settings).ownCode = runCustom(projectDirectory(), context));
}
